import {
  type FailureReport,
  isStoppedOnPurpose,
  type ReasonParts,
  type ResourceReport,
  type StatusReport,
  warningsOf,
} from '@holdfast/protocol';
import { describeFailed } from './failure-words.ts';
import { listed } from './listed.ts';
import type { Problem, ProblemLevel } from './problem.ts';

const NOT_RUNNING = { text: 'does not run', manyText: 'do not run' } as const;

/** Resources that do not run as they should, have failed, or that nobody cares for. Only a leader's word counts. */
export function resourceProblems(status: StatusReport): Problem[] {
  return [
    ...troubles(status),
    ...missingInstances(status),
    ...unattendedResources(status),
    ...unmanagedResources(status),
    ...unreachedDevices(status),
  ];
}

/** Instances of globally-unique clones that do not run, while others do. */
function missingInstances({ resources }: StatusReport): Problem[] {
  return resources
    .filter(({ disabled, removed }) => !disabled && !removed)
    .flatMap(({ id, sinceMs, missing = [] }) =>
      missing.map(({ resource, reason, reasonParts }) => ({
        // Without a reason it has a place, and waits for its turn there.
        level: reason === undefined ? 'warning' : 'critical',
        subjects: [resource],
        ...NOT_RUNNING,
        ...(sinceMs === undefined ? {} : { sinceMs }),
        ...(reason === undefined ? {} : { cause: causeOf(reason, reasonParts) }),
        help: `holdfast resource why ${id}`,
      })),
    );
}

/** Members that would be asked to fence, and cannot. What that puts at risk is in the forecast. */
function unreachedDevices({ fencing: { unreached = [] } }: StatusReport): Problem[] {
  return unreached.map(({ member, device, problem }) => ({
    level: 'note',
    subjects: [member],
    text: `does not reach the fence device ${device}`,
    manyText: `do not reach the fence device ${device}`,
    cause: problem,
    help: `holdfast resource cleanup ${device}`,
  }));
}

function troubles(status: StatusReport): Problem[] {
  const { nodes, resources, failures, fencing } = status;
  const warnings = warningsOf(status);
  const found: Problem[] = [];
  const lost = nodes.filter(({ state }) => state === 'unclean').map(({ name }) => name);
  // What has a place and nothing against it is not started before the end of a lost member is proven.
  const unproven = lost.length === 0 ? undefined : `waits for a proof that ${listed(lost)} is off`;
  const told = new Set<string>();
  const isFencing = fencing.pending.length > 0;
  const isAllStopped = warnings.some(({ code }) => code === 'ALL_RESOURCES_STOPPED');
  for (const resource of resources) {
    const text = troubleOf(resource);
    const own = failures.filter((each) => each.resource.replace(/:\d+$/, '') === resource.id);
    const { id, reason, reasonParts, sinceMs, blocked, failed } = resource;
    if (text === undefined || (isAllStopped && !blocked && !failed)) continue;
    told.add(id);
    const last = [...own].sort((a, b) => b.atMs - a.atMs)[0];
    const why =
      reason === null ? (resource.nodes.length === 0 ? unproven : undefined) : causeOf(reason, reasonParts);
    const unpromoted = warnings.find(
      (each) => each.code === 'NO_PROMOTION_SCORE' && each.resources.includes(id),
    );
    // The reason of each node has the agent's words, too.
    const isTold = last?.exitReason ? why?.includes(last.exitReason) : false;
    const causes = [last && !isTold ? describeFailed(last) : undefined, why, unpromoted?.cause];
    const cause = causes.filter((each) => each !== undefined).join('. ');
    const isUnderWay = resource.role === 'Starting' || reasonParts?.waiting === true || isFencing;
    const waits = isUnderWay && !failed && !blocked;
    found.push({
      level: waits ? 'warning' : levelOfTrouble(resource, last !== undefined),
      subjects: [id],
      ...text,
      ...(sinceMs === undefined ? {} : { sinceMs }),
      ...(cause === '' ? {} : { cause }),
      ...(waits ? {} : { help: `holdfast resource ${remedyOf(resource, last)} ${id}` }),
    });
  }
  return [...found, ...pastFailures(failures, resources, told)];
}

/**
 * Without a fence device every service goes on, and what its lack puts at risk is in the forecast. One without a place
 * is usual: power control of a machine is kept off that machine, and the other one is away.
 */
function levelOfTrouble({ agent, failed, blocked }: ResourceReport, hasFailures: boolean): ProblemLevel {
  if (!agent.startsWith('stonith:')) return 'critical';
  return failed || blocked || hasFailures ? 'warning' : 'note';
}

/** The reason without its remedy. Nodes with the same reason are named together. */
function causeOf(reason: string, { byNode, retry }: ReasonParts = {}): string {
  if (byNode === undefined) return reason;
  const cause = byNode.map(({ nodes, why }) => `${listed(nodes)}: ${why}`).join('; ');
  return retry === undefined ? cause : `${cause} (${retry})`;
}

function remedyOf(resource: ResourceReport, failure: FailureReport | undefined): string {
  if (failure && isClearedByCleanup(failure, resource)) return 'cleanup';
  return isLeftDown(resource) ? 'manage' : 'why';
}

/** The record of a failed live migration stays until the cluster has stopped both halves, so it must manage them. */
function isClearedByCleanup({ operation }: FailureReport, resource: ResourceReport | undefined): boolean {
  return !operation.startsWith('migrate_') || resource?.managed !== false;
}

/** True for one that runs nowhere, and that the cluster is not to start. */
function isLeftDown({ managed, maintenance, nodes }: ResourceReport): boolean {
  return !managed && !maintenance && nodes.length === 0;
}

/** Resources that were left running on a node whose daemon is stopped. Nothing confirms that they still run. */
function unattendedResources({ resources, nodes }: StatusReport): Problem[] {
  return nodes
    .filter(({ state }) => state === 'offline')
    .flatMap(({ name }) =>
      resources
        .filter((each) => each.nodes.includes(name))
        .map(({ id }) => ({
          level: 'warning' as const,
          subjects: [id],
          text: `was left running on ${name} and is not monitored`,
          manyText: `were left running on ${name} and are not monitored`,
          cause: `the daemon of ${name} was stopped in maintenance`,
          help: `start the daemon on ${name}; if the machine is off: holdfast node confirm ${name} --help`,
        })),
    );
}

/** Resources that somebody has taken from the cluster: they may fail and nobody does anything. */
function unmanagedResources(status: StatusReport): Problem[] {
  const { resources, nodes } = status;
  if (warningsOf(status).some(({ code }) => code === 'CLUSTER_MAINTENANCE')) return [];
  const paused = new Set(
    nodes.filter(({ maintenance, state }) => maintenance || state === 'offline').map(({ name }) => name),
  );
  return resources
    .filter((each) => !each.managed && !each.blocked && !each.removed && !each.disabled && !isLeftDown(each))
    .filter((each) => each.nodes.length === 0 || unmanagedOn(each).some((node) => !paused.has(node)))
    .map(({ id, maintenance }) => ({
      level: 'note',
      subjects: [id],
      text: maintenance ? 'is in maintenance: nobody watches it' : 'is not managed: nobody restarts it',
      manyText: maintenance
        ? 'are in maintenance: nobody watches them'
        : 'are not managed: nobody restarts them',
      help: maintenance ? `holdfast resource maintenance ${id} off` : `holdfast resource manage ${id}`,
    }));
}

/** One instance on a node in maintenance makes the whole clone appear unmanaged. */
function unmanagedOn({ copies, nodes }: ResourceReport): readonly string[] {
  const unmanaged = copies?.filter((copy) => copy.unmanaged).map(({ node }) => node) ?? [];
  return unmanaged.length > 0 ? unmanaged : nodes;
}

/** Trouble of a resource; undefined: it is as it should be. */
function troubleOf(resource: ResourceReport): Pick<Problem, 'text' | 'manyText'> | undefined {
  const { role, nodes, disabled, failed, blocked, removed, lacksPromoted, copies = [] } = resource;
  const bad = [...new Set(copies.filter((each) => each.failed || each.blocked).map(({ node }) => node))];
  const places = bad.length > 0 ? ` on ${listed(bad)}` : '';
  if (removed) return undefined;
  if (blocked) return { text: `is blocked${places}`, manyText: `are blocked${places}` };
  if (failed) return { text: `has failed${places}`, manyText: `have failed${places}` };
  if (lacksPromoted && !disabled) return { text: 'has no promoted copy', manyText: 'have no promoted copy' };
  if (isStoppedOnPurpose(resource) || (nodes.length > 0 && role !== 'Starting')) return undefined;
  const starting = copies.filter((copy) => copy.role === 'Starting').map(({ node }) => node);
  if (role === 'Starting') {
    const where = listed(starting.length > 0 ? starting : nodes);
    return { text: `is starting on ${where}`, manyText: `are starting on ${where}` };
  }
  return NOT_RUNNING;
}

/** Failures of resources that run again, or somewhere else: they count against a node until somebody has looked. */
function pastFailures(
  failures: readonly FailureReport[],
  resources: readonly ResourceReport[],
  told: ReadonlySet<string>,
): Problem[] {
  const byId = new Map(resources.map((each) => [each.id, each]));
  return failures.flatMap((failure): Problem[] => {
    const id = failure.resource.replace(/:\d+$/, '');
    if (told.has(id)) return [];
    const help = `holdfast resource ${isClearedByCleanup(failure, byId.get(id)) ? 'cleanup' : 'why'} ${id}`;
    const about = { subjects: [failure.resource], atMs: failure.atMs, cause: describeFailed(failure) };
    return [{ level: 'warning', ...about, text: `failed on ${failure.node}`, help }];
  });
}
