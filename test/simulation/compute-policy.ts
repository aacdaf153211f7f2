import type { ClusterInformation } from '@holdfast/model';
import { failedPolicyAnswer, type PolicyAnswer, policyAnswer } from '@holdfast/node';
import { computeStableTransition } from '@holdfast/what-if';

/** Runs the policy engine as the daemon's worker thread does. */
export function computePolicy(input: ClusterInformation): PolicyAnswer {
  try {
    return policyAnswer(computeStableTransition(input));
  } catch (error) {
    return failedPolicyAnswer(error);
  }
}
