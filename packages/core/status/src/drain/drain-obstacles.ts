import { assessResource, degradedInstances, isService } from '@holdfast/health';
import {
  isStoppedOnPurpose,
  type LostService,
  type ResourceReport,
  reportedId,
  type StatusReport,
  type StatusWarning,
  warningsOf,
} from '@holdfast/protocol';
import type { Drain } from '@holdfast/protocol/log';
import type { PlannedCost } from '@holdfast/replication';

/** What the leader knows about the cluster when it decides whether a drain may go on. */
export interface DrainView {
  readonly status: Pick<
    StatusReport,
    'nodes' | 'resources' | 'failures' | 'transition' | 'warnings' | 'warningDetails'
  >;
  /** The nodes that are shutting down. */
  readonly leaving: readonly string[];
  /** Whether the others keep quorum if the node shuts down cleanly. */
  readonly keepsQuorum: boolean;
  /** Describes each database replica that runs and has not caught up. */
  readonly lagging: readonly string[];
  /** What the drain would cost the databases. It begins only if the operator has accepted all of that. */
  readonly costs: readonly PlannedCost[];
}

/** Warnings that keep every node from being spared. */
const CLUSTER_WIDE: readonly StatusWarning['code'][] = [
  'CLUSTER_MAINTENANCE',
  'CLUSTER_STOPPING',
  'POLICY_ENGINE_FAILED',
  'COMMITS_STALLED',
  'DISK_STALLED',
  'LINK_STALLED',
];

/**
 * Returns why a node cannot be spared now, or undefined if it can.
 * @param stops the resources that would not run without the node; undefined while that is being computed
 */
export function obstacleToBegin(
  node: string,
  view: DrainView,
  stops: readonly LostService[] | undefined,
): string | undefined {
  const { status } = view;
  const obstacle =
    absenceObstacle(node, view) ??
    pinnedResource(node, view) ??
    heldGuest(node, view) ??
    degradedSuccessor(node, view) ??
    serviceObstacle(node, view) ??
    replicationObstacle(node, view) ??
    transitionObstacle(view);
  if (obstacle !== undefined) return obstacle;
  if (stops === undefined) return 'the forecast is being computed';
  const devices = new Set(status.resources.filter((each) => !isService(each)).map(({ id }) => id));
  // Writes that would wait are among the costs, for which the operator can give consent.
  const isCost = ({ resource, blocksWrites }: LostService) =>
    blocksWrites &&
    view.costs.some(({ database, kind }) => database === resource && kind === 'waiting-writes');
  const lost = stops.find((each) => !devices.has(each.resource) && !each.isUncertain && !isCost(each));
  if (lost === undefined) return undefined;
  const absent = lost.lacksReadyNode ? 'would have no ready node' : 'would not run';
  const degraded = lost.blocksWrites ? 'would commit no writes' : 'would have no promoted instance';
  const effect = lost.unpromoted ? degraded : absent;
  return `${lost.resource} ${effect} without ${node}${lost.reason ? ` (${lost.reason})` : ''}`;
}

/** Returns why the command may not start yet. Replication is not checked, as the node's own replicas have stopped. */
export function obstacleToStart(
  drain: Pick<Drain, 'node' | 'resources'>,
  view: DrainView,
): string | undefined {
  const { node } = drain;
  const remaining = view.status.resources.find(({ nodes }) => nodes.includes(node));
  return (
    absenceObstacle(node, view) ??
    (remaining && `${remaining.id} is still active on ${node}`) ??
    degradedAmong(drain, view) ??
    serviceObstacle(node, view) ??
    transitionObstacle(view)
  );
}

/** Returns why the node is not back in service yet, or undefined if the lock may be released. */
export function obstacleToComplete(drain: Drain, view: DrainView): string | undefined {
  const { node } = drain;
  const { nodes, resources } = view.status;
  const own = nodes.find(({ name }) => name === node);
  if (own?.state !== 'online' || view.leaving.includes(node)) return `${node} is not online`;
  // The operator's own standby keeps the instances away on purpose.
  const expected = new Map(own.standby && !own.standbyOnFail ? [] : drain.resources);
  const missing = resources.find(
    (each) =>
      isWanted(each) && !each.nodes.includes(node) && each.nodes.length < (expected.get(each.id) ?? 0),
  );
  return (
    (missing && `${missing.id} is not running on ${node}`) ??
    degradedAmong(drain, view) ??
    serviceObstacle(node, view) ??
    replicationObstacle(node, view) ??
    transitionObstacle(view)
  );
}

/** Returns the services that run on a node, each with its number of instances. */
export function servicesOn(node: string, { status }: DrainView): Drain['resources'] {
  return status.resources
    .filter((each) => isService(each) && each.nodes.includes(node))
    .map(({ id, nodes }) => [id, nodes.length] as const);
}

/** Describes a guest that stays on the node until a cleanup, because its live migration has failed. */
export function heldGuest(node: string, { status }: DrainView): string | undefined {
  const held = status.resources.find(
    ({ nodes, liveMigration }) => nodes.includes(node) && liveMigration?.failedTarget !== undefined,
  );
  return (
    held &&
    `${held.id} could not migrate to ${held.liveMigration?.failedTarget}, and keeps running on ${node}`
  );
}

function absenceObstacle(node: string, { status, leaving, keepsQuorum }: DrainView): string | undefined {
  const warning = warningsOf(status).find(({ code }) => CLUSTER_WIDE.includes(code));
  if (warning) return quoted(warning);
  const down = status.nodes.find(({ name, state }) => state !== 'online' || leaving.includes(name));
  if (down) return `${down.name} is not online`;
  if (status.nodes.some(({ name, maintenance }) => name === node && maintenance))
    return `${node} is in maintenance mode`;
  return keepsQuorum ? undefined : `the other nodes would have no quorum without ${node}`;
}

function pinnedResource(node: string, { status }: DrainView): string | undefined {
  const pinned = status.resources.find(
    ({ nodes, managed, maintenance, copies }) =>
      nodes.includes(node) &&
      (maintenance || (copies ? copies.some((each) => each.node === node && each.unmanaged) : !managed)),
  );
  return pinned && `${pinned.id} cannot move: it is unmanaged or in maintenance mode`;
}

/** What is degraded here may fail to move. An instance of a clone only stops, so that a drain can repair it. */
function degradedSuccessor(node: string, { status }: DrainView): string | undefined {
  return degradedInstances(status).find(
    ({ resource: { nodes }, node: at }) => nodes.includes(node) && (nodes.length === 1 || at !== node),
  )?.problem;
}

function degradedAmong({ resources }: Pick<Drain, 'resources'>, { status }: DrainView): string | undefined {
  return degradedInstances(status).find(({ resource }) => resources.some(([id]) => id === resource.id))
    ?.problem;
}

function serviceObstacle(node: string, { status }: DrainView): string | undefined {
  const [impaired] = impairedServices(node, status);
  return impaired && `${impaired.id} is not running as configured`;
}

/** Returns the services that are down, unknown or degraded, unless they only lack their instance on the node. */
export function impairedServices(node: string, status: DrainView['status']): ResourceReport[] {
  const elsewhere = status.failures.filter((each) => each.node !== node);
  const failed = new Set(elsewhere.map(({ resource }) => reportedId(status.resources, resource)));
  return status.resources.filter((each) => {
    const { state, service } = assessResource(each, status);
    const isImpaired = state === 'degraded' ? each.failed || failed.has(each.id) : service !== 'up';
    return isService(each) && service !== 'off' && isImpaired;
  });
}

/** Considers the replicas of all databases, and the warnings about replicated resources that run on the node. */
function replicationObstacle(node: string, { status, lagging }: DrainView): string | undefined {
  const here = status.resources.filter(({ nodes }) => nodes.includes(node));
  const warning = warningsOf(status).find(
    ({ code, resources, nodes }) =>
      (code.startsWith('DATABASE_') || code.startsWith('DRBD_')) &&
      here.some(
        (each) =>
          resources.includes(each.id) &&
          // The last report of a stopped instance, as on a node in standby, grows old without any fault.
          (nodes.length === 0 || nodes.some((name) => each.nodes.includes(name))),
      ),
  );
  return lagging[0] ?? (warning && quoted(warning));
}

function transitionObstacle({ status }: DrainView): string | undefined {
  return status.transition?.state === 'idle' ? undefined : 'a transition is in progress or blocked';
}

/** Returns what a warning says is wrong, as a clause. */
function quoted({ text, fact = text }: StatusWarning): string {
  return fact.replace(/\.$/, '');
}

function isWanted(resource: ResourceReport): boolean {
  return resource.managed && !isStoppedOnPurpose(resource);
}
