import type { TieProblem, TieState, WitnessResponse } from '@holdfast/cluster-state';
import type { FenceOutcome } from '@holdfast/fencing';
import { assert, NEVER } from '@holdfast/ports';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/**
 * The states of a tie between two voters, and every transition between them. An event that a state does not list is an
 * error. `TieBreak` observes the events.
 *
 * Only `awaitingTurn` leads to an order, and only `fencing` retries one. Once the tie has ended, or this node may not
 * decide it any more, the order is in `windingDown`. It is then retried only if the peer is lost again.
 */
export const TIE_CHART = {
  initial: 'idle',
  states: {
    /** This node breaks no tie: there is none, or it may not decide it. */
    idle: { on: { requested: 'idle', claimBegun: 'claiming', peerLost: 'tied', decided: 'won' } },
    /** It waits for its turn to create the witness objects, and then for the object store (rule 19). */
    claiming: {
      on: {
        storeResponded: 'claiming',
        wonBesideStall: 'takingOver',
        // It owns the objects, but one of the voter lists has none.
        peerLost: 'tied',
        decided: 'won',
        calledOff: 'idle',
      },
    },
    /** It owns the witness objects beside a stalled peer, and ignores Raft until the leader's lease has ended. */
    takingOver: { on: { objectsLost: 'claiming', decided: 'won' } },
    /** It must fence its peer (rule 9). Its turn depends on a first probe, and on an earlier order having expired. */
    tied: { on: { requested: 'tied', turnChosen: 'awaitingTurn', decided: 'won', calledOff: 'idle' } },
    /** It waits for its turn, or for evidence that the peer is down (rule 14). */
    awaitingTurn: {
      on: {
        turnChosen: 'awaitingTurn',
        turnVoid: 'tied',
        requested: 'tied',
        ordered: 'fencing',
        decided: 'won',
        calledOff: 'idle',
      },
    },
    /** Its order is in flight, and goes on to the next agent after a failure. */
    fencing: { on: { orderEnded: 'answered', tieEnded: 'windingDown', decided: 'won' } },
    /**
     * The tie has ended, but a running agent cannot be recalled from its device. If it fails, the order ends. If it
     * succeeds, its level is completed, because only a whole level proves anything and gets its power back.
     */
    windingDown: {
      on: { orderEnded: 'answered', lostAgain: 'fencing', orderCancelled: 'idle', decided: 'won' },
    },
    /** The order has an outcome, which the next round judges. A success may still not let this node continue. */
    answered: { on: { failed: 'checking', provedNothing: 'tied', decided: 'won', calledOff: 'idle' } },
    /** The order has failed. It is repeated once a device responds, and the peer has had time to return. */
    checking: { on: { checked: 'tied', requested: 'tied', decided: 'won', calledOff: 'idle' } },
    /** It is the only voter, and waits for its authority as the leader. */
    won: { on: { recorded: 'won', claimBegun: 'claiming', resumed: 'idle' } },
  },
} as const;

type TieStateName = keyof typeof TIE_CHART.states;

export type TieConfirmation = Extract<ReplicatedCommand, { kind: 'proof' }>;

/** When this node may begin its claim, and why not sooner. */
interface ClaimTurn {
  readonly atMs: number;
  readonly reason: string;
}

interface Victory {
  readonly by: 'fencing' | 'operator' | 'witness object';
  /** The confirmation of the fencing, which this node commits first as the leader. */
  readonly proof?: TieConfirmation | undefined;
  /** Since when this node has listened for a peer that it has never seen. */
  readonly listensSinceMs?: number | undefined;
}

/** The states in which this node is about to fence its peer, is fencing it, or has tried. */
type Fencing = { readonly peer: string; readonly problem: TieProblem | undefined } & (
  | { readonly state: 'tied'; readonly notBeforeMs: number }
  | { readonly state: 'awaitingTurn'; readonly turnAtMs: number }
  | { readonly state: 'fencing' | 'windingDown' | 'checking' }
  | { readonly state: 'answered'; readonly outcome: FenceOutcome }
);

/** `notBeforeMs` is the time until which a device may still carry out a cancelled order. */
export type Tie =
  | { readonly state: 'idle'; readonly notBeforeMs: number }
  | {
      readonly state: 'claiming' | 'takingOver';
      readonly notBeforeMs: number;
      readonly turn: ClaimTurn;
      readonly response?: WitnessResponse;
    }
  | Fencing
  | ({ readonly state: 'won' } & Victory);

export type TieEvent =
  | { readonly kind: 'claimBegun'; readonly turn: ClaimTurn }
  | { readonly kind: 'storeResponded'; readonly response: WitnessResponse }
  | { readonly kind: 'peerLost'; readonly peer: string }
  | { readonly kind: 'turnChosen'; readonly turnAtMs: number }
  | { readonly kind: 'orderEnded'; readonly outcome: FenceOutcome; readonly wallMs: number }
  | { readonly kind: 'orderCancelled'; readonly nowMs: number }
  | { readonly kind: 'decided'; readonly victory: Victory }
  | { readonly kind: 'wonBesideStall' | 'objectsLost' | 'turnVoid' | 'requested' | 'ordered' | 'tieEnded' }
  | {
      readonly kind:
        | 'failed'
        | 'provedNothing'
        | 'checked'
        | 'lostAgain'
        | 'calledOff'
        | 'recorded'
        | 'resumed';
    };

/** How long a fence device may still carry out an abandoned order, in milliseconds. */
const LATE_EXECUTION_MS = 20_000;

export const NO_TIE: Tie = { state: 'idle', notBeforeMs: 0 };

/** Returns the tie after an event. */
export function nextTie(tie: Tie, event: TieEvent): Tie {
  const targets: Partial<Record<TieEvent['kind'], TieStateName>> = TIE_CHART.states[tie.state].on;
  const next = apply(tie, event);
  assert(next.state === targets[event.kind], 'a tie must follow its chart', {
    state: tie.state,
    event: event.kind,
  });
  return next;
}

function apply(tie: Tie, event: TieEvent): Tie {
  const notBeforeMs = 'notBeforeMs' in tie ? tie.notBeforeMs : 0;
  const { peer, problem } = isFencing(tie) ? tie : { peer: '', problem: undefined };
  const claim = isClaiming(tie) ? tie : { notBeforeMs, turn: { atMs: NEVER, reason: '' } };
  switch (event.kind) {
    case 'claimBegun':
      return { state: 'claiming', notBeforeMs, turn: event.turn };
    case 'storeResponded':
      return { ...claim, state: 'claiming', response: event.response };
    case 'wonBesideStall':
      return { ...claim, state: 'takingOver' };
    case 'objectsLost':
      return { ...claim, state: 'claiming' };
    case 'peerLost':
      return { state: 'tied', peer: event.peer, problem, notBeforeMs };
    case 'turnVoid':
    case 'provedNothing':
    case 'checked':
      return { state: 'tied', peer, problem, notBeforeMs };
    case 'requested':
      // An operator does not wait for a turn, a check or an earlier order.
      return isFencing(tie) ? { state: 'tied', peer, problem, notBeforeMs: 0 } : NO_TIE;
    case 'turnChosen':
      return { state: 'awaitingTurn', peer, problem, turnAtMs: event.turnAtMs };
    case 'ordered':
    case 'lostAgain':
      return { state: 'fencing', peer, problem };
    case 'tieEnded':
      return { state: 'windingDown', peer, problem };
    case 'orderEnded': {
      const { outcome, wallMs: atMs } = event;
      const failure = { reason: outcome.reason, atMs, failures: (problem?.failures ?? 0) + 1 };
      return { state: 'answered', peer, problem: outcome.ok ? problem : failure, outcome };
    }
    case 'failed':
      return { state: 'checking', peer, problem };
    case 'decided':
      return { state: 'won', ...event.victory };
    case 'recorded':
      return tie.state === 'won' ? { ...tie, proof: undefined } : tie;
    case 'calledOff':
    case 'resumed':
      return isClaiming(tie) ? { state: 'idle', notBeforeMs } : NO_TIE;
    case 'orderCancelled':
      // The order may have reached the device nevertheless. The peer then needs time to come back.
      return { state: 'idle', notBeforeMs: event.nowMs + LATE_EXECUTION_MS };
  }
}

export function isFencing(tie: Tie): tie is Fencing {
  return 'peer' in tie;
}

export function isClaiming(tie: Tie): tie is Extract<Tie, { turn: ClaimTurn }> {
  return 'turn' in tie;
}

/** Returns true if an order has been given, and its outcome has not been judged. */
export function hasOrder({ state }: Tie): boolean {
  return state === 'fencing' || state === 'windingDown' || state === 'answered';
}

/** Returns true if the fence devices are needed for an order, or for the check after a failed one. */
export function usesDevices(tie: Tie): boolean {
  return tie.state === 'answered' ? !tie.outcome.ok : hasOrder(tie) || tie.state === 'checking';
}

/** What a node without authority knows beyond the state of the tie. */
interface Outage extends Pick<TieState, 'sinceMs' | 'mayGoOn'> {
  /** The last error of a query of the peer's power. */
  readonly queryProblem: TieProblem | undefined;
  readonly nowMs: number;
  readonly wallMs: number;
}

/** Returns what the status and the leader may read of a tie. */
export function viewOf(tie: Tie, outage?: Outage): TieState {
  const turnAtMs = tie.state === 'awaitingTurn' ? tie.turnAtMs : undefined;
  const hasTurn = outage !== undefined && turnAtMs !== undefined && turnAtMs < NEVER;
  return {
    sinceMs: outage?.sinceMs,
    mayGoOn: outage?.mayGoOn ?? false,
    problem: outage && ((isFencing(tie) ? tie.problem : undefined) ?? outage.queryProblem),
    claim: isClaiming(tie) ? tie.response : undefined,
    listensSinceMs: tie.state === 'won' ? tie.listensSinceMs : undefined,
    fencesAtMs: hasTurn ? outage.wallMs + turnAtMs - outage.nowMs : undefined,
    holdsBack: turnAtMs === NEVER,
  };
}
