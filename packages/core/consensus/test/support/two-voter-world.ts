import type { Consensus, Entry } from '../../src/index.ts';
import { type FaultPlan, FaultyWorld, type Machine } from './faulty-world.ts';
import { ObjectStore } from './object-store.ts';

/** The state that a member has in one incarnation. */
interface IncarnationState {
  incarnation: number;
  /** The latest committed incarnation of each member, as applied on this member. */
  readonly joined: Map<string, number>;
}

interface FenceOrder {
  readonly by: string;
  readonly byIncarnation: number;
  readonly target: string;
  /** The target's incarnation as known to the member that ordered the fencing. */
  readonly targetIncarnation: number;
  readonly atMs: number;
  readonly confirms: boolean;
}

/** A condition of rule 9 or 19 to omit, in order to verify that the checkers detect the violation. */
export type LeftOut = 'nothing' | 'authority' | 'incarnation' | 'older-objects' | 'honest-store';

/**
 * Two voters that fence each other through power switches and then continue as sole voter (rule 9). Fence commands and
 * confirmations may be lost or delayed. An incarnation has authority only after it is admitted through the log (rule
 * 6). If witness objects are enabled, some voter lists have one and some do not (rule 19).
 */
export class TwoVoterWorld extends FaultyWorld {
  soleStarts = 0;
  #objects = 0;
  readonly #leftOut: LeftOut;
  readonly #states = new Map<string, IncarnationState>();
  #orders: FenceOrder[] = [];
  readonly #store: ObjectStore | undefined;

  constructor(seed: number, plan: FaultPlan, leftOut: LeftOut, hasObjects = false) {
    super(seed, plan);
    this.#leftOut = leftOut;
    if (hasObjects) this.#store = new ObjectStore(this.draw, leftOut !== 'honest-store');
  }

  protected override boot(machine: Machine): void {
    super.boot(machine);
    // `#states` exists here, because members are booted only after construction is complete.
    const state = this.#states.get(machine.name) ?? { incarnation: 0, joined: new Map<string, number>() };
    this.#states.set(machine.name, state);
    state.incarnation++;
    state.joined.clear();
  }

  protected override applied(machine: Machine, { kind, payload }: Entry): void {
    if (kind !== 'command' || typeof payload !== 'object') return;
    const { name, incarnation } = payload as { name: string; incarnation: number };
    this.#stateOf(machine.name).joined.set(name, incarnation);
  }

  #stateOf(name: string): IncarnationState {
    const state = this.#states.get(name);
    if (state === undefined) throw new Error(`no member ${name}`);
    return state;
  }

  #hasAuthority(name: string): boolean {
    const state = this.#stateOf(name);
    return this.#leftOut === 'authority' || state.joined.get(name) === state.incarnation;
  }

  protected override injectFaults(): void {
    super.injectFaults();
    for (const machine of this.machines.values()) {
      const { core, name } = machine;
      if (core === undefined || core.leader !== undefined || !this.chance(0.7) || !this.#hasAuthority(name))
        continue;
      const target = name === 'a' ? 'b' : 'a';
      this.#orders.push({
        by: name,
        byIncarnation: this.#stateOf(name).incarnation,
        target,
        targetIncarnation: this.#stateOf(name).joined.get(target) ?? 0,
        atMs: this.nowMs + this.draw() * 1500,
        confirms: false,
      });
    }
    this.#claimObjects();
    const due = this.#orders.filter(({ atMs }) => atMs <= this.nowMs);
    this.#orders = this.#orders.filter(({ atMs }) => atMs > this.nowMs);
    for (const order of due) if (this.draw() < 0.9) this.#executeOrder(order);
  }

  /** Makes each leaderless member claim the witness objects, and become sole voter once it has them all. */
  #claimObjects(): void {
    const store = this.#store;
    if (store === undefined) return;
    store.deliver(this.nowMs);
    for (const machine of this.machines.values()) {
      const { core, name } = machine;
      const needs = core?.soleVoterNeeds;
      if (core === undefined || core.leader !== undefined || needs === undefined) continue;
      for (const each of needs.objects) store.create(each.name, name, this.nowMs);
      if (needs.mustFence || needs.objects.length === 0) continue;
      const { incarnation } = this.#stateOf(name);
      const result = core.commitSoleVoter(
        { incarnation, claims: this.#claims(core, name) },
        this.clock(machine),
      );
      if (result.ok) this.soleStarts++;
      this.processOutputs(machine, core);
    }
  }

  #claims(core: Consensus, name: string): string[] {
    const objects = core.soleVoterNeeds?.objects ?? [];
    const own = objects.filter((each) => this.#store?.isKnownBy(name, each.name));
    if (this.#leftOut !== 'older-objects' || own.at(-1) !== objects.at(-1))
      return own.map((each) => each.name);
    return objects.map((each) => each.name);
  }

  #executeOrder(order: FenceOrder): void {
    const target = this.machines.get(order.target);
    const by = this.machines.get(order.by);
    if (target === undefined || by === undefined) return;
    if (!order.confirms) {
      this.crash(target);
      this.#orders.push({ ...order, confirms: true, atMs: this.nowMs + this.draw() * 2000 });
    } else if (by.core !== undefined && this.#stateOf(order.by).incarnation === order.byIncarnation) {
      this.#becomeSoleVoter(by, by.core, order);
    }
  }

  #becomeSoleVoter(machine: Machine, core: Consensus, order: FenceOrder): void {
    const { incarnation, joined } = this.#stateOf(machine.name);
    if (core.leader !== undefined || !this.#hasAuthority(machine.name)) return;
    const known = joined.get(order.target) ?? 0;
    if (this.#leftOut !== 'incarnation' && order.targetIncarnation < known) return;
    const result = core.commitSoleVoter(
      {
        incarnation,
        authority: { incarnation, membersIndex: core.committedMembers.index, peerIncarnation: known },
        proof: {
          target: order.target,
          targetIncarnation: Math.max(known, order.targetIncarnation),
          method: 'reset',
          device: 'switch',
          confirmedAt: '',
        },
        claims: this.#claims(core, machine.name),
      },
      this.clock(machine),
    );
    if (result.ok) this.soleStarts++;
    this.processOutputs(machine, core);
  }

  protected override work(): void {
    const machine = this.pick([...this.machines.values()]);
    const { core } = machine;
    if (core?.role !== 'leader' || !core.hasCommittedOwnTerm) return;
    const nowMs = this.clock(machine);
    const what = this.draw();
    if (what < 0.5) core.propose([{ payload: this.proposals++, bytes: 10 }], nowMs);
    else if (what < 0.6 && this.#store) this.#changeObject(core, nowMs);
    else this.#admit(machine, core);
    this.processOutputs(machine, core);
  }

  #changeObject(core: Consensus, nowMs: number): void {
    const object = this.draw() < 0.2 ? null : { store: 'store', name: `object ${this.#objects++}` };
    core.proposeMembershipChange({ type: 'object', object }, nowMs);
  }

  /** Makes the leader admit the reachable incarnations and then promote them to voters again. */
  #admit(machine: Machine, core: Consensus): void {
    const { joined } = this.#stateOf(machine.name);
    for (const { name, core: other } of this.machines.values()) {
      const cut = this.cuts.has(`${machine.name}>${name}`) || this.cuts.has(`${name}>${machine.name}`);
      if (other === undefined || cut) continue;
      const { incarnation } = this.#stateOf(name);
      if (joined.get(name) !== incarnation) {
        core.propose([{ payload: { name, incarnation }, bytes: 30 }], this.clock(machine));
      } else if (name !== machine.name) {
        core.proposeMembershipChange({ type: 'promote', member: name }, this.clock(machine));
      }
    }
  }
}
