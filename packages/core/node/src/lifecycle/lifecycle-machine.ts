import { createMachine, initialTransition, transition } from 'xstate';

/**
 * State of one incarnation of a node.
 *
 * - `booting`: the incarnation is not on disk yet.
 * - `joining`: no leader has admitted it.
 * - `pending`: admitted, without authority (rule 6).
 * - `member`, `leader`: it has authority.
 * - `lostQuorum`: its authority has lapsed.
 * - `leaving`: it is shutting down, and gives up its vote (rule 13).
 * - `stoppingAll`: it is shutting down with the whole cluster, and keeps its vote.
 * - `fenced`: it was fenced (rule 18) or excluded from the cluster, but is still running.
 * - `stopped`: it has exited.
 */
export type LifecycleState = keyof typeof LIFECYCLE_CHART.states;

type LifecycleEvent =
  | 'booted'
  | 'admitted'
  | 'expelled'
  | 'authorized'
  | 'lapsed'
  | 'elected'
  | 'deposed'
  | 'leave'
  | 'stopAll'
  | 'fenced'
  | 'ended';

const endings = { fenced: 'fenced', ended: 'stopped' } as const;
const admitted = { expelled: 'joining', leave: 'leaving', stopAll: 'stoppingAll', ...endings } as const;

/** The statechart of one incarnation of a node. */
export const LIFECYCLE_CHART = {
  initial: 'booting',
  states: {
    booting: { on: { booted: 'joining', ended: 'stopped' } },
    joining: { on: { admitted: 'pending', leave: 'leaving', ...endings } },
    pending: { on: { authorized: 'member', ...admitted } },
    member: { on: { elected: 'leader', lapsed: 'lostQuorum', ...admitted } },
    leader: { on: { deposed: 'member', lapsed: 'lostQuorum', ...admitted } },
    lostQuorum: { on: { authorized: 'member', ...admitted } },
    leaving: { on: endings },
    stoppingAll: { on: endings },
    fenced: { on: { ended: 'stopped' } },
    stopped: { type: 'final' },
  },
} as const;

const machine = createMachine(LIFECYCLE_CHART);

/** The statechart of this node's lifecycle. No other component keeps a flag for shutdown or for being fenced. */
export class Lifecycle {
  #snapshot = initialTransition(machine)[0];

  get state(): LifecycleState {
    return this.#snapshot.value as LifecycleState;
  }

  get isShuttingDown(): boolean {
    return this.state === 'leaving' || this.state === 'stoppingAll';
  }

  /** Sends an event and returns whether the state changed. The current state ignores events that do not apply. */
  send(type: LifecycleEvent): boolean {
    const before = this.state;
    this.#snapshot = transition(machine, this.#snapshot, { type })[0];
    return this.state !== before;
  }
}
