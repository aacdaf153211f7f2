import { type CommitOptions, type EditResult, editConfiguration } from '@holdfast/admin';
import type { ConfigurationDraft } from '@holdfast/formats';
import type { RevisionedConfiguration } from '@holdfast/model';
import type { PlanStep } from '@holdfast/simulate';
import { Flags } from '@oclif/core';
import { consentFor } from './consent.ts';
import { type PlanFlags, PlannedCommand } from './planned-command.ts';

/** Flags of every command that changes the configuration. */
export interface ChangeFlags extends PlanFlags {
  readonly force: boolean;
}

/** Words of a command about its change. */
export interface ChangeWords {
  /** Printed when it is applied. */
  readonly done: string;
  /** The configuration that a person saw before and based the edit on. */
  readonly base?: RevisionedConfiguration;
  /** True for steps that the command is there to take, so that nobody at a terminal is asked about them. */
  readonly isIntended?: (step: PlanStep) => boolean;
}

/** A command that changes the configuration in one transaction. */
export abstract class EditCommand extends PlannedCommand {
  static override baseFlags = {
    ...PlannedCommand.baseFlags,
    force: Flags.boolean({
      description: 'apply it although agents say that it cannot work; each point is told',
      default: false,
      helpGroup: 'CHANGE',
    }),
  };

  /** Edits, commits, and tells what was done beyond what was asked. */
  protected async change(
    flags: ChangeFlags,
    edit: (draft: ConfigurationDraft) => void,
    words: string | ChangeWords,
  ): Promise<EditResult> {
    const { done, base, isIntended } = typeof words === 'string' ? { done: words } : words;
    const result = await editConfiguration(this.client(flags), edit, {
      ...this.commitOptions(flags, isIntended),
      ...(base ? { base } : {}),
    });
    for (const note of result.notes) this.say(`note: ${note}`);
    for (const warning of result.warnings) this.logToStderr(`warning: ${warning}`);
    if (!result.changed) this.say('nothing to change');
    else if (result.applied) this.say(done);
    else {
      this.say('the change is valid; nothing was applied');
      this.sayPlan(result.plan);
    }
    return result;
  }

  protected commitOptions(flags: ChangeFlags, isIntended?: (step: PlanStep) => boolean): CommitOptions {
    // In a file nothing stops.
    if (this.fileOf(flags)) return { dryRun: flags['dry-run'], force: flags.force };
    const consent = consentFor({ ...flags, ...(isIntended ? { isIntended } : {}) });
    const tell = (sentence: string): void => this.logToStderr(`warning: ${sentence}`);
    return { dryRun: flags['dry-run'], force: flags.force, tell, ...(consent ? { consent } : {}) };
  }
}
