import { type ControlClient, type ResourceReport, type StatusReport, warningsOf } from '@holdfast/client';
import { assessResource, degradedInstances, isUnheard, whyUnsettled } from '@holdfast/health';
import { resourceIdOf } from '@holdfast/model';
import { explainState, isStopped } from './resource-state.ts';
import { waitForStatus } from './wait-for-status.ts';
import { CERTAIN_MS, type Obstacle, obstacleTo, unfencedNode } from './wait-obstacle.ts';

/** What a request is meant to achieve, beyond that the cluster comes to rest and no service fails on the way. */
export interface Goal {
  /** The resources that must end up as configured, even if they were down before. */
  readonly resources?: readonly string[] | 'all';
  /** Whether a report of those resources also shows what only this request asks for. @default it does */
  readonly isReached?: (resource: ResourceReport) => boolean;
  /** The nodes on which nothing may be left. */
  readonly emptied?: readonly string[];
  /** The nodes that must be online and out of standby. */
  readonly online?: readonly string[];
}

/** A request that the cluster has accepted. */
export interface Accepted extends Goal {
  readonly before: StatusReport;
  /** The log index of the request, if it has one. */
  readonly index?: number | undefined;
  readonly timeoutMs: number;
}

/** A degraded instance may recover by its next monitor. Milliseconds. */
const DEGRADED_MS = 15_000;

/** Waits until the cluster has carried out a request. @throws HoldfastError WAIT_FAILED, TIMEOUT */
export async function waitForOutcome(client: ControlClient, request: Accepted): Promise<void> {
  await waitForStatus(client, (status) => whyOpen(status, request) === undefined, {
    timeoutMs: request.timeoutMs,
    operation: 'waiting for the result',
    problem: (status) => (status && whyOpen(status, request)) ?? 'no current status was received',
    obstacle: (status) => obstacleOf(status, request),
    isConfirmed: true,
  });
}

function whyOpen(status: StatusReport, request: Accepted): string | undefined {
  if (!status.quorate || isUnheard(status)) return 'no current status is available from a leader';
  const [open] = openResources(status, request);
  if (open) return explainState(status, open.id);
  const degraded = degradedArrival(status, request);
  if (degraded !== undefined) return degraded;
  const awaitsFencing = status.fencing.configured || !status.fencing.unneeded;
  const node = status.nodes.find(({ name, state, standby, witness }) =>
    request.online?.includes(name)
      ? state !== 'online' || standby
      : !witness && ((state === 'unclean' && awaitsFencing) || state === 'unknown' || state === 'pending'),
  );
  if (node) return `${node.name} is ${node.state === 'online' ? 'in standby' : node.state}`;
  return whyUnsettled(status, { index: request.index });
}

function obstacleOf(status: StatusReport, request: Accepted): Obstacle | undefined {
  const lost = unfencedNode(status, (name) =>
    status.nodes.some((each) => each.name === name && !each.witness),
  );
  // The node may be back by the time that the other actions have finished.
  if (lost !== undefined && status.transition?.state !== 'running')
    return { problem: lost, patienceMs: CERTAIN_MS };
  const degraded = status.transition?.state === 'idle' ? degradedArrival(status, request) : undefined;
  if (degraded !== undefined) return { problem: degraded, patienceMs: DEGRADED_MS };
  return obstacleTo(status, openResources(status, request), request.online);
}

/** Describes an instance that has been started since the request, and may not be serving its clients. */
function degradedArrival(status: StatusReport, { before }: Accepted): string | undefined {
  return degradedInstances(status).find(
    ({ resource, node }) =>
      !before.resources.some(({ id, nodes }) => id === resource.id && nodes.includes(node)),
  )?.problem;
}

/** Returns the resources for which the request has not had its effect. */
function openResources(status: StatusReport, request: Accepted): ResourceReport[] {
  const { resources = [], emptied = [], before, isReached } = request;
  const names = new Set(resources === 'all' ? [] : resources);
  const failed = newlyFailed(status, before);
  const earlier = new Map(before.resources.map((each) => [each.id, each]));
  const isAllStopped = warningsOf(status).some(({ code }) => code === 'ALL_RESOURCES_STOPPED');
  return status.resources.filter((each) => {
    const { id, parents, nodes, mayRunOn = [], lacksPromoted } = each;
    if ([...nodes, ...mayRunOn].some((node) => emptied.includes(node))) return true;
    const isNamed = [id, ...parents].some((name) => names.has(name));
    if (isNamed && isReached?.(each) === false) return true;
    // Only a new resource or a new target role asks for anything while the cluster does not manage it.
    const isRetargeted = isNamed && earlier.get(id)?.disabled !== each.disabled;
    if (!each.managed && !each.blocked && !isRetargeted) return false;
    if (each.removed) return true;
    const losesPrimary = lacksPromoted === true && earlier.get(id)?.role === 'Promoted';
    if (!(isNamed || resources === 'all' || failed.has(id) || !earlier.has(id) || losesPrimary)) return false;
    const { state, service } = assessResource(each, status);
    if (isAllStopped || service === 'off') return !isStopped({ ...status, resources: [each] }, id);
    return state !== 'running';
  });
}

/** Returns the resources that have failed since a request, except those that only go on failing as they did before. */
function newlyFailed(status: StatusReport, before: StatusReport): Set<string> {
  const earlier = Map.groupBy(before.failures, ({ resource }) => resourceIdOf(resource));
  const reports = new Map(before.resources.map((each) => [each.id, each]));
  const fresh = status.failures.filter(({ resource, node, atMs }) => {
    const id = resourceIdOf(resource);
    const [failures, report] = [earlier.get(id), reports.get(id)];
    if (!failures || !report) return true;
    if (failures.some((each) => each.resource === resource && each.node === node && each.atMs === atMs))
      return false;
    if (report.disabled || assessResource(report, before).state === 'running') return true;
    // A clone that lacked an instance was still serving, so its failure on a further node is news.
    const wasServing = report.nodes.length > 0 && report.role !== 'Starting';
    return wasServing && !failures.some((each) => each.node === node);
  });
  return new Set(fresh.map(({ resource }) => resourceIdOf(resource)));
}
