import { type CommitOptions, endedMaintenance } from '@holdfast/admin';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { confirm, isTerminal } from './confirmation.ts';
import { type ChangeFlags, EditCommand } from './edit-command.ts';

export const OLD_SECRETS_FLAG = Flags.boolean({
  description: 'Also restore passwords and other secrets that have been replaced',
  default: false,
});

export function keptSecretsNote(kept: readonly string[]): string {
  return `note: the present secrets are kept in ${kept.join(', ')}; to restore the old ones, add --old-secrets`;
}

/** A command that writes objects as they were saved earlier, and may so end a maintenance or standby by accident. */
export abstract class RestoringCommand extends EditCommand {
  protected override commitOptions(flags: ChangeFlags): CommitOptions {
    const review = async (before: Configuration, after: Configuration): Promise<void> => {
      const ended = endedMaintenance(before, after);
      for (const each of ended) this.logToStderr(`warning: ${each}`);
      if (ended.length === 0 || flags.yes || flags['dry-run']) return;
      const isAllowed = isTerminal() ? await confirm('Continue?') : !flags.ask;
      if (!isAllowed) throw new HoldfastError('NOT_CONFIRMED', { problem: ended.join('; ') });
    };
    return { ...super.commitOptions(flags), ...(this.fileOf(flags) ? {} : { review }) };
  }
}
