import type { ControlClient, ImageReport } from '@holdfast/client';
import { listed } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import { IMAGE_PULL_TIMEOUT_MS } from '@holdfast/protocol';
import type { NeededImage } from './needed-images.ts';

/** The problems with the images that a change needs. */
export interface ImageProblems {
  /** Problems that would take a running container down. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

type ImageClient = Pick<ControlClient, 'pullImage'>;

/** The daemon's own timeout, plus the time for its check before the pull. Milliseconds. */
const WAIT_MS = IMAGE_PULL_TIMEOUT_MS + 60_000;
const PROGRESS_INTERVAL_MS = 10_000;
/** The daemon handles a limited number of requests at once, and a registry limits its clients too. */
const MAX_PARALLEL = 8;

/** Pulls the images that the nodes lack, and waits until each pull has succeeded or failed. */
export async function pullImages(
  client: ImageClient,
  needed: readonly NeededImage[],
  progress?: (line: string) => void,
): Promise<ImageProblems> {
  const errors: string[] = [];
  const warnings: string[] = [];
  const waiting = [...needed];
  const slow = new Set<NeededImage>();
  const startMs = performance.now();
  let shownMs = Number.NEGATIVE_INFINITY;
  const showProgress = (each: NeededImage): void => {
    slow.add(each);
    const nowMs = performance.now();
    if (nowMs - shownMs < PROGRESS_INTERVAL_MS) return;
    shownMs = nowMs;
    const pulls = listed([...slow].map(({ image, node }) => `${image} on ${node}`));
    progress?.(`pulling ${pulls} (${Math.round((nowMs - startMs) / 1000)} s); the change is not applied yet`);
  };
  const work = async (): Promise<void> => {
    for (let each = waiting.shift(); each !== undefined; each = waiting.shift()) {
      const { state, problem } = await pullImage(client, each, showProgress);
      slow.delete(each);
      if (state === 'present') continue;
      // An image that is already in use probably works, so a move does not depend on a node's response.
      const isError = each.interrupts && (state === 'failed' || each.isNew);
      const verdict = state === 'failed' ? 'is not available' : 'could not be checked';
      (isError ? errors : warnings).push(`image ${each.image} ${verdict} on ${each.node}: ${problem}`);
    }
  };
  await Promise.all(Array.from({ length: MAX_PARALLEL }, work));
  return { errors, warnings };
}

async function pullImage(
  client: ImageClient,
  needed: NeededImage,
  onPulling: (needed: NeededImage) => void,
): Promise<ImageReport> {
  const { node, runtime, image, pull } = needed;
  const deadlineMs = performance.now() + WAIT_MS;
  try {
    while (performance.now() < deadlineMs) {
      const report = await client.pullImage({ node, runtime, image, pull });
      if (report.state !== 'pulling') return report;
      onPulling(needed);
    }
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    // A change of a CIB file starts no container.
    if (error.code === 'NEEDS_CLUSTER') return { state: 'present' };
    return { state: 'unknown', problem: error.message };
  }
  return { state: 'failed', problem: `timed out after ${WAIT_MS / 60_000} minutes` };
}
