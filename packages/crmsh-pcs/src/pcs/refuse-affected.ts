import { type Plan, type PlanStep, planLines } from '@holdfast/simulate';
import { misused, type PcsEdit } from './pcs-words.ts';

/** Determines which steps of a transition count as side effects. */
interface Sparing {
  readonly isIntended: (step: PlanStep) => boolean;
  readonly spares: NonNullable<PcsEdit['spares']>;
}

/** Refuses a change that would affect other resources. @throws HoldfastError USAGE listing the steps */
export function refuseAffected(plan: Plan | undefined, { isIntended, spares }: Sparing): void {
  if (plan === undefined) throw misused('the cluster cannot tell what would happen; --force does it');
  const steps = plan.steps.filter((step) => !isIntended(step) && (spares === 'all' || step.hurts));
  if (steps.length > 0)
    throw misused(`others would be affected: ${planLines({ steps }).join('; ')}; --force does it`);
}
