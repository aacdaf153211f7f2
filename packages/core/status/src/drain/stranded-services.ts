import { assessResource } from '@holdfast/health';
import { INFINITY_SCORE, resourceIdOf } from '@holdfast/model';
import type { FailureReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import type { Drain } from '@holdfast/protocol/log';
import { impairedServices } from './drain-obstacles.ts';

/** How long a service may be down with nothing planned for it, although no operation has failed. Milliseconds. */
const PATIENCE_MS = 3000;
/** The same while a primary moves. Its successor is chosen only after the replicas' next monitors. Milliseconds. */
const PROMOTION_PATIENCE_MS = 30_000;
/** The failures on one node after which further attempts there are not waited for. */
const MAX_ATTEMPTS = 3;

/**
 * Finds a service that cannot run while a node is drained. Every service ran when the drain began, so the status is
 * all that a new leader needs.
 */
export class StrandedServices {
  /** Since when each service has been down with nothing planned for it, keyed by the drain and the service. */
  #sinceMs = new Map<string, number>();

  /** Describes such a service, if there is one. */
  find(drain: Drain, status: StatusReport, nowMs: number): string | undefined {
    const { state = 'computing' } = status.transition ?? {};
    if (state === 'computing') return undefined;
    const down = impairedServices(drain.node, status).filter(
      (each) => assessResource(each, status).service !== 'unknown',
    );
    const keyOf = ({ id }: ResourceReport) => `${drain.id} ${id}`;
    const unplanned = down.filter((each) => state !== 'running' || hasNoPlace(each));
    this.#sinceMs = new Map(unplanned.map(keyOf).map((key) => [key, this.#sinceMs.get(key) ?? nowMs]));
    const patienceMs = status.resources.some(isPromotable) ? PROMOTION_PATIENCE_MS : PATIENCE_MS;
    const failures = status.failures.filter(({ node, atMs }) => node !== drain.node && atMs >= drain.sinceMs);
    const found =
      down.find((each) => hasFailedElsewhere(each, drain.node, failures)) ??
      unplanned.find((each) => nowMs - (this.#sinceMs.get(keyOf(each)) ?? nowMs) >= patienceMs);
    if (found === undefined) return undefined;
    const verb = found.lacksPromoted ? 'be promoted' : 'run';
    return `${found.id} cannot ${verb} on another node${found.reason ? ` (${found.reason})` : ''}`;
  }
}

function hasNoPlace({ reasonParts, missing = [], lacking }: ResourceReport): boolean {
  return (
    lacking !== undefined ||
    [reasonParts, ...missing.map((each) => each.reasonParts)].some((each) => each?.byNode !== undefined)
  );
}

function isPromotable({ role, lacksPromoted }: ResourceReport): boolean {
  return lacksPromoted === true || role === 'Promoted' || role === 'Unpromoted';
}

function hasFailedElsewhere(
  resource: ResourceReport,
  drained: string,
  all: readonly FailureReport[],
): boolean {
  const failures = all.filter((each) => resourceIdOf(each.resource) === resource.id);
  if (failures.length === 0 || resource.role === 'Promoted') return false;
  if (hasNoPlace(resource)) return true;
  // A failed start or promotion need not ban the node, so the cluster may try it there again and again.
  const attempts = failures.filter(({ operation }) => operation === 'start' || operation === 'promote');
  const isTried = (name: string) =>
    attempts.some(({ node, operation }) => node === name && operation === 'promote');
  const others = resource.nodes.filter((name) => name !== drained);
  const isExhausted = resource.lacksPromoted === true && others.length > 0 && others.every(isTried);
  return (
    isExhausted || attempts.some(({ failCount }) => failCount >= MAX_ATTEMPTS && failCount < INFINITY_SCORE)
  );
}
