import type { ClusterInformation } from '@holdfast/model';
import { failedPolicyAnswer, type PolicyAnswer, policyAnswer } from '@holdfast/node';
import { computeLasting } from '@holdfast/simulate';

/** Runs the policy engine as the daemon's worker thread does. */
export function computePolicy(input: ClusterInformation): PolicyAnswer {
  try {
    return policyAnswer(computeLasting(input));
  } catch (error) {
    return failedPolicyAnswer(error);
  }
}
