import { isVotePresent, type Log, type ReadOnlyNode } from '@holdfast/cluster-state';
import { isMajority } from '@holdfast/consensus';

/**
 * Logs the loss of the leader and the loss and return of quorum, as this node sees them. No leader can record these
 * events. The class only logs: it has no deadline, and nothing depends on its state.
 */
export class QuorumRecorder {
  readonly #context: ReadOnlyNode;
  readonly #log: Log;
  #hasQuorum = false;
  /** When this incarnation lost quorum; undefined before its first quorum and while it has one. */
  #lostAtMs: number | undefined;
  /** The other node that this node last followed. It is remembered during the election of its successor. */
  #followed: { readonly leader: string; readonly term: number } | undefined;

  constructor(context: ReadOnlyNode, log: Log) {
    this.#context = context;
    this.#log = log;
  }

  advance(): void {
    const { lifecycle, replica } = this.#context;
    if (lifecycle.isShuttingDown || lifecycle.state === 'stopped' || replica.state.stopAll) {
      this.#followed = undefined;
      return;
    }
    this.#checkLeader();
    if (this.#hasQuorum) this.#checkLoss();
    else this.#checkReturn();
  }

  #checkLeader(): void {
    const { replica, membership, options } = this.#context;
    const { leader, term } = replica.consensus;
    const followed = this.#followed;
    if (followed !== undefined) {
      const state = membership.stateOf(followed.leader);
      // The successor may be elected before the failure detector has given up on the old leader.
      const isReplaced =
        (state === 'suspected' || state === 'silent') && leader !== undefined && leader !== followed.leader;
      if (isReplaced || (state === 'lost' && !this.#mayBeReachable(followed.leader))) {
        this.#log('warn', 'leader-lost', `the leader ${followed.leader} was lost`, followed);
        this.#followed = undefined;
      }
    }
    if (leader === options.name) this.#followed = undefined;
    else if (leader !== undefined && isVotePresent(this.#context, leader)) this.#followed = { leader, term };
  }

  #checkLoss(): void {
    const { replica, options, nowMs } = this.#context;
    const { leader, term, members } = replica.consensus;
    const { voters } = members.members;
    // A leader implies a majority, even if this node reaches only the leader.
    if (leader !== undefined && this.#mayBeReachable(leader)) return;
    if (isMajority(voters, (name) => this.#mayBeReachable(name))) return;
    this.#hasQuorum = false;
    this.#lostAtMs = nowMs;
    const node = options.name;
    const names = voters.map(({ name }) => name).sort();
    const missing = names.filter((name) => !isVotePresent(this.#context, name));
    const message = `${node} lost quorum: no contact with ${missing.join(', ')}`;
    this.#log('error', 'quorum-lost', message, { node, term, missing });
  }

  #checkReturn(): void {
    const { replica, options, nowMs } = this.#context;
    const { leader, term, members } = replica.consensus;
    if (leader === undefined) return;
    if (!isMajority(members.members.voters, (name) => isVotePresent(this.#context, name))) return;
    const node = options.name;
    const loss = this.#lostAtMs === undefined ? {} : { lostForMs: Math.round(nowMs - this.#lostAtMs) };
    this.#hasQuorum = true;
    this.#lostAtMs = undefined;
    this.#log('info', 'quorum-reached', `${node} has quorum`, { node, term, ...loss });
  }

  /**
   * Also true for a node that is only suspected, or that responds again but is still on probation. A node that seems
   * isolated suspects its peers for much longer than the detection timeout, but has no quorum meanwhile.
   */
  #mayBeReachable(name: string): boolean {
    const { membership, timing, nowMs } = this.#context;
    const state = membership.stateOf(name);
    if (isVotePresent(this.#context, name)) return true;
    const limitMs = state === 'suspected' ? timing.detectionMs : timing.leaseMs;
    return state !== 'left' && nowMs - membership.contactMs(name) < limitMs;
  }
}
