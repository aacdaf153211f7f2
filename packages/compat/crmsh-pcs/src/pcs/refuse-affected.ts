import { type PreviewStep, previewLines, type TransitionPreview } from '@holdfast/what-if';
import { type PcsEdit, usageError } from './pcs-arguments.ts';

interface SideEffectPolicy {
  readonly isIntended: (step: PreviewStep) => boolean;
  readonly spares: NonNullable<PcsEdit['spares']>;
}

/** Refuses a change that would affect other resources. @throws HoldfastError USAGE listing the steps */
export function refuseAffected(
  plan: TransitionPreview | undefined,
  { isIntended, spares }: SideEffectPolicy,
): void {
  if (plan === undefined)
    throw usageError('cannot predict the effect on other resources; use --force to override');
  const steps = plan.steps.filter((step) => !isIntended(step) && (spares === 'all' || step.hurts));
  if (steps.length > 0)
    throw usageError(
      `other resources would be affected: ${previewLines({ steps }).join('; ')}; use --force to override`,
    );
}
