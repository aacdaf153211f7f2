import { isVotePresent, stallOf } from '@holdfast/cluster-state';
import { countVoters, majoritySize } from '@holdfast/consensus';
import { listed } from '@holdfast/health';
import { FAILOVER_ALTERNATIVES, namedExclusive } from '@holdfast/model';
import {
  type FenceReport,
  instantText,
  type Remedy,
  type StatusWarning,
  statusWarning,
} from '@holdfast/protocol';
import { availabilityShare } from './guarantees.ts';
import type { StatusView } from './status-view.ts';
import { claimText } from './witness-object-warnings.ts';

/** Time without a leader after which an election counts as stuck, in detection timeouts. */
const LEADERLESS_DETECTIONS = 10;
/** Time beyond the tolerance within which fencing or a witness object normally breaks a tie. Milliseconds. */
const TIE_BREAK_MS = 60_000;
/** Time without a leader before a forced recovery is suggested. A server can take that long to boot. Milliseconds. */
const RECOVERY_ADVICE_MS = 10 * 60_000;
/** Several times the interval at which the leader repeats its status. Milliseconds. */
const STALLED_STATUS_MS = 15_000;
/** More nodes than these are counted instead of named. */
const MAX_NAMED = 8;
const WAYS_OUT = { advice: `To fail over, ${FAILOVER_ALTERNATIVES}.` };
const NO_CONFIRMATION =
  ' Resources with guarantee=availability fail over without quorum, and do not need holdfast node confirm.';
const CHECK_MTU = 'Check that the MTU is the same along the whole path.';

/**
 * Returns true if the whole cluster is stopping, including this incarnation. A node that has restarted since the stop
 * began waits for the other nodes instead.
 */
export function isStoppingAll({ replica, options, incarnation }: StatusView): boolean {
  const { stopAll, members } = replica.state;
  return stopAll && members.get(options.name)?.incarnation === incarnation;
}

/** Returns warnings about missing votes, with their effect and what the operator can do. */
export function voteWarnings(context: StatusView): StatusWarning[] {
  const { options, replica } = context;
  const { consensus, state } = replica;
  const isHere = (name: string) => isVotePresent(context, name);
  // Until a change of the voters is committed, an election also needs a majority of the previous ones (rule 13).
  const previous = consensus.leader === undefined ? consensus.previousVoters : undefined;
  const voters =
    previous && countVoters(previous, isHere) < majoritySize(previous)
      ? previous
      : consensus.members.members.voters;
  const missing = voters.filter(({ name }) => !isHere(name)).map(({ name }) => name);
  const [present, needed] = [countVoters(voters, isHere), majoritySize(voters)];
  const votes = `${present} of ${voters.length} votes`;
  if (isStoppingAll(context)) return [];
  if (missing.length === 0) return [...leaderlessWarnings(context, votes), ...soleVoterWarnings(context)];
  const names = missing.join(' and ');
  if (present >= needed) {
    if (consensus.leader === undefined) return leaderlessWarnings(context, votes);
    if (present > needed) return [];
    return [
      statusWarning(
        'QUORUM_AT_RISK',
        `${votes}, without ${names}. No redundancy: one more node failure loses quorum.`,
        { nodes: missing },
      ),
    ];
  }
  const { sinceMs, fencesAtMs } = context.tie();
  const since = sinceMs === undefined ? '' : ` since ${instantText(sinceMs)}`;
  const timesMs = [sinceMs, fencesAtMs].flatMap((each) => (each === undefined ? [] : Math.floor(each)));
  const share = availabilityShare(context);
  const noQuorum = (fact: string, next?: Pick<StatusWarning, 'advice' | 'remedy'>) =>
    statusWarning('NO_QUORUM', `${fact}${share ? NO_CONFIRMATION : ''}`, {
      nodes: missing,
      timesMs,
      ...next,
    });
  const action = resourceActionText(context);
  const isOverdue = context.nowMs - (consensus.leaderlessSinceMs ?? context.nowMs) >= RECOVERY_ADVICE_MS;
  const lastResort = (remedy: Remedy) => (isOverdue ? { remedy } : {});
  const advice = `Start ${names}, or repair the ${missing.length === 1 ? 'link to it' : 'links to them'}.`;
  if (voters.length > 2)
    return [
      noQuorum(`${votes}, ${needed} needed: no contact with ${names}. No quorum${since}: ${action}.`, {
        advice,
        ...lastResort(recovery(context, 'If those nodes are permanently lost', ['--help'])),
      }),
    ];
  const flags = ['--survivor', options.name, '--reason', 'TEXT', '--yes'];
  if (stallOf(context, options.name)) {
    const fact = `${votes}, no quorum${since}: ${options.name} cannot continue without ${names} while its own disk is stalled.`;
    return [noQuorum(fact, { advice })];
  }
  const claimed = claimText(context, names);
  if (claimed !== undefined) {
    const remedy = { precondition: 'Only if it is destroyed', arguments: ['cluster', 'recover', ...flags] };
    return [
      noQuorum(`${votes}, no quorum${since}: ${action}. ${claimed}`, { advice, ...lastResort(remedy) }),
    ];
  }
  if (context.tie().mayGoOn && share === 'all' && !context.fenceSetup.enabled) {
    const precondition = `Only to restore quorum without ${names}, if you have verified that it is powered off`;
    const remedy = { precondition, arguments: confirmation(names) };
    return [
      noQuorum(`${votes}, no quorum${since}: no contact with ${names}, so ${action}.`, { advice, remedy }),
    ];
  }
  if (context.tie().mayGoOn)
    return [
      noQuorum(
        `${votes}, no quorum${since}: until ${names} rejoins or is fenced, ${action}.${turnText(context, names)}`,
      ),
      unconfirmedWarning(context, missing),
    ];
  const why = state.stopAll
    ? 'because both were stopped together'
    : 'which may have continued alone and may have newer data';
  const remedy = recovery(context, 'Only if it is permanently lost', flags);
  return [
    noQuorum(`${votes}, no quorum${since}: ${options.name} is waiting for ${names}, ${why}.`, {
      advice,
      ...lastResort(remedy),
    }),
  ];
}

/** Warns if several nodes depend on a single vote. A pair has one voter for a moment whenever a node joins. */
function soleVoterWarnings({ replica: { consensus, state } }: StatusView): StatusWarning[] {
  const [voter, second] = consensus.members.members.voters;
  const admitted = [...state.members.values()].filter(
    ({ status, probed }) => status === 'admitted' && probed,
  );
  if (!voter || second || admitted.length < 3) return [];
  const fact = `${voter.name} is the only voter of ${admitted.length} nodes: its failure loses quorum.`;
  return [
    statusWarning('QUORUM_AT_RISK', fact, { advice: 'Give two more nodes a vote with holdfast node vote.' }),
  ];
}

/** Returns whether a leader will probably appear by itself: an election is under way, or a tie is being broken. */
export function expectsLeader(context: StatusView): boolean {
  const { replica, fenceSetup, autonomy, nowMs } = context;
  const tie = context.tie();
  if (isStoppingAll(context)) return false;
  const codes = voteWarnings(context).map(({ code }) => code);
  if (!codes.includes('NO_QUORUM')) return !codes.includes('NO_LEADER');
  const lastsMs = nowMs - (replica.consensus.leaderlessSinceMs ?? nowMs);
  if (!codes.includes('FENCING_UNCONFIRMED') || lastsMs > replica.state.timing.toleranceMs + TIE_BREAK_MS)
    return false;
  if (replica.consensus.members.members.object !== undefined) return true;
  const hasFailed = tie.problem !== undefined && !tie.problem.isQuery;
  const canFence = fenceSetup.enabled && fenceSetup.devices.length > 0 && !autonomy.isFencingSuspended;
  return canFence && !hasFailed && !tie.holdsBack;
}

/** Returns the remedy of a forced recovery, which leaves one survivor and is refused while any peer is reachable. */
function recovery({ options, replica, membership }: StatusView, condition: string, flags: string[]): Remedy {
  const members = [...replica.state.members.keys()];
  const running = members.filter(
    (name) => name === options.name || membership.peer(name)?.links.some(({ up }) => up),
  );
  // A non-voter does not see the other non-voters.
  const seesAll = members.every((name) => name === options.name || membership.peer(name));
  if (seesAll && running.length < 2)
    return { precondition: condition, arguments: ['cluster', 'recover', ...flags] };
  const names = running.length > MAX_NAMED ? `the ${running.length} running nodes` : running.join(' and ');
  return {
    precondition: `${condition}, stop the daemon on ${seesAll ? `all but one of ${names}` : 'all nodes but one'}, then`,
    arguments: ['cluster', 'recover', '--help'],
  };
}

/** Returns a warning if elections have failed for so long that an operator should look for the cause. */
function leaderlessWarnings(context: StatusView, votes: string): StatusWarning[] {
  const { replica, timing, nowMs, wallMs } = context;
  const lastsMs = nowMs - (replica.consensus.leaderlessSinceMs ?? nowMs);
  if (lastsMs < LEADERLESS_DETECTIONS * timing.detectionMs) return [];
  const sinceMs = Math.floor(wallMs - lastsMs);
  return [
    statusWarning(
      'NO_LEADER',
      `${votes} are present, but no leader has been elected since ${instantText(sinceMs)}: ` +
        `${resourceActionText(context)}. A reachable node may have a stalled disk, or may reach only some of the others.`,
      { advice: 'Run holdfast status on each node.', timesMs: [sinceMs] },
    ),
  ];
}

/** Returns the leader's warning about nodes that it reaches, but that do not reach each other. */
export function pathWarnings({ replica, membership }: StatusView): StatusWarning[] {
  const nodes = [...replica.state.members.keys()].filter((name) => membership.reachDeficit(name) > 0);
  if (nodes.length === 0) return [];
  const names = nodes.length > MAX_NAMED ? `${nodes.length} nodes` : nodes.join(' and ');
  const text = `A network path is down at ${names}, although the leader reaches all of them: a further failure may cost quorum.`;
  const remedy = { purpose: 'To see the links of a node, run there', arguments: ['status', '--all'] };
  return [statusWarning('PATH_DOWN', text, { nodes, remedy })];
}

/** Returns the warning about a node with which the leader exchanges only small messages. */
export function stalledLinkWarning({ options }: StatusView, name: string, sinceMs: number): StatusWarning {
  return statusWarning(
    'LINK_STALLED',
    `${name} answers heartbeats, but larger messages between it and ${options.name} have not got through since ` +
      `${instantText(sinceMs)}: resources on that node are left alone, and no others are started there. If one of them fails, only fencing the node recovers it.`,
    { nodes: [name], advice: CHECK_MTU, timesMs: [sinceMs] },
  );
}

/** Returns a follower's warning if the leader answers heartbeats, but its far larger status has stopped arriving. */
export function stalledStatusWarnings(
  { replica, membership, options, nowMs }: StatusView,
  ageMs: number | null,
): StatusWarning[] {
  const { leader = options.name } = replica.consensus;
  const steadyMs = ageMs !== null && ageMs >= STALLED_STATUS_MS ? membership.steadySinceMs(leader) : nowMs;
  if (nowMs - steadyMs < STALLED_STATUS_MS) return [];
  const text = `The leader ${leader} answers heartbeats, but its status does not reach ${options.name}.`;
  return [statusWarning('LINK_STALLED', text, { nodes: [options.name], advice: CHECK_MTU })];
}

/** Returns warnings about what the fencing configuration could not recover after a node loss. */
export function fencingWarnings(context: StatusView, isConfigured: boolean): StatusWarning[] {
  const { replica } = context;
  const { consensus, facts } = replica;
  const { voters, object } = consensus.members.members;
  if (!isConfigured) {
    if (availabilityShare(context) === 'all') return [];
    if (!facts.value('unsafe-recovery'))
      return watchdogWarnings(context).map((each) => disabledDeviceWarning(context, each) ?? each);
    return voters.length === 2 && object === undefined
      ? [
          statusWarning(
            'NO_FENCING',
            'No fencing is configured, and unsafe-recovery has no effect with two voters: ' +
              `${exclusiveText(context)} are not recovered from a lost node.`,
            WAYS_OUT,
          ),
        ]
      : [
          statusWarning(
            'UNSAFE_RECOVERY',
            'No fencing is configured and unsafe-recovery is set: ' +
              'if a node is lost, a resource may run on two nodes at once (split brain).',
          ),
        ];
  }
  const text =
    'The option unsafe-recovery is set although the cluster has fencing: ' +
    'a short pause gets a node fenced, and an election can restart resources.';
  const unsafe = facts.value('unsafe-recovery') ? [statusWarning('UNSAFE_RECOVERY', text)] : [];
  return [...unsafe, ...untestedFencingWarnings(context)];
}

/** Returns the warning that replaces `NO_FENCING` if fence devices exist, and have merely been disabled. */
function disabledDeviceWarning(context: StatusView, { nodes }: StatusWarning): StatusWarning | undefined {
  const { facts } = context.replica;
  const ids = [...facts.primitives].flatMap(([id, { primitive }]) =>
    primitive.class === 'stonith' ? id : [],
  );
  if (ids.length === 0 || context.fenceSetup.devices.length > 0) return undefined;
  const [subject, pronoun] =
    ids.length === 1 ? [`device ${ids[0]} is`, 'it'] : [`devices ${listed(ids)} are`, 'them'];
  const lost = nodes.length === 0 ? 'a lost node' : `${nodes.join(' or ')}, where no watchdog is armed`;
  const fact = `The fence ${subject} disabled: ${exclusiveText(context)} are not recovered from ${lost}.`;
  return statusWarning('NO_FENCING', fact, {
    nodes,
    ...(!facts.value('fencing-enabled') && { advice: 'The option fencing-enabled is also false.' }),
    remedy: { purpose: `To enable ${pronoun}`, arguments: ['resource', 'start', ...ids] },
    resources: ids,
  });
}

/** Returns true while a node is drained, or has left the cluster or been fenced. */
function isShortOfNode({ drain, members }: StatusView['replica']['state']): boolean {
  return (
    drain.holder !== null ||
    [...members.values()].some(({ status }) => status === 'left' || status === 'fenced')
  );
}

function untestedFencingWarnings(context: StatusView): StatusWarning[] {
  const { consensus, state } = context.replica;
  const { voters, object } = consensus.members.members;
  if (voters.length !== 2 || object !== undefined || consensus.leader === undefined) return [];
  // While a node is away, the others run its resources, and a test would cost them.
  if (isShortOfNode(state) || !voters.every(({ name }) => isVotePresent(context, name))) return [];
  // Two voters cannot continue without fencing, not even after the loss of a node that runs nothing.
  const untimed = voters.filter(({ name }) => {
    const last = state.confirmations.get(name);
    return last?.tookMs === undefined || state.replaced.isFormerHost(name, last.atMs);
  });
  return untimed.map(({ name }) =>
    statusWarning(
      'FENCING_UNTESTED',
      `Fencing of ${name} has never been tested, and the cluster loses quorum if it does not work.`,
      {
        nodes: [name],
        remedy: {
          precondition: 'Test it while the node runs no resources',
          arguments: ['node', 'fence', name],
        },
      },
    ),
  );
}

/**
 * Returns warnings for a cluster without fence devices. Only an armed watchdog can then fence a node (rule 11), and in
 * a tie only together with a witness object (rule 19).
 */
function watchdogWarnings(context: StatusView): StatusWarning[] {
  const { replica, maintenanceScope } = context;
  const { consensus, state, facts } = replica;
  const { voters, object } = consensus.members.members;
  const hosts = [...state.members.values()].filter(
    ({ status, witness }) => !witness && (status === 'admitted' || status === 'lost'),
  );
  const isTimed = voters.length !== 2 || object !== undefined;
  // Do not warn about a watchdog that is disarmed for maintenance. That is no error, and the status shows maintenance.
  const isPaused = (name: string) =>
    facts.value('fencing-watchdog-timeout') > 0 && maintenanceScope.coversNode(name);
  const unarmed = hosts
    .filter(({ name, watchdogMs }) => watchdogMs === null && !isPaused(name))
    .map(({ name }) => name);
  if (!isTimed || unarmed.length === hosts.length)
    return [
      statusWarning(
        'NO_FENCING',
        `No fencing is configured: ${exclusiveText(context)} are not recovered from a lost node.`,
        WAYS_OUT,
      ),
    ];
  if (unarmed.length === 0) return [];
  const names = unarmed.join(' and ');
  return [
    statusWarning(
      'NO_FENCING',
      `No fencing is configured, and no watchdog is armed on ${names}: ` +
        `${exclusiveText(context)} there are not recovered after a node failure.`,
      { nodes: unarmed },
    ),
  ];
}

function exclusiveText(context: StatusView): string {
  const named = namedExclusive(context.replica.facts.guarantees);
  return named ? `exclusive resources (${named})` : 'exclusive resources';
}

/** Returns this node's failed attempts to fence its peer in a tie, in the form that a leader would report. */
export function tieFencings({ tie, options, replica, fenceSetup }: StatusView): FenceReport[] {
  const target = replica.consensus.members.members.voters.find(({ name }) => name !== options.name);
  const { problem } = tie();
  if (!problem || problem.isQuery || !target) return [];
  const { reason, atMs, failures } = problem;
  return [
    {
      target: target.name,
      targetIncarnation: replica.state.members.get(target.name)?.incarnation ?? 0,
      action: fenceSetup.action,
      device: null,
      state: 'failed',
      requestedBy: options.name,
      reason: `the node is lost, and failover requires a fencing confirmation; failed attempts: ${failures}`,
      error: reason,
      atMs,
    },
  ];
}

/** Announces when the peer will be fenced, because the wait may last minutes in which nothing seems to happen. */
function turnText({ tie, options, wallMs }: StatusView, name: string): string {
  const { fencesAtMs, holdsBack } = tie();
  if (holdsBack)
    return ` ${options.name} could not take over, so it fences ${name} only if that node is down.`;
  if (fencesAtMs === undefined || fencesAtMs <= wallMs) return '';
  return ` Unless ${name} responds first, ${options.name} will fence it at ${instantText(fencesAtMs)}.`;
}

function resourceActionText(context: StatusView): string {
  const { replica } = context;
  const resourceAction = context.quorumLossAction();
  const share = availabilityShare(context);
  if (share === 'all') return 'the configuration cannot be changed';
  const resources = share ? 'exclusive resources' : 'resources';
  if (resourceAction === undefined) return `this node starts no ${resources}`;
  if (resourceAction === 'keep') return `this node keeps its ${resources} running but starts no others`;
  const policy = replica.facts.value('no-quorum-policy');
  const cause =
    policy === undefined || policy === 'ignore' || policy === 'freeze'
      ? 'because other nodes may take them over'
      : `(no-quorum-policy=${policy})`;
  return `this node ${resourceAction === 'demote' ? 'demotes or stops' : 'stops'} its exclusive resources ${cause}`;
}

function unconfirmedWarning({ tie, autonomy }: StatusView, nodes: string[]): StatusWarning {
  const { problem } = tie();
  const name = nodes.join(' and ');
  const facts = [
    autonomy.isFencingSuspended &&
      `${name} is not fenced in maintenance mode, unless you run holdfast node fence.`,
    problem &&
      `${problem.isQuery ? `The power state of ${name} is unknown` : `Fencing of ${name} failed`}: ${problem.reason}.`,
  ].filter(Boolean);
  return statusWarning('FENCING_UNCONFIRMED', facts.join(' ') || `${name} has not been fenced.`, {
    nodes,
    remedy: {
      precondition: `If you have verified that ${name} is powered off`,
      arguments: confirmation(name),
    },
  });
}

function confirmation(name: string): string[] {
  return ['node', 'confirm', name, '--powered-off', '--reason', 'TEXT'];
}
