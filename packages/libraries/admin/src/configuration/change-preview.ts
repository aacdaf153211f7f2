import type { CallOptions, ControlClient, PreviewAnswer } from '@holdfast/client';
import { type ClusterInformation, HoldfastError } from '@holdfast/model';
import type { TransitionPreview } from '@holdfast/what-if';
import { withLocalTime } from '../simulation/with-local-time.ts';

/** The cluster state before and after a proposed change. */
export interface Preview {
  readonly now: ClusterInformation;
  readonly after: ClusterInformation;
}

/**
 * Fetches from the leader the policy engine's input after a change (a ConfigurationChange as JSON), or the current
 * input if no change is given. Returns undefined if the change is too large for one request, or the user may not see
 * previews.
 * @throws HoldfastError if the cluster rejects the change itself
 */
export async function previewChange(
  client: ControlClient,
  change?: unknown,
  options?: CallOptions,
): Promise<Preview | undefined> {
  let response: Partial<PreviewAnswer> | null;
  try {
    response = await client.preview(change, options);
  } catch (error) {
    // A preview exposes the whole cluster, so ACCESS_DENIED does not mean that the change itself is forbidden.
    const unavailableCodes = ['REQUEST_TOO_LARGE', 'FRAME_TOO_LARGE', 'ACCESS_DENIED'];
    if (error instanceof HoldfastError && unavailableCodes.includes(error.code)) return undefined;
    throw error;
  }
  if (!response?.now) return undefined;
  const now = withLocalTime(response.now);
  const { configuration = {}, status = now.status } = response.after ?? {};
  return { now, after: { ...now, status, configuration: { ...now.configuration, ...configuration } } };
}

/** Returns the actions that a change would cause, or undefined if `previewChange` has no result. */
export async function planChange(
  client: ControlClient,
  change: unknown,
): Promise<TransitionPreview | undefined> {
  const preview = await previewChange(client, change);
  return preview && planBetween(preview);
}

/** Returns the actions that lead from one state to the other. Loads the policy engine on demand. */
export async function planBetween({ now, after }: Preview): Promise<TransitionPreview> {
  const { computePreview: planOf } = await import('@holdfast/what-if');
  return planOf(now, after);
}
