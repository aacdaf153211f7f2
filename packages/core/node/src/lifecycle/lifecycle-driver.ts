import type { LeaderRole } from '../leader/leader-role.ts';
import type { LocalNode } from '../local/local-node.ts';
import type { Uses } from '../node-context.ts';
import type { Lifecycle, LifecycleState } from './lifecycle-machine.ts';

type Context = Uses<'outbox' | 'lifecycle' | 'dirtyFlags' | 'nowMs'>;

/** Feeds this node's admission, authority and leadership into the lifecycle statechart, and logs state changes. */
export class LifecycleDriver {
  readonly #context: Context;
  readonly #lifecycle: Lifecycle;
  readonly #member: LocalNode;
  readonly #leaderRole: LeaderRole;
  /** The facts last sent to the statechart, as a bit mask. `#lastState` is the state that resulted. */
  #lastFacts = -1;
  #lastState: LifecycleState = 'joining';

  constructor(context: Context, parts: { member: LocalNode; leaderRole: LeaderRole }) {
    this.#context = context;
    this.#lifecycle = context.lifecycle;
    this.#member = parts.member;
    this.#leaderRole = parts.leaderRole;
  }

  advance(): void {
    const { nowMs, outbox, dirtyFlags } = this.#context;
    const before = this.#lastState;
    const { admitted } = this.#member;
    const authority = this.#member.startsRefused(nowMs) === null;
    dirtyFlags.knowsAuthority = authority;
    const leads = this.#leaderRole.leadership !== undefined;
    const facts = (admitted ? 1 : 0) + (authority ? 2 : 0) + (leads ? 4 : 0);
    // Fast path: in most steps nothing has changed.
    if (facts === this.#lastFacts && before === this.#lifecycle.state) return;
    this.#lifecycle.send(admitted ? 'admitted' : 'expelled');
    this.#lifecycle.send(authority ? 'authorized' : 'lapsed');
    this.#lifecycle.send(leads ? 'elected' : 'deposed');
    const { state } = this.#lifecycle;
    this.#lastFacts = facts;
    this.#lastState = state;
    if (state !== before)
      outbox.log('info', 'lifecycle', `${before} -> ${state}`, { from: before, to: state });
  }
}
