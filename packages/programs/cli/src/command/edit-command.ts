import {
  type CommitOptions,
  type EditResult,
  editConfiguration,
  type Goal,
  reportsOf,
} from '@holdfast/admin';
import { type ConfigurationDraft, locateError, type SourceText } from '@holdfast/formats';
import { HoldfastError, type RevisionedConfiguration } from '@holdfast/model';
import type { CostKind } from '@holdfast/replication';
import type { PreviewStep } from '@holdfast/what-if';
import { Flags } from '@oclif/core';
import { acceptFlag } from './accept-flag.ts';
import { consentFor, deletionConsent } from './confirmation.ts';
import { waitFlag } from './duration-flag.ts';
import { PreviewableCommand, type PreviewFlags } from './previewable-command.ts';

/** Flags shared by all commands that change the configuration. */
export interface ChangeFlags extends PreviewFlags {
  readonly force: boolean;
  readonly accept?: readonly CostKind[] | undefined;
  /** Milliseconds. */
  readonly wait?: number | undefined;
}

/** Command-specific details of a configuration change. */
export interface ChangeDetails {
  /** Message printed once the change is applied. */
  readonly done: string;
  /** The configuration that the user saw and based the edit on. */
  readonly base?: RevisionedConfiguration;
  /** The text of the edit, to whose lines errors refer. */
  readonly source?: SourceText;
  /** Returns true for steps that are the command's purpose and need no interactive confirmation. */
  readonly isIntended?: (step: PreviewStep) => boolean;
  /** What `--wait` waits for. @default the resources that the change writes */
  readonly goal?: Goal;
}

/** A command that changes the configuration in one transaction. */
export abstract class EditCommand extends PreviewableCommand {
  static override baseFlags = {
    ...PreviewableCommand.baseFlags,
    wait: waitFlag(),
    accept: acceptFlag('CHANGE'),
    force: Flags.boolean({
      description: 'Apply the change even if agent validation fails, and report the errors as warnings',
      default: false,
      helpGroup: 'CHANGE',
    }),
  };

  /** Applies an edit, commits it, and prints the resulting notes and warnings. Waits if asked to. */
  protected change(
    flags: ChangeFlags,
    edit: (draft: ConfigurationDraft) => void,
    details: string | ChangeDetails,
  ): Promise<EditResult> {
    const given: ChangeDetails = typeof details === 'string' ? { done: details } : details;
    const written = ({ operations }: EditResult): Goal => ({
      resources: operations.flatMap(({ action, kind, id }) =>
        action === 'put' && kind === 'resource' ? id : [],
      ),
    });
    return this.carryOut(flags, () => this.commit(flags, edit, given), given.goal ?? written);
  }

  /** Works like `change`, but never waits. */
  protected async commit(
    flags: ChangeFlags,
    edit: (draft: ConfigurationDraft) => void,
    { done, base, isIntended, source }: ChangeDetails,
  ): Promise<EditResult> {
    const result = await editConfiguration(this.client(flags), edit, {
      ...this.commitOptions(flags, isIntended),
      ...(base ? { base } : {}),
    }).catch((error: unknown) => {
      if (!(error instanceof HoldfastError) || error.position || !source) throw error;
      // The line of a valid statement is not quoted, because it may contain a password.
      this.sourceText = undefined;
      throw locateError(error, [source]);
    });
    for (const note of result.notes) this.printLines(`note: ${note}`);
    if (!result.changed) this.printLines('nothing to change');
    else if (result.applied) this.printLines(done);
    else {
      this.printLines('the change is valid; nothing was applied');
      this.printPreview(result.plan, result.unreported);
    }
    return result;
  }

  /**
   * Requires `--force` to suspend the management of resources whose ticket has an expiry. The cluster would not stop
   * them when it passes, although another site may then start them.
   * @param scope the resource or node concerned; neither means the whole cluster
   * @throws HoldfastError TICKET_EXPIRES
   */
  protected async guardExpiringTickets(
    flags: ChangeFlags,
    scope: { readonly resource?: string; readonly node?: string },
  ): Promise<void> {
    if (flags.force || this.fileOf(flags)) return;
    const status = await this.client(flags).status();
    const affected = (scope.resource === undefined ? status.resources : reportsOf(status, scope.resource))
      .flatMap((each) => each.parts ?? [each])
      .filter(({ managed, nodes }) => managed && (scope.node === undefined || nodes.includes(scope.node)));
    for (const { id: ticket, expiresAtMs, usedBy } of status.tickets ?? []) {
      const user = expiresAtMs !== undefined && affected.find(({ id }) => usedBy.includes(id));
      if (user) throw new HoldfastError('TICKET_EXPIRES', { ticket, resource: user.id });
    }
  }

  protected commitOptions(flags: ChangeFlags, isIntended?: (step: PreviewStep) => boolean): CommitOptions {
    const warn = (message: string): void => this.logToStderr(`warning: ${message}`);
    // Editing a CIB file stops no resources, so it needs no confirmation.
    if (this.fileOf(flags))
      return { dryRun: flags['dry-run'], force: flags.force, allowDeletion: true, warn };
    const consent = consentFor({ ...flags, ...(isIntended ? { isIntended } : {}) });
    const progress = (line: string): void => this.logToStderr(line);
    return {
      dryRun: flags['dry-run'],
      force: flags.force,
      accept: flags.accept ?? [],
      reader: this.reader(flags),
      warn,
      progress,
      ...deletionConsent(flags.yes),
      ...(consent ? { consent } : {}),
    };
  }
}
