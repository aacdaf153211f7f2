import { majorityWeight, totalWeight, weightOf } from '@holdfast/consensus';
import { type FenceReport, type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';
import { claimText } from './witness-object-warnings.ts';

/** Time without a leader after which an election counts as stuck, in detection timeouts. */
const LEADERLESS_DETECTIONS = 10;

/**
 * Returns true if the whole cluster is stopping, including this incarnation. A node that has restarted since the stop
 * began waits for the other nodes instead.
 */
export function isStoppingAll({ replica, options, incarnation }: StatusView): boolean {
  const { stopAll, members } = replica.state;
  return stopAll && members.get(options.name)?.incarnation === incarnation;
}

/**
 * Returns true if a node's vote counts as present. After a partition the membership layer keeps a node on probation for
 * some seconds, although its vote already counts for the leader.
 */
export function isVotePresent(
  { options, membership, replica, timing, nowMs }: StatusView,
  name: string,
): boolean {
  const state = membership.stateOf(name);
  if (name === options.name || state === 'alive') return true;
  const { leader, lastLeaderContactMs } = replica.consensus;
  if (leader === undefined || state === 'suspected' || state === 'left') return false;
  if (leader === options.name) return replica.consensus.isActiveFollower(name);
  const receivedMs = name === leader ? lastLeaderContactMs : membership.peer(name)?.lastHeardMs;
  return receivedMs !== undefined && nowMs - receivedMs < timing.leaseMs;
}

/** Returns warnings about missing votes, with their effect and what the operator can do. */
export function voteWarnings(context: StatusView): StatusWarning[] {
  const { options, replica } = context;
  const { consensus, state } = replica;
  const { voters } = consensus.members.members;
  const isHere = (name: string) => isVotePresent(context, name);
  const missing = voters.filter(({ name }) => !isHere(name)).map(({ name }) => name);
  const [present, needed] = [weightOf(voters, isHere), majorityWeight(voters)];
  const votes = `${present} of ${totalWeight(voters)} votes`;
  if (isStoppingAll(context)) return [];
  if (missing.length === 0) return leaderlessWarnings(context, votes);
  const names = missing.join(' and ');
  if (present >= needed) {
    if (consensus.leader === undefined) return leaderlessWarnings(context, votes);
    if (present > needed) return [];
    return [
      statusWarning('QUORUM_AT_RISK', `${votes}, without ${names}: one more loss stops the cluster.`, {
        nodes: missing,
      }),
    ];
  }
  const since = sinceText(context);
  const noQuorum = (text: string) => statusWarning('NO_QUORUM', text, { nodes: missing });
  if (voters.length > 2)
    return [
      noQuorum(
        `${votes}, ${needed} needed${since}: ${keepsText(context)} until one more of ${names} is back. ` +
          `If they are gone for good${recoveryAdvice(context, '--help')}`,
      ),
    ];
  const claimed = claimText(context, names);
  if (claimed !== undefined)
    return [
      noQuorum(
        `${votes}${since}: ${keepsText(context)}. ${claimed} Start ${names}, or repair the link to it. ` +
          `Only if it is destroyed: holdfast cluster recover --survivor ${options.name} --reason TEXT --yes`,
      ),
    ];
  return context.tie.mayGoOn
    ? [
        noQuorum(
          `${votes}${since}: ${keepsText(context)} until ${names} is back or proven off.${turnText(context, names)}`,
        ),
        statusWarning('FENCING_UNCONFIRMED', proofAdvice(context, names), { nodes: missing }),
      ]
    : [
        noQuorum(
          `${votes}${since}: ${options.name} waits for ${names}, ` +
            `${state.stopAll ? 'as both were stopped together' : 'which may have gone on alone with newer data'}. Start ${names}, or repair the link to it. ` +
            `Only if it is gone for good${recoveryAdvice(context, `--survivor ${options.name} --reason TEXT --yes`)}`,
        ),
      ];
}

/** Returns the advice for a forced recovery, which leaves one survivor and is refused while any peer is reachable. */
function recoveryAdvice({ options, replica, membership }: StatusView, flags: string): string {
  const running = [...replica.state.members.keys()].filter(
    (name) => name === options.name || membership.peer(name)?.links.some(({ up }) => up),
  );
  return running.length < 2
    ? `: holdfast cluster recover ${flags}`
    : `, stop the daemon on all but one of ${running.join(' and ')}, then: holdfast cluster recover --help`;
}

/** Returns a warning if elections have failed for so long that an operator should look for the cause. */
function leaderlessWarnings(context: StatusView, votes: string): StatusWarning[] {
  const { replica, timing, nowMs, wallMs } = context;
  const lastsMs = nowMs - (replica.consensus.leaderlessSinceMs ?? nowMs);
  if (lastsMs < LEADERLESS_DETECTIONS * timing.detectionMs) return [];
  return [
    statusWarning(
      'NO_LEADER',
      `${votes} are here, and no leader could be elected since ${new Date(wallMs - lastsMs).toISOString()}: ` +
        `${keepsText(context)}. A member that is heard may have a disk that hangs, or hear only some of the others: ` +
        'look at holdfast status on each.',
    ),
  ];
}

/** Returns warnings about what the fencing configuration could not recover after a node loss. */
export function fencingWarnings(context: StatusView, isConfigured: boolean): StatusWarning[] {
  const { replica } = context;
  const { consensus, state, facts } = replica;
  const { voters, object } = consensus.members.members;
  if (!isConfigured) {
    if (!facts.value('unsafe-recovery')) return watchdogWarnings(context);
    return voters.length === 2 && object === undefined
      ? [
          statusWarning(
            'NO_FENCING',
            'No fencing is configured, and unsafe-recovery has no effect with two votes: nothing is recovered. Add a witness.',
          ),
        ]
      : [
          statusWarning(
            'UNSAFE_RECOVERY',
            'No fencing is configured and unsafe-recovery is set: after a loss a resource may run twice.',
          ),
        ];
  }
  if (voters.length !== 2 || object !== undefined || consensus.leader === undefined) return [];
  // Until a node has been fenced once, a tie of two voters assumes the longest fencing time for it (rule 14).
  const untimed = voters.filter(({ name }) => state.proofs.get(name)?.tookMs === undefined);
  return untimed.map(({ name }) =>
    statusWarning(
      'FENCING_UNTESTED',
      `Power control has not been used on ${name} yet: a takeover by ${name} may wait up to a minute for it. ` +
        `Test it while nothing runs there: holdfast node fence ${name}`,
      { nodes: [name] },
    ),
  );
}

/**
 * Returns warnings for a cluster without fence devices. Only an armed watchdog can then fence a node (rule 11), and in
 * a tie only together with a witness object (rule 19).
 */
function watchdogWarnings({ replica, maintenanceScope }: StatusView): StatusWarning[] {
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
        'No fencing is configured: exclusive resources are not recovered from a lost member.',
      ),
    ];
  if (unarmed.length === 0) return [];
  const names = unarmed.join(' and ');
  return [
    statusWarning(
      'NO_FENCING',
      `No fencing is configured, and no watchdog armed on ${names}: nothing exclusive is recovered from there.`,
      { nodes: unarmed },
    ),
  ];
}

/** Returns this node's failed attempts to fence its peer in a tie, in the form that a leader would report. */
export function tieFencings({ tie, options, replica, fenceSetup }: StatusView): FenceReport[] {
  const target = replica.consensus.members.members.voters.find(({ name }) => name !== options.name);
  if (!tie.problem || !target) return [];
  const { reason, atMs, failures } = tie.problem;
  return [
    {
      target: target.name,
      targetIncarnation: replica.state.members.get(target.name)?.incarnation ?? 0,
      action: fenceSetup.action,
      device: null,
      state: 'failed',
      requestedBy: options.name,
      reason: `it is lost, and without a proof that it is off nothing is taken over; tried ${failures} times`,
      error: reason,
      atMs,
    },
  ];
}

function sinceText({ tie }: StatusView): string {
  return tie.sinceMs === undefined ? '' : ` since ${new Date(tie.sinceMs).toISOString()}`;
}

/** Announces when the peer will be fenced, because the wait may last a minute in which nothing seems to happen. */
function turnText({ tie: { fencesAtMs }, options, wallMs }: StatusView, name: string): string {
  if (fencesAtMs === undefined || fencesAtMs <= wallMs) return '';
  const at = new Date(fencesAtMs).toISOString();
  return ` If ${name} is not heard before, ${options.name} has it fenced at ${at}.`;
}

function keepsText({ replica, maintenanceScope, options }: StatusView): string {
  const policy = replica.facts.option('no-quorum-policy');
  const keeps = policy === undefined || policy === 'ignore' || policy === 'freeze';
  return keeps || maintenanceScope.coversNode(options.name)
    ? 'services stay where they are, and nothing is taken over'
    : `services end here (no-quorum-policy=${policy}), and nothing is taken over`;
}

function proofAdvice({ tie, autonomy }: StatusView, name: string): string {
  const { problem } = tie;
  const tried = problem ? `Power control does not confirm that ${name} is off: ${problem.reason}. ` : '';
  const suspended = autonomy.isFencingSuspended ? `${name} is not fenced during maintenance. ` : '';
  return `${suspended}${tried}If you have seen that ${name} has no power: holdfast node confirm ${name} --powered-off --reason TEXT`;
}
