import { isFenceAgent, mayMissPoisonPill } from '@holdfast/model';
import {
  type CopyReport,
  type FailureReport,
  type LostService,
  type ResourceReport,
  replicasOf,
  reportedId,
  type StatusReport,
  warningsOf,
} from '@holdfast/protocol';
import { describeFailures, retryAfter, sameAsNewest } from './describe-failure.ts';
import { listed } from './listed.ts';
import { being, coded, command, type Problem, type ProblemLevel, remedied } from './problem.ts';
import { assessResource, instancesOf, isSteady, type ResourceHealth } from './resource-health.ts';

type Predicate = Pick<Problem, 'text' | 'manyText'>;
type Reason = Pick<ResourceReport, 'reasonParts'> & { readonly reason?: string | null };

/** The role of the instance that each state waits for. */
const PENDING_ROLES: Readonly<Partial<Record<ResourceHealth['state'], CopyReport['role']>>> = {
  starting: 'Starting',
  stopping: 'Stopping',
  promoting: 'Promoting',
  demoting: 'Demoting',
};

/** Returns the problems of stopped, failed and unmanaged resources. Requires a status from a leader. */
export function resourceProblems(status: StatusReport): Problem[] {
  const failuresOf = Map.groupBy(status.failures, ({ resource }) => reportedId(status.resources, resource));
  const current = status.resources.flatMap((report) =>
    currentProblems(assessResource(report, status), failuresOf.get(report.id) ?? [], status),
  );
  return [
    ...current,
    ...pastFailures(status, new Set(current.flatMap(({ subjects }) => subjects))),
    ...unattendedResources(status),
    ...unmanagedResources(status),
    ...unreachedDevices(status),
  ];
}

/** Returns true for a fence device that only maintenance keeps from being started. It can fence all the same. */
export function isPausedDevice({ agent, role, maintenance, disabled, failed }: ResourceReport): boolean {
  return isFenceAgent(agent) && role === 'Stopped' && maintenance === true && !disabled && !failed;
}

function currentProblems(
  health: ResourceHealth,
  failures: readonly FailureReport[],
  status: StatusReport,
): Problem[] {
  const { report, state, service } = health;
  const { id, sinceMs, missing = [] } = report;
  const since = sinceMs === undefined ? {} : { sinceMs };
  const instances =
    service === 'off' ? [] : missing.map((each) => ({ ...missingInstance(id, each, failures), ...since }));
  const predicate = predicateOf(health, failures);
  if (predicate === undefined || (isPausedDevice(report) && failures.length === 0)) return instances;
  if (report.awaitsResource !== undefined) {
    const cause = `it depends on ${report.awaitsResource}, which is disabled`;
    const remedy = command('resource', 'start', report.awaitsResource);
    return [
      { code: 'RESOURCE_DOWN', level: 'warning', subjects: [id], ...predicate, ...since, cause, ...remedy },
    ];
  }
  const warnings = warningsOf(status);
  const isExplained = warnings.some(({ code }) => code === 'ALL_RESOURCES_STOPPED');
  if (isExplained && state !== 'blocked' && !report.failed) return [];
  const [last] = sameAsNewest(failures);
  const unpromoted = warnings.find(
    (each) => each.code === 'NO_PROMOTION_SCORE' && each.resources.includes(id),
  );
  const reason = replicasOf(report).find((each) => service === 'up' && each.nodes.length === 0) ?? report;
  const causes = [describeFailures(failures), obstacleOf(reason, failures) ?? awaitedFencing(health, status)];
  const noPrimary =
    state === 'promoting' || state === 'demoting' ? 'no promoted instance serves meanwhile' : undefined;
  const cause = [...causes, unpromoted?.cause ?? noPrimary].filter((each) => each !== undefined).join('; ');
  const retry = reason.reasonParts?.retry ?? (last && retryAfter(last));
  const waits = isInProgress(health, status);
  return [
    {
      code: service === 'up' ? 'RESOURCE_DEGRADED' : 'RESOURCE_DOWN',
      level: waits || service === 'up' ? 'warning' : severityOf(report, last !== undefined),
      subjects: [id],
      ...predicate,
      ...since,
      ...(cause && { cause }),
      ...(retry && !waits && { retry }),
      ...(waits ? {} : command('resource', remedyOf(report, last), id)),
    },
    ...instances,
  ];
}

/** Describes what is wrong with a resource as a whole; undefined if nothing is. */
function predicateOf(
  { report, state }: ResourceHealth,
  failures: readonly FailureReport[],
): Predicate | undefined {
  const instances = instancesOf(report);
  const on = (found: readonly CopyReport[]) =>
    found.length === 0 ? '' : ` on ${listed([...new Set(found.map(({ node }) => node))])}`;
  const bad = on(report.copies?.filter(({ failed, blocked }) => failed || blocked) ?? []);
  const pending = PENDING_ROLES[state];
  if (pending) {
    const attempt = state === 'starting' ? afterFailedStarts(report, failures) : '';
    return being(`${state}${on(instances.filter(({ role }) => role === pending))}${attempt}`);
  }
  if (report.exitedOn && !report.failed && (state === 'unknown' || state === 'degraded'))
    return { text: 'has exited', manyText: 'have exited' };
  switch (state) {
    case 'blocked':
      return being(`blocked${bad}`);
    case 'failed':
    case 'degraded':
      if (report.failed) return { text: `has failed${bad}`, manyText: `have failed${bad}` };
      if (report.overlapping) return being(`active more than once,${on(instances)}`);
      return (
        partialBundle(report) ??
        being(`running only ${instances.length} of ${instances.length + (report.lacking ?? 0)} instances`)
      );
    case 'running':
      return partialBundle(report);
    case 'changing': {
      const recovering = instances.filter((each) => !isSteady(each) && hasFailedOn(each, failures));
      return recovering.length === 0 ? partialBundle(report) : being(`recovering${on(recovering)}`);
    }
    case 'unknown':
      return being('in an unknown state');
    case 'unpromoted':
      return { text: 'has no promoted instance', manyText: 'have no promoted instance' };
    case 'stopped':
      return being('not running');
    // A warning reports suspended I/O, and each missing instance has a problem of its own.
    default:
      return undefined;
  }
}

/** A start that times out on one node after another must not look like an ordinary start. */
export function afterFailedStarts({ sinceMs }: ResourceReport, failures: readonly FailureReport[]): string {
  // Failure times have a resolution of one second.
  const failed = failures.filter(
    ({ operation, atMs }) => operation === 'start' && sinceMs !== undefined && atMs >= sinceMs - 1000,
  );
  const nodes = [...new Set(failed.map(({ node }) => node))].sort();
  return nodes.length === 0 ? '' : ` after a failed start on ${listed(nodes)}`;
}

/** Describes a bundle that runs fewer replicas than configured. The others still serve, so this is not an outage. */
function partialBundle(report: ResourceReport): Predicate | undefined {
  const replicas = replicasOf(report);
  const running = replicas.filter(({ nodes }) => nodes.length > 0).length;
  return running < replicas.length
    ? being(`running only ${running} of ${replicas.length} replicas`)
    : undefined;
}

function hasFailedOn({ node, role }: CopyReport, failures: readonly FailureReport[]): boolean {
  return role !== 'Migrating' && failures.some((each) => each.node === node);
}

/** Returns whether the cluster is working on the resource, so that it needs no operator yet. */
function isInProgress(
  { report, state }: ResourceHealth,
  { fencing, transition, nodes }: StatusReport,
): boolean {
  if (state === 'blocked' || state === 'degraded' || state === 'running' || report.failed) return false;
  if (state === 'changing' || state in PENDING_ROLES) return true;
  if (report.reasonParts?.waiting || fencing.pending.length > 0) return true;
  // The policy engine gives a reason for every resource that it does not start.
  const isPlaced = state === 'stopped' && report.reason === null && report.managed;
  // A new leader computes nothing while a node is silent.
  const isSilent = nodes.some((each) => each.state === 'unknown');
  const isBusy = isSilent || transition?.state === 'computing' || transition?.state === 'running';
  return isPlaced && isBusy && nodes.every((each) => each.state !== 'unclean' || each.witness);
}

/** A stopped resource with no reason of its own is waiting for the lost nodes to be fenced. */
function awaitedFencing({ report }: ResourceHealth, { nodes }: StatusReport): string | undefined {
  const waits = report.nodes.length === 0 && report.guarantee !== 'availability';
  const lost = !waits ? [] : nodes.filter(({ state }) => state === 'unclean');
  return lost.length === 0 ? undefined : `waiting for ${listed(lost.map(({ name }) => name))} to be fenced`;
}

/** Returns why the resource cannot run, without the remedy and without the nodes whose failure is already stated. */
function obstacleOf(
  { reason, reasonParts }: Reason,
  failures: readonly FailureReport[] = [],
): string | undefined {
  const stated = new Set(sameAsNewest(failures).map(({ node }) => node));
  if (reasonParts?.byNode === undefined) return reason ?? undefined;
  const clauses = reasonParts.byNode.flatMap(({ nodes, why }) => {
    const others = nodes.filter((node) => !stated.has(node));
    return others.length === 0 ? [] : [`${listed(others)}: ${why}`];
  });
  return clauses.length === 0 ? undefined : clauses.join('; ');
}

/** Reports a stopped instance of a globally-unique clone that is partly running. */
function missingInstance(id: string, instance: LostService, all: readonly FailureReport[]): Problem {
  const failures = all.filter(({ resource }) => resource === instance.resource);
  const cause = [describeFailures(failures), obstacleOf(instance, failures)].filter(Boolean).join('; ');
  return {
    code: 'RESOURCE_DOWN',
    // An instance without a reason has been placed and is only waiting to start.
    level: instance.reason === undefined ? 'warning' : 'critical',
    subjects: [instance.resource],
    ...being('not running'),
    ...(cause && { cause }),
    ...command('resource', failures.length > 0 ? 'cleanup' : 'why', id),
  };
}

/**
 * Returns the severity of a resource problem. A fence device is never critical, as services run without it and the
 * forecast shows the risk. A stopped device is common: it is banned from its target, and the other node may be down.
 */
function severityOf({ agent, failed, blocked }: ResourceReport, hasFailures: boolean): ProblemLevel {
  if (!isFenceAgent(agent)) return 'critical';
  return failed || blocked || hasFailures ? 'warning' : 'note';
}

function remedyOf(resource: ResourceReport, failure: FailureReport | undefined): string {
  if (failure && isClearedByCleanup(failure, resource)) return 'cleanup';
  return isLeftDown(resource) ? 'manage' : 'why';
}

/** Returns whether cleanup clears a failure. A failed live migration needs managed stops on both nodes. */
function isClearedByCleanup(
  { operation, isAgentBroken }: FailureReport,
  resource: ResourceReport | undefined,
): boolean {
  if (isAgentBroken) return false;
  return !operation.startsWith('migrate_') || resource?.managed !== false;
}

/** Returns whether a resource is stopped and unmanaged, so that the cluster will not start it. */
function isLeftDown({ managed, maintenance, nodes }: ResourceReport): boolean {
  return !managed && !maintenance && nodes.length === 0;
}

/** Reports nodes that cannot reach a fence device that they may need. The forecast shows the risk. */
function unreachedDevices(status: StatusReport): Problem[] {
  return (status.fencing.unreached ?? []).map(({ member, device, problem }) => {
    const isUnsafe = mayMissPoisonPill(status, { member, device });
    return {
      code: 'DEVICE_UNREACHABLE',
      level: isUnsafe ? 'warning' : 'note',
      subjects: [member],
      text: `cannot reach fence device ${device}`,
      cause: problem,
      advice: isUnsafe
        ? 'On that node, check the disks and run "systemctl enable --now holdfast-sbd".'
        : 'Check the network path to the device, or ban it from that node with a location constraint.',
      ...command('resource', 'cleanup', device),
    };
  });
}

/** Reports resources left running on a node whose daemon is stopped. Nothing confirms that they still run. */
function unattendedResources({ resources, nodes }: StatusReport): Problem[] {
  return nodes
    .filter(({ state }) => state === 'offline')
    .flatMap(({ name }) =>
      resources
        .filter((each) => each.nodes.includes(name))
        .map(
          ({ id }): Problem => ({
            ...coded('RESOURCE_UNATTENDED'),
            subjects: [id],
            text: `was left running on ${name} and is not monitored`,
            manyText: `were left running on ${name} and are not monitored`,
            cause: `the daemon on ${name} was stopped in maintenance mode, or with unmanaged resources`,
            ...remedied({
              precondition: `start the daemon on ${name}; if the host is powered off`,
              arguments: ['node', 'confirm', name, '--help'],
            }),
          }),
        ),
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
      subjects: [id],
      ...(maintenance
        ? {
            ...coded('RESOURCE_MAINTENANCE'),
            text: 'is in maintenance mode and is not monitored',
            manyText: 'are in maintenance mode and are not monitored',
            ...command('resource', 'maintenance', id, 'off'),
          }
        : {
            ...coded('RESOURCE_UNMANAGED'),
            text: 'is unmanaged and will not be restarted if it fails',
            manyText: 'are unmanaged and will not be restarted if they fail',
            ...command('resource', 'manage', id),
          }),
    }));
}

/** Returns the nodes with unmanaged instances. One such instance marks the whole clone as unmanaged. */
function unmanagedOn({ copies, nodes }: ResourceReport): readonly string[] {
  const unmanaged = copies?.filter((instance) => instance.unmanaged).map(({ node }) => node) ?? [];
  return unmanaged.length > 0 ? unmanaged : nodes;
}

/** Reports past failures of recovered resources, which count against a node until they are cleaned up. */
function pastFailures({ failures, resources }: StatusReport, reported: ReadonlySet<string>): Problem[] {
  const byId = new Map(resources.map((each) => [each.id, each]));
  return failures.flatMap((failure): Problem[] => {
    const id = reportedId(resources, failure.resource);
    // A warning reports a broken agent.
    if (reported.has(id) || reported.has(failure.resource) || failure.isAgentBroken) return [];
    const [cause, retry] = [describeFailures([failure]), retryAfter(failure)];
    return [
      {
        ...coded('RESOURCE_FAILED_EARLIER'),
        subjects: [failure.resource],
        text: describePast(failure, byId.get(id)),
        atMs: failure.atMs,
        ...(cause && { cause }),
        ...(retry && { retry }),
        ...command('resource', isClearedByCleanup(failure, byId.get(id)) ? 'cleanup' : 'why', id),
      },
    ];
  });
}

function describePast({ node, operation }: FailureReport, resource: ResourceReport | undefined): string {
  if (operation !== 'migrate_to') return `failed on ${node}`;
  const target = resource?.nodes.includes(node) ? resource.liveMigration?.failedTarget : undefined;
  return target === undefined
    ? `had a failed migration from ${node}`
    : `could not migrate to ${target} and keeps running on ${node}`;
}
