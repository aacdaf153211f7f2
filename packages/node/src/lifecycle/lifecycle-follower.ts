import type { LeaderSeat } from '../leader/leader-seat.ts';
import type { LocalMember } from '../member/local-member.ts';
import type { NodeContext } from '../node-context.ts';
import type { Lifecycle, LifecycleState } from './lifecycle-machine.ts';

/** Feeds this node's admission, authority and leadership into the lifecycle statechart, and logs state changes. */
export class LifecycleFollower {
  readonly #context: NodeContext;
  readonly #lifecycle: Lifecycle;
  readonly #member: LocalMember;
  readonly #seat: LeaderSeat;
  /** The facts last sent to the statechart, as a bit mask. `#toldState` is the state that resulted. */
  #told = -1;
  #toldState: LifecycleState = 'joining';

  constructor(context: NodeContext, parts: { member: LocalMember; seat: LeaderSeat }) {
    this.#context = context;
    this.#lifecycle = context.lifecycle;
    this.#member = parts.member;
    this.#seat = parts.seat;
  }

  advance(): void {
    const { nowMs, outbox, attention } = this.#context;
    const before = this.#toldState;
    const { admitted } = this.#member;
    const authority = this.#member.startsRefused(nowMs) === null;
    attention.knowsAuthority = authority;
    const leads = this.#seat.leadership !== undefined;
    const told = (admitted ? 1 : 0) + (authority ? 2 : 0) + (leads ? 4 : 0);
    // Fast path: in most steps nothing has changed.
    if (told === this.#told && before === this.#lifecycle.state) return;
    this.#lifecycle.send(admitted ? 'admitted' : 'expelled');
    this.#lifecycle.send(authority ? 'authorized' : 'lapsed');
    this.#lifecycle.send(leads ? 'elected' : 'deposed');
    const { state } = this.#lifecycle;
    this.#told = told;
    this.#toldState = state;
    if (state !== before)
      outbox.log('info', 'lifecycle', `${before} -> ${state}`, { from: before, to: state });
  }
}
