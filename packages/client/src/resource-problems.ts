import { isFenceAgent, mayMissPoisonPill } from '@holdfast/model';
import {
  type FailureReport,
  isStoppedOnPurpose,
  type ReasonParts,
  type ResourceReport,
  replicasOf,
  reportedId,
  type StatusReport,
  warningsOf,
} from '@holdfast/protocol';
import { describeFailed } from './describe-failure.ts';
import { listed } from './listed.ts';
import type { Problem, ProblemLevel } from './problem.ts';

const NOT_RUNNING = { text: 'is not running', manyText: 'are not running' } as const;

/** Returns the problems of stopped, failed and unmanaged resources. Requires a status from a leader. */
export function resourceProblems(status: StatusReport): Problem[] {
  return [
    ...currentProblems(status),
    ...missingInstances(status),
    ...missingReplicas(status),
    ...unattendedResources(status),
    ...unmanagedResources(status),
    ...unreachedDevices(status),
  ];
}

/** Reports the stopped instances of globally-unique clones that are partly running. */
function missingInstances({ resources }: StatusReport): Problem[] {
  return resources
    .filter(({ disabled, removed }) => !disabled && !removed)
    .flatMap(({ id, sinceMs, missing = [] }) =>
      missing.map(({ resource, reason, reasonParts }) => ({
        // An instance without a reason has been placed and is only waiting to start.
        level: reason === undefined ? 'warning' : 'critical',
        subjects: [resource],
        ...NOT_RUNNING,
        ...(sinceMs === undefined ? {} : { sinceMs }),
        ...(reason === undefined ? {} : { cause: causeOf(reason, reasonParts) }),
        help: `holdfast resource why ${id}`,
      })),
    );
}

/** Reports bundles that run fewer replicas than configured. The others still serve, so this is not an outage. */
function missingReplicas({ resources }: StatusReport): Problem[] {
  return resources.flatMap((resource): Problem[] => {
    const replicas = replicasOf(resource);
    const stopped = replicas.filter(({ nodes }) => nodes.length === 0);
    const [first] = stopped;
    if (!first || stopped.length === replicas.length || isStoppedOnPurpose(resource)) return [];
    const count = `${replicas.length - stopped.length} of ${replicas.length} replicas`;
    return [
      {
        level: 'warning',
        subjects: [resource.id],
        text: `is running only ${count}`,
        manyText: `are running only ${count}`,
        ...(first.reason === null ? {} : { cause: causeOf(first.reason, first.reasonParts) }),
        help: `holdfast resource why ${resource.id}`,
      },
    ];
  });
}

/** Reports nodes that cannot reach a fence device that they may need. The forecast shows the risk. */
function unreachedDevices(status: StatusReport): Problem[] {
  return (status.fencing.unreached ?? []).map(({ member, device, problem }) => ({
    level: mayMissPoisonPill(status, { member, device }) ? 'warning' : 'note',
    subjects: [member],
    text: `cannot reach fence device ${device}`,
    manyText: `cannot reach fence device ${device}`,
    cause: problem,
    help: `holdfast resource cleanup ${device}`,
  }));
}

function currentProblems(status: StatusReport): Problem[] {
  const { nodes, resources, failures, fencing } = status;
  const warnings = warningsOf(status);
  const found: Problem[] = [];
  const lost = nodes.filter(({ state }) => state === 'unclean').map(({ name }) => name);
  // A stopped resource with no reason of its own is waiting for the lost nodes to be fenced.
  const unproven = lost.length === 0 ? undefined : `waiting for ${listed(lost)} to be fenced`;
  const reported = new Set<string>();
  const isFencing = fencing.pending.length > 0;
  const isAllStopped = warnings.some(({ code }) => code === 'ALL_RESOURCES_STOPPED');
  const failuresOf = Map.groupBy(failures, ({ resource }) => reportedId(resources, resource));
  for (const resource of resources) {
    const text = describeProblem(resource);
    const own = failuresOf.get(resource.id) ?? [];
    const { id, reason, reasonParts, sinceMs, blocked, failed } = resource;
    if (text === undefined || (isAllStopped && !blocked && !failed)) continue;
    reported.add(id);
    const last = [...own].sort((a, b) => b.atMs - a.atMs)[0];
    const why =
      reason === null ? (resource.nodes.length === 0 ? unproven : undefined) : causeOf(reason, reasonParts);
    const unpromoted = warnings.find(
      (each) => each.code === 'NO_PROMOTION_SCORE' && each.resources.includes(id),
    );
    // The per-node reason may already include the agent's exit reason.
    const isInReason = last?.exitReason ? why?.includes(last.exitReason) : false;
    const causes = [last && !isInReason ? describeFailed(last) : undefined, why, unpromoted?.cause];
    const cause = causes.filter((each) => each !== undefined).join('. ');
    const isInProgress = resource.role === 'Starting' || reasonParts?.waiting === true || isFencing;
    const waits = isInProgress && !failed && !blocked;
    found.push({
      level: waits ? 'warning' : severityOf(resource, last !== undefined),
      subjects: [id],
      ...text,
      ...(sinceMs === undefined ? {} : { sinceMs }),
      ...(cause === '' ? {} : { cause }),
      ...(waits ? {} : { help: `holdfast resource ${remedyOf(resource, last)} ${id}` }),
    });
  }
  return [...found, ...pastFailures(failures, resources, reported)];
}

/**
 * Returns the severity of a resource problem. A fence device is never critical, as services run without it and the
 * forecast shows the risk. A stopped device is common: it is banned from its target, and the other node may be down.
 */
function severityOf({ agent, failed, blocked }: ResourceReport, hasFailures: boolean): ProblemLevel {
  if (!isFenceAgent(agent)) return 'critical';
  return failed || blocked || hasFailures ? 'warning' : 'note';
}

/** Returns the reason without its remedy. Nodes with the same reason are named together. */
function causeOf(reason: string, { byNode, retry }: ReasonParts = {}): string {
  if (byNode === undefined) return reason;
  const cause = byNode.map(({ nodes, why }) => `${listed(nodes)}: ${why}`).join('; ');
  return retry === undefined ? cause : `${cause} (${retry})`;
}

function remedyOf(resource: ResourceReport, failure: FailureReport | undefined): string {
  if (failure && isClearedByCleanup(failure, resource)) return 'cleanup';
  return isLeftDown(resource) ? 'manage' : 'why';
}

/** Returns whether cleanup clears a failure. A failed live migration needs managed stops on both nodes. */
function isClearedByCleanup({ operation }: FailureReport, resource: ResourceReport | undefined): boolean {
  return !operation.startsWith('migrate_') || resource?.managed !== false;
}

/** Returns whether a resource is stopped and unmanaged, so that the cluster will not start it. */
function isLeftDown({ managed, maintenance, nodes }: ResourceReport): boolean {
  return !managed && !maintenance && nodes.length === 0;
}

/** Reports resources left running on a node whose daemon is stopped. Nothing confirms that they still run. */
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
          cause: `the daemon on ${name} was stopped in maintenance mode`,
          help: `start the daemon on ${name}; if the host is powered off: holdfast node confirm ${name} --help`,
        })),
    );
}

/** Reports resources that are unmanaged or in maintenance, which the cluster would not recover. */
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
      text: maintenance
        ? 'is in maintenance mode and is not monitored'
        : 'is unmanaged and will not be restarted if it fails',
      manyText: maintenance
        ? 'are in maintenance mode and are not monitored'
        : 'are unmanaged and will not be restarted if they fail',
      help: maintenance ? `holdfast resource maintenance ${id} off` : `holdfast resource manage ${id}`,
    }));
}

/** Returns the nodes with unmanaged instances. One such instance marks the whole clone as unmanaged. */
function unmanagedOn({ copies, nodes }: ResourceReport): readonly string[] {
  const unmanaged = copies?.filter((instance) => instance.unmanaged).map(({ node }) => node) ?? [];
  return unmanaged.length > 0 ? unmanaged : nodes;
}

/** Describes what is wrong with a resource; undefined if it is in its intended state. */
function describeProblem(resource: ResourceReport): Pick<Problem, 'text' | 'manyText'> | undefined {
  const { role, nodes, disabled, failed, blocked, removed, lacksPromoted, copies = [] } = resource;
  const bad = [...new Set(copies.filter((each) => each.failed || each.blocked).map(({ node }) => node))];
  const places = bad.length > 0 ? ` on ${listed(bad)}` : '';
  if (removed) return undefined;
  if (blocked) return { text: `is blocked${places}`, manyText: `are blocked${places}` };
  if (failed) return { text: `has failed${places}`, manyText: `have failed${places}` };
  if (role === 'Unknown' && !disabled)
    return { text: 'is in an unknown state', manyText: 'are in an unknown state' };
  if (lacksPromoted && !disabled)
    return { text: 'has no promoted instance', manyText: 'have no promoted instance' };
  if (isStoppedOnPurpose(resource) || (nodes.length > 0 && role !== 'Starting')) return undefined;
  const starting = copies.filter((instance) => instance.role === 'Starting').map(({ node }) => node);
  if (role === 'Starting') {
    const where = listed(starting.length > 0 ? starting : nodes);
    return { text: `is starting on ${where}`, manyText: `are starting on ${where}` };
  }
  return NOT_RUNNING;
}

/** Reports past failures of recovered resources, which count against a node until they are cleaned up. */
function pastFailures(
  failures: readonly FailureReport[],
  resources: readonly ResourceReport[],
  reported: ReadonlySet<string>,
): Problem[] {
  const byId = new Map(resources.map((each) => [each.id, each]));
  return failures.flatMap((failure): Problem[] => {
    const id = reportedId(resources, failure.resource);
    if (reported.has(id)) return [];
    const help = `holdfast resource ${isClearedByCleanup(failure, byId.get(id)) ? 'cleanup' : 'why'} ${id}`;
    const about = { subjects: [failure.resource], atMs: failure.atMs, cause: describeFailed(failure) };
    return [{ level: 'warning', ...about, text: describePast(failure, byId.get(id)), help }];
  });
}

function describePast({ node, operation }: FailureReport, resource: ResourceReport | undefined): string {
  if (operation !== 'migrate_to') return `failed on ${node}`;
  const target = resource?.nodes.includes(node) ? resource.liveMigration?.failedTarget : undefined;
  return target === undefined
    ? `had a failed migration from ${node}`
    : `could not migrate to ${target} and keeps running on ${node}`;
}
