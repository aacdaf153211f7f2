import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions, ControlClient, PreviewAnswer } from '@holdfast/client';
import { type ClusterInformation, HoldfastError } from '@holdfast/model';
import type { TransitionPreview } from '@holdfast/what-if';
import { withLocalTime } from '../simulation/with-local-time.ts';

/** The cluster state before and after a proposed change. */
export interface Preview {
  readonly now: ClusterInformation;
  readonly after: ClusterInformation;
}

/** A preview that may lack the resources of some nodes. */
export interface PartialPreview extends Preview {
  readonly unreported: readonly string[];
}

type PreviewSource = Pick<ControlClient, 'preview'>;

/** Nodes report to a new leader within moments. A probe that takes longer must not hold up a command. Milliseconds. */
const REPORTS_MS = 2000;
const POLL_MS = 100;

/**
 * Fetches from the leader the policy engine's input after a change (a ConfigurationChange as JSON), or the current
 * input if no change is given. Returns undefined if nothing can be predicted: a node has not reported, the change is
 * too large for one request, or the user may not see previews.
 * @throws HoldfastError if the cluster rejects the change itself
 */
export async function previewChange(
  client: PreviewSource,
  change?: unknown,
  waitMs = REPORTS_MS,
): Promise<Preview | undefined> {
  const preview = await awaitReports(client, change, waitMs);
  return preview?.unreported.length === 0 ? preview : undefined;
}

/** Works like `previewChange`, but fails if a node has not reported. @throws HoldfastError STATE_INCOMPLETE */
export async function requireReports(client: PreviewSource, change?: unknown): Promise<Preview | undefined> {
  const preview = await awaitReports(client, change);
  if (preview?.unreported.length)
    throw new HoldfastError('STATE_INCOMPLETE', { nodes: preview.unreported.join(', ') });
  return preview;
}

/** Works like `previewChange`, but returns what the leader has if a node still has not reported. */
export async function awaitReports(
  client: PreviewSource,
  change?: unknown,
  waitMs = REPORTS_MS,
): Promise<PartialPreview | undefined> {
  const untilMs = performance.now() + waitMs;
  for (;;) {
    const preview = await fetchPreview(client, change);
    if (!preview?.unreported.length || performance.now() >= untilMs) return preview;
    await sleep(POLL_MS);
  }
}

/** Returns the leader's present state, for display, or undefined if the user may not see it. */
export async function readState(
  client: PreviewSource,
  options?: CallOptions,
): Promise<ClusterInformation | undefined> {
  return (await fetchPreview(client, undefined, options))?.now;
}

/** Returns what the leader has at this moment. */
export async function fetchPreview(
  client: PreviewSource,
  change: unknown,
  options?: CallOptions,
): Promise<PartialPreview | undefined> {
  let response: PreviewAnswer;
  try {
    response = await client.preview(change, options);
  } catch (error) {
    // A preview exposes the whole cluster, so ACCESS_DENIED does not mean that the change itself is forbidden.
    const unavailableCodes = ['REQUEST_TOO_LARGE', 'FRAME_TOO_LARGE', 'ACCESS_DENIED'];
    if (error instanceof HoldfastError && unavailableCodes.includes(error.code)) return undefined;
    throw error;
  }
  const now = withLocalTime(response.now);
  const { configuration = {}, status = now.status } = response.after ?? {};
  const after = { ...now, status, configuration: { ...now.configuration, ...configuration } };
  return { now, after, unreported: response.unreported ?? [] };
}

/** Returns the actions that a change would cause, or undefined if `previewChange` has no result. */
export async function planChange(
  client: PreviewSource,
  change: unknown,
): Promise<TransitionPreview | undefined> {
  const preview = await previewChange(client, change);
  return preview && planBetween(preview);
}

/** Returns the actions that lead from one state to the other. Loads the policy engine on demand. */
export async function planBetween({ now, after }: Preview): Promise<TransitionPreview> {
  const { computePreview } = await import('@holdfast/what-if');
  return computePreview(now, after);
}
