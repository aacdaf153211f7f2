import type { ControlClient, PreviewAnswer } from '@holdfast/client';
import { type ClusterInformation, HoldfastError } from '@holdfast/model';
import type { Plan } from '@holdfast/simulate';
import { withLocalTime } from '../simulation/with-local-time.ts';

/** The state of the cluster now, and as it would be taken up after a change. */
export interface Preview {
  readonly now: ClusterInformation;
  readonly after: ClusterInformation;
}

/**
 * Asks the leader what the policy engine would be asked after a change (a ConfigurationChange as JSON), or without one
 * about the present. Undefined when the leader is of an earlier version, the change too large for one request, or plans
 * not for this user.
 * @throws HoldfastError what the cluster answers to the change itself
 */
export async function previewChange(client: ControlClient, change?: unknown): Promise<Preview | undefined> {
  let answer: Partial<PreviewAnswer> | null;
  try {
    answer = await client.preview(change);
  } catch (error) {
    // A person who may change something need not be allowed to see plans, which show everything.
    const cannot = ['REQUEST_INVALID', 'REQUEST_TOO_LARGE', 'FRAME_TOO_LARGE', 'ACCESS_DENIED'];
    if (error instanceof HoldfastError && cannot.includes(error.code)) return undefined;
    throw error;
  }
  if (!answer?.now) return undefined;
  const now = withLocalTime(answer.now);
  const { configuration = {}, status = now.status } = answer.after ?? {};
  return { now, after: { ...now, status, configuration: { ...now.configuration, ...configuration } } };
}

/** Plan that a change would lead to. Undefined as for `previewChange`. */
export async function planChange(client: ControlClient, change: unknown): Promise<Plan | undefined> {
  const preview = await previewChange(client, change);
  return preview && planBetween(preview);
}

/** The policy engine is loaded only where something is planned. */
export async function planBetween({ now, after }: Preview): Promise<Plan> {
  const { planOf } = await import('@holdfast/simulate');
  return planOf(now, after);
}
