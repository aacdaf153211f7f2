import type { CommitOptions } from '@holdfast/admin';
import type { TransitionPreview } from '@holdfast/what-if';
import { type ChangeFlags, EditCommand } from './edit-command.ts';

/** A command that turns tracing on or off. Nobody expects that to restart a service, so a restart is announced. */
export abstract class TraceCommand extends EditCommand {
  protected override commitOptions(flags: ChangeFlags): CommitOptions {
    const options = super.commitOptions(flags);
    if (this.fileOf(flags)) return options;
    const consent = async (plan: TransitionPreview | undefined, unreported?: readonly string[]) => {
      if (plan === undefined || !options.consent) this.printPreview(plan, unreported);
      await options.consent?.(
        plan && { steps: plan.steps.map((step) => ({ ...step, hurts: true })) },
        unreported,
      );
    };
    return { ...options, consent };
  }
}
