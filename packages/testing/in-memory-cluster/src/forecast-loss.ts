import type { ClusterInformation } from '@holdfast/model';
import type { LostService } from '@holdfast/protocol';
import { inactiveAfterLoss } from '@holdfast/what-if';

/** Computes the policy thread's loss forecast synchronously. */
export function forecastLoss(input: ClusterInformation, lost: string | null): readonly LostService[] {
  const steps = inactiveAfterLoss(input, lost);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}
