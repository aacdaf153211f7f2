import { isCutOff, isMerelyExpired, isVotePresent, stalledAtMs, stallOf } from '@holdfast/cluster-state';
import { countVoters, isMajority, majoritySize } from '@holdfast/consensus';
import {
  findSharedAddresses,
  findSharedData,
  findSharedDisks,
  findUnsupported,
  isTrue,
  plainValue,
} from '@holdfast/model';
import { neverJoined } from '@holdfast/planning';
import type { NodeModes } from '@holdfast/policy-engine';
import {
  instantText,
  type NodeReport,
  type ResourceReport,
  type StatusReport,
  type StatusWarning,
  statusWarning,
  warningFields,
  warningsOf,
  withBundlesJoined,
} from '@holdfast/protocol';
import { withBackoff } from './backoff-reports.ts';
import { clockWarnings } from './clock-warnings.ts';
import { databaseHealth, withLosses, withMissingPrimary } from './database-health.ts';
import { degradedAgentWarnings } from './degraded-agent-warnings.ts';
import { dlmWarnings } from './dlm-warnings.ts';
import { drbdHealth, withSuspension } from './drbd-health.ts';
import { failureReports } from './failure-reports.ts';
import { brokenAgentWarnings, stopFencingWarnings } from './failure-warnings.ts';
import { availabilityShare, withGuarantees } from './guarantees.ts';
import type { LeaderView } from './leader-view.ts';
import { longestFailover } from './longest-failover.ts';
import { withLiveMigration } from './migration-reports.ts';
import { missingPromotions } from './missing-promotions.ts';
import { plannedWorkWarnings } from './planned-work-warnings.ts';
import { readinessOf } from './readiness-reports.ts';
import { resourceReports } from './resource-reports.ts';
import { skippedEntryWarnings } from './skipped-entry-warnings.ts';
import type { StatusView } from './status-view.ts';
import { ticketReports, withAwaitedTicket } from './tickets/ticket-reports.ts';
import { isRelevantHere, ticketWarnings } from './tickets/ticket-warnings.ts';
import { trackedCheckLosses, trackedCheckWarnings } from './tracked-check-warnings.ts';
import { undecidedFencing } from './undecided-fencing.ts';
import { unreportedNodes } from './unreported-nodes.ts';
import { upgradeWarnings } from './upgrade-warnings.ts';
import {
  fencingWarnings,
  isStoppingAll,
  pathWarnings,
  stalledLinkWarning,
  tieFencings,
  voteWarnings,
} from './vote-warnings.ts';
import { witnessObjectWarnings } from './witness-object-warnings.ts';

/**
 * Builds the cluster status: in full on the leader, on a follower only from the replicated state and heartbeats. An
 * exception costs as little as possible, because agents and load balancers act on the status.
 */
export function statusReport(context: StatusView, leadership: LeaderView | undefined): StatusReport {
  const { boundaries } = context;
  const part = leadership ? 'the cluster status' : 'the local status';
  const report =
    boundaries.attempt(part, () => fullReport(context, leadership)) ??
    ({
      ...outline(context, new Map()),
      resources: unknownResources(context),
      ageMs: leadership ? 0 : null,
    } as const);
  const failures = boundaries.warnings();
  return failures.length === 0
    ? report
    : { ...report, ...warningFields([...warningsOf(report), ...failures]) };
}

/** Returns the part of the status that needs neither the policy engine nor anything that agents have reported. */
function outline(
  context: StatusView,
  nodeStates: ReadonlyMap<string, NodeModes>,
  losses?: LeaderView['losses'],
): StatusReport {
  const { options, replica } = context;
  const { consensus, state } = replica;
  const { voters, object } = consensus.members.members;
  const isHere = (name: string) => isVotePresent(context, name);
  const waits = context.waits.reports();
  const quorate = consensus.leader !== undefined && isMajority(voters, isHere);
  // The figure is a promise, which does not hold where nothing would fail over.
  const longest = quorate && !replica.facts.value('maintenance-mode') ? longestFailover(context) : undefined;
  const failover = longest && !losses?.isAnyUnfenceable() ? longest : undefined;
  return {
    cluster: {
      name: options.clusterName,
      uuid: options.clusterUuid,
      ...(state.recovery ? { recovery: state.recovery } : {}),
    },
    answeredBy: options.name,
    leader: consensus.leader ?? null,
    term: consensus.term,
    quorate,
    votes: {
      total: voters.length,
      present: countVoters(voters, isHere),
      needed: majoritySize(voters),
      ...(object === undefined ? {} : { object: object.store }),
    },
    appliedIndex: replica.appliedIndex,
    ageMs: null,
    timing: {
      toleranceMs: state.timing.toleranceMs,
      detectionMs: state.timing.detection?.timeoutMs ?? context.timing.detectionMs,
      isOverridden: state.timing.detection !== undefined,
      ...(failover && { longestFailover: failover }),
    },
    nodes: [...state.members.keys()].map((name) => nodeReport(context, name, nodeStates.get(name))),
    resources: [],
    fencing: {
      configured: context.fenceSetup.enabled,
      unsafe: replica.facts.value('unsafe-recovery'),
      ...(availabilityShare(context) === 'all' && { unneeded: true }),
      pending: [],
      history: [],
    },
    failures: [],
    transition: null,
    ...(waits.length > 0 && { waits }),
    ...warningFields([]),
  };
}

/** Returns the configured resources, for a status that cannot say anything about them. */
export function unknownResources({ replica }: StatusView): ResourceReport[] {
  return [...replica.facts.primitives].map(([id, { primitive, parents }]) => ({
    id,
    parents,
    agent: [primitive.class, primitive.provider, primitive.type].filter(Boolean).join(':'),
    role: 'Unknown',
    nodes: [],
    managed: true,
    disabled: false,
    failed: false,
    blocked: false,
    reason: 'its state could not be determined because of an internal error',
  }));
}

function fullReport(context: StatusView, leadership: LeaderView | undefined): StatusReport {
  const { replica, boundaries } = context;
  const base = outline(context, leadership?.reading.latest().nodes ?? new Map(), leadership?.losses);
  const paths = leadership ? pathWarnings(context) : [];
  // The forecast assumes a policy engine that works, and survivors that reach each other.
  const forecast =
    leadership?.planner.problem === undefined && paths.length === 0 ? leadership?.losses.latest() : undefined;
  // A check whose result could not arrive says nothing about the device.
  const unreached =
    leadership?.hosts.health.unreached().filter(({ member }) => !isCutOff(context, member)) ?? [];
  const awaited = leadership?.planner.kept[0]?.answer.awaitedTickets;
  const tickets = leadership ? ticketReports(replica, leadership.reading.latest().instances, awaited) : [];
  const failures = leadership ? failureReports(context, leadership) : [];
  const resources = leadership
    ? withLiveMigration(resourceReports(context, leadership, failures), context, leadership).map((each) =>
        withBackoff(each, context, leadership),
      )
    : [];
  const databases =
    leadership &&
    boundaries.attempt('the status of databases', () =>
      databaseHealth(context, leadership.reports, resources),
    );
  const drbd =
    leadership &&
    boundaries.attempt('the status of DRBD', () => drbdHealth(context, leadership.reports, resources));
  const readiness = leadership && readinessOf(context, leadership, resources);
  const isUnheard = ({ name, state }: NodeReport) =>
    state === 'unknown' || (state === 'online' && isCutOff(context, name));
  const unreachable = base.nodes.filter(isUnheard).map(({ name }) => name);
  const pending = leadership ? unreportedNodes(context, leadership.reports) : [];
  const shown = resources.map((each) =>
    withAwaitedTicket(
      withMissingPrimary(
        withSuspension(
          unlessUnreachable(each, { unreachable, pending }, replica.facts.isExclusive(each.id)),
          drbd?.warnings ?? [],
        ),
        databases,
      ),
      tickets,
      awaited,
    ),
  );
  const general = boundaries.attempt(leadership ? 'the cluster warnings' : 'the local warnings', () =>
    warnings(context, leadership),
  );
  const tracked = leadership ? trackedCheckWarnings(context, leadership.reports) : [];
  const untracked = trackedCheckLosses(context, tracked, { nodes: base.nodes, resources: shown });
  const { members, replaced } = context.replica.state;
  const report: StatusReport = {
    ...base,
    ageMs: leadership ? 0 : null,
    resources: shown,
    ...(tickets.length === 0 ? {} : { tickets }),
    fencing: {
      ...base.fencing,
      pending: leadership?.fencing.pendingReports() ?? [],
      // The fencing of a former host says nothing about the one that has its name now.
      history: (leadership?.fencing.history ?? tieFencings(context)).filter(
        ({ target, atMs }) => !(members.has(target) && replaced.isFormerHost(target, atMs)),
      ),
      ...(unreached.length === 0 ? {} : { unreached }),
    },
    failures,
    transition: leadership
      ? {
          id: leadership.current.id,
          state: leadership.receipts.isAwaited ? 'computing' : leadership.planner.state,
          pending: leadership.current.pendingCount,
          done: leadership.current.doneCount,
          ...leadership.planner.coverage(),
        }
      : null,
    ...warningFields([
      ...voteWarnings(context),
      ...paths,
      ...(general ?? []).filter((each) => isRelevantHere(each, shown)),
      ...(databases?.warnings ?? []),
      ...(drbd?.warnings ?? []),
      ...(readiness?.warnings ?? []),
      ...tracked,
      ...skippedEntryWarnings(context, shown),
      ...(leadership ? degradedAgentWarnings(leadership.reports, shown) : []),
      ...brokenAgentWarnings(failures),
      ...stopFencingWarnings(context),
      ...ticketWarnings(tickets, shown),
      ...plannedWorkWarnings(context),
      ...adviceOf(context, leadership),
    ]),
    ...(readiness?.reports.length ? { readiness: readiness.reports } : {}),
    ...(forecast && databases && drbd && readiness
      ? { forecast: withLosses(forecast, readiness, databases, drbd, untracked) }
      : {}),
  };
  if (!leadership) return report;
  const joined = {
    ...report,
    resources: withGuarantees(
      context,
      withBundlesJoined(report.resources, context.replica.state.configuration.configuration.resources),
    ),
  };
  return leadership.degradedSince.stamp(joined, context.wallMs);
}

/**
 * A node's last report proves nothing once the node is unreachable, even if the log cannot record its loss. A pending
 * node has yet to report to this leader, or to probe what its previous daemon ran.
 */
function unlessUnreachable(
  resource: ResourceReport,
  { unreachable, pending }: { readonly unreachable: readonly string[]; readonly pending: readonly string[] },
  isExclusive: boolean,
): ResourceReport {
  const promoted = resource.copies?.flatMap(({ node, role }) => (role === 'Promoted' ? node : [])) ?? [];
  // A new leader has no report from a silent node at all.
  const isUnreported = resource.nodes.length === 0 || resource.lacksPromoted === true;
  // The log records only the owners of exclusive instances and roles.
  const mayBeAnywhere = !isExclusive && resource.nodes.length === 0 && !resource.disabled;
  const owners = resource.mayRunOn ?? (mayBeAnywhere ? pending : []);
  const needed = promoted.length > 0 ? promoted : isUnreported ? owners : resource.nodes;
  const isUnknown = (name: string) =>
    unreachable.includes(name) || (pending.includes(name) && !resource.nodes.includes(name));
  if (needed.length === 0 || !needed.every(isUnknown)) return resource;
  const reason = `no report from ${needed.join(', ')}, where it may still be running`;
  return { ...resource, role: 'Unknown', reason };
}

function nodeReport(context: StatusView, name: string, nodeState: NodeModes | undefined): NodeReport {
  const { replica, membership, options, nowMs } = context;
  const record = replica.state.members.get(name);
  const { voters } = replica.consensus.members.members;
  const node = replica.state.configuration.configuration.nodes.find((each) => each.name === name);
  const isSet = (attribute: string) => isTrue(plainValue(node?.attributes ?? [], attribute));
  const links = name === options.name ? [] : (membership.peer(name)?.links ?? []);
  const states = {
    new: 'offline',
    lost: 'unclean',
    fenced: 'fenced',
    left: 'offline',
    admitted: record?.probed ? 'online' : 'pending',
  } as const;
  const hasExpired = record?.status === 'fenced' && isMerelyExpired(replica.state.confirmations.get(name));
  const state =
    stateWithStaleLog(context, name) ?? (hasExpired ? 'offline' : states[record?.status ?? 'new']);
  return {
    name,
    peerId: record?.peerId ?? '',
    addresses: record?.addresses ?? [],
    voter: voters.some((each) => each.name === name),
    witness: record?.witness ?? false,
    incarnation: record?.incarnation ?? 0,
    state,
    ...(hasExpired && state === 'offline' ? { watchdogExpired: true } : {}),
    ...(record?.watchdogMs ? { watchdogMs: record.watchdogMs } : {}),
    standby: nodeState?.standby ?? isSet('standby'),
    ...(nodeState?.standbyOnFail ? { standbyOnFail: true } : {}),
    maintenance: nodeState?.maintenance ?? isSet('maintenance'),
    links: links.map(({ link, up, lastHeardMs }) => ({
      link: Number(link),
      up,
      lastHeardMs: lastHeardMs === undefined ? null : nowMs - lastHeardMs,
    })),
  };
}

/**
 * Overrides a node's state while the log may be stale, because there is no leader or nothing can be committed. A peer
 * then counts as online only if it is reachable, and this node only if its current incarnation was admitted. The log
 * does not record a tolerated silence either.
 */
function stateWithStaleLog(context: StatusView, name: string): 'unknown' | 'pending' | undefined {
  const { replica, membership, options, incarnation, nowMs, timing } = context;
  const { leader, commitStalledSinceMs = nowMs } = replica.consensus;
  const record = replica.state.members.get(name);
  const isAdmitted = record?.status === 'admitted';
  if (isAdmitted && (membership.stateOf(name) === 'silent' || isNeverHeard(context, name))) return 'unknown';
  if (leader !== undefined && nowMs - commitStalledSinceMs < timing.detectionMs) return undefined;
  if (name === options.name) return isAdmitted && record.incarnation === incarnation ? undefined : 'pending';
  return isAdmitted && membership.stateOf(name) !== 'alive' ? 'unknown' : undefined;
}

/** After an outage of all nodes, the log lists a peer as admitted until its grace period ends. */
function isNeverHeard(context: StatusView, name: string): boolean {
  const { membership } = context;
  const state = membership.stateOf(name);
  if (state !== 'waiting' && state !== 'lost') return false;
  return membership.peer(name)?.incarnation === undefined && !isVotePresent(context, name);
}

/** How long a multiply-active incident stays in the status, so that an operator sees it the next morning. */
const TWICE_SHOWN_MS = 24 * 3_600_000;

const LOSS_EFFECTS = {
  none: 'its resources stay blocked',
  some: 'its exclusive resources stay blocked',
  all: 'its resources fail over anyway (guarantee=availability), and may still be running there',
};

function warnings(context: StatusView, leadership: LeaderView | undefined): StatusWarning[] {
  const { replica, nowMs, wallMs } = context;
  const found: StatusWarning[] = [];
  const warn = (...args: Parameters<typeof statusWarning>) => found.push(statusWarning(...args));
  const { state, facts } = replica;
  if (facts.value('maintenance-mode'))
    warn(
      'CLUSTER_MAINTENANCE',
      'The whole cluster is in maintenance mode: resources are not managed or monitored.',
      {
        remedy: { purpose: 'To turn it off', arguments: ['maintenance', 'off'] },
      },
    );
  if (facts.value('stop-all-resources'))
    warn('ALL_RESOURCES_STOPPED', 'All resources are kept stopped (stop-all-resources).', {
      remedy: {
        purpose: 'To let them start',
        arguments: ['configure', 'property', 'stop-all-resources=false'],
      },
    });
  const problem = leadership?.planner.problem;
  if (problem !== undefined)
    warn(
      'POLICY_ENGINE_FAILED',
      `The policy engine failed (${problem}): no resources are started, moved or recovered.`,
      {
        remedy: { purpose: 'To see recent changes', arguments: ['history'] },
      },
    );
  found.push(...fencingWarnings(context, context.fenceSetup.enabled), ...witnessObjectWarnings(context));
  for (const { name, status, outdated, witness } of state.members.values()) {
    if (outdated)
      warn(
        'STORE_OUTDATED',
        `The store of ${name} is outdated: it lacks acknowledged data, so the node is excluded.`,
        { nodes: [name], advice: 'Wipe its state directory and join it to the cluster again.' },
      );
    if (status === 'lost' && !witness)
      warn(
        'NODE_LOST',
        `${name} is lost and has not been fenced: ${LOSS_EFFECTS[availabilityShare(context) ?? 'none']}.`,
        {
          nodes: [name],
        },
      );
  }
  found.push(...dlmWarnings(context), ...timingWarnings(context), ...clockWarnings(context));
  for (const name of state.members.keys()) {
    const problem = context.oneWayPeers.problem(name, context.nowMs);
    if (problem !== undefined) warn('ONE_WAY_LINK', `${problem}.`, { nodes: [name] });
  }
  const wallMsOf = (sinceMs = nowMs) => Math.floor(wallMs - (nowMs - sinceMs));
  const { leader = '', commitStalledSinceMs } = replica.consensus;
  const uncommittedSinceMs =
    commitStalledSinceMs ?? context.membership.progressOf(leader)?.uncommittedSinceMs;
  if (nowMs >= stalledAtMs(context, uncommittedSinceMs))
    warn(
      'COMMITS_STALLED',
      `${replica.isLeader ? 'Nothing has been committed' : `The leader ${leader} has committed nothing`} ` +
        `to the replicated log since ${instantText(wallMsOf(uncommittedSinceMs))}: ` +
        'too few voters can write to disk to form a majority, or entries do not reach them. No failover is possible, ' +
        'and the status of nodes and resources may be stale.',
      { timesMs: [wallMsOf(uncommittedSinceMs)] },
    );
  for (const { name, status } of state.members.values()) {
    if (status !== 'admitted' && leadership?.admissions.flapping.isFlapping(name))
      warn(
        'REPEATED_RESETS',
        `${name} was reset repeatedly: it may rejoin once it has been reachable for 45 s without interruption.`,
        { nodes: [name], advice: 'Check the host and its network.' },
      );
    const stall = stallOf(context, name);
    if (stall && stall.cause !== 'disk')
      found.push(stalledLinkWarning(context, name, wallMsOf(stall.sinceMs)));
    if (stall?.cause !== 'disk') continue;
    warn(
      'DISK_STALLED',
      `The disk of ${name} has not completed a write since ${instantText(wallMsOf(stall.sinceMs))}: ` +
        'resources on that node keep running, but no others are started there, and it cannot vote.',
      { nodes: [name], advice: 'Check the disk.', timesMs: [wallMsOf(stall.sinceMs)] },
    );
  }
  for (const name of neverJoined(state).filter((each) => ![...state.removed.names].includes(each)))
    warn(
      'NODE_NEVER_JOINED',
      `${name} is configured as a node but has never joined: join it, or delete it from the configuration.`,
      { nodes: [name] },
    );
  for (const [instance, reason] of leadership?.current.refused ?? [])
    warn('START_REFUSED', `${instance} is not started: ${reason}.`, { resources: [instance] });
  if (leadership) {
    const attributesOf = (node: string) => leadership.reports.get(node)?.attributes ?? {};
    found.push(...missingPromotions(context, leadership.reading.latest().instances, attributesOf));
  }
  for (const { instance, reason, atMs } of state.audits.ofKind('runningTwice')) {
    if (wallMs - atMs > TWICE_SHOWN_MS) continue;
    const what = `${instance} was active on more than one node at ${instantText(atMs)}: ${reason}`;
    const about = { resources: [instance], key: `${instance} ${atMs}`, atMs };
    const advice = 'Make sure that only the cluster starts it, and then clean up the resource.';
    warn('RAN_TWICE', `${what}.`, { ...about, advice, timesMs: [atMs] });
  }
  for (const { problem } of findSharedAddresses(state.configuration.configuration))
    warn('SHARED_ADDRESS', `${problem}.`);
  const hosts = [...state.members.values()].flatMap(({ name, witness }) => (witness ? [] : name));
  for (const { level, id, problem } of findSharedData(state.configuration.configuration, hosts))
    if (level === 'error') warn('SHARED_DATA', `${problem}.`, { resources: [id] });
  for (const { id, problem } of findSharedDisks(state.configuration.configuration))
    warn('SHARED_DATA', `${problem}.`, { resources: [id] });
  for (const { problem } of findUnsupported(state.configuration.configuration))
    warn('CONFIGURATION_IGNORED', `The cluster ignores part of its configuration. ${problem}.`);
  for (const { id, fixedTarget, byHost } of context.fenceSetup.devices)
    if (byHost ? [...byHost.values()].every((each) => each.fixedTarget === null) : fixedTarget === null)
      warn(
        'CONFIGURATION_IGNORED',
        `Fence device ${id} is not used: it always switches the same machine, and its parameters do not identify one node. ` +
          'Name only that node in its pcmk_host_list.',
        { resources: [id] },
      );
  found.push(...undecidedFencing(state.configuration.configuration, hosts));
  for (const { target, targetIncarnation, powerOnError } of state.confirmations.values())
    if (powerOnError !== undefined && (state.members.get(target)?.incarnation ?? 0) <= targetIncarnation)
      warn('POWER_ON_FAILED', `${target} was fenced, but could not be switched on again (${powerOnError}).`, {
        nodes: [target],
        advice: 'Check the host, and switch it on.',
      });
  if (isStoppingAll(context)) warn('CLUSTER_STOPPING', 'The whole cluster is being stopped.');
  for (const text of leadership?.planner.kept[0]?.answer.warnings ?? []) warn('CONFIGURATION_IGNORED', text);
  return found;
}

function timingWarnings({ replica }: StatusView): StatusWarning[] {
  const known = [...replica.state.members.values()].filter(
    ({ status, detectionMs }) => status === 'admitted' && detectionMs !== undefined,
  );
  const groups = [...Map.groupBy(known, ({ detectionMs }) => detectionMs)];
  if (groups.length < 2 || replica.state.timing.detection) return [];
  const values = groups.map(([ms, nodes]) => `${ms} ms on ${nodes.map(({ name }) => name).join(', ')}`);
  const text = `The detection timeouts differ (${values.join('; ')}): a failover may wait for the longest.`;
  const remedy = {
    purpose: 'Choose one',
    arguments: ['cluster', 'timing', '--detection-timeout', 'DURATION'],
  };
  return [statusWarning('TIMING_DIFFERS', text, { nodes: known.map(({ name }) => name), remedy })];
}

/** Returns recommendations for a cluster that has no current fault. */
function adviceOf(context: StatusView, leadership: LeaderView | undefined): StatusWarning[] {
  const { replica, fenceSetup } = context;
  const found: StatusWarning[] = [];
  const { voters, object } = replica.consensus.members.members;
  if (voters.length === 2 && object === undefined && availabilityShare(context) !== 'all')
    found.push(
      statusWarning(
        'TWO_VOTERS',
        fenceSetup.enabled
          ? 'The cluster has only two voters: if one is lost, the other must fence it to continue. ' +
              'Join a third host as a witness (holdfast cluster token --witness).'
          : 'The cluster has only two voters: if one is lost, the other has no quorum. ' +
              'A witness keeps the quorum, but gives no failover without a fence device or watchdogs.',
      ),
    );
  if (leadership) found.push(...upgradeWarnings(replica));
  return found;
}
