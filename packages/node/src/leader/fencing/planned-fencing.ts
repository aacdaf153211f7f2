import type { GraphAction } from '@holdfast/model';
import type { PolicyAnswer } from '../../io.ts';
import type { NodeContext } from '../../node-context.ts';
import type { MemberBoard } from '../members/member-board.ts';
import { isPresent } from '../members/voter-list.ts';
import type { PlanSchedule } from '../transitions/plan-schedule.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';

/**
 * Most times in one life that a leader which is to be fenced hands over first. After that it orders its own fencing. An
 * heir that is to be fenced as well hands back at once, so the count outlives each term.
 */
const HAND_OVERS = 3;
/**
 * Attribute of a member that says when it was let in again. The engine asks for no second unfencing where it is set.
 */
const UNFENCED = '#node-unfenced';

/**
 * Carries out the fencing that plans ask for, without waiting for the rest of a plan. When news have overtaken a plan
 * that still has slow operations under way, the next plan can only begin after those; but a member that it would fence
 * first is fenced at once. Nothing under way can make that wrong: a member stays lost, and a failed stop failed.
 */
export class PlannedFencing {
  readonly #context: NodeContext;
  readonly #fencing: FenceCoordinator;
  readonly #board: MemberBoard;
  readonly #schedule: PlanSchedule;
  /** Status and life of each member when the engine was asked for the answer that is being computed. */
  #seen: ReadonlyMap<string, string> = new Map();
  #reasons: Readonly<Record<string, string>> = {};

  constructor(
    context: NodeContext,
    parts: { fencing: FenceCoordinator; board: MemberBoard; schedule: PlanSchedule },
  ) {
    this.#context = context;
    this.#fencing = parts.fencing;
    this.#board = parts.board;
    this.#schedule = parts.schedule;
  }

  /** Carries out the action of a plan. `complete` is called once, unless this leader ends before. */
  carryOut(action: GraphAction, complete: (success: boolean) => void): void {
    const target = action.onNode ?? '';
    const { replica, deafPeers, outbox, nowMs } = this.#context;
    // The log cannot record a proof for a name that is not a member, so every transition would fence it again.
    if (!replica.state.members.has(target)) {
      outbox.log('error', 'fencing-refused', `${target} is not a member and is not fenced`, { target });
      complete(false);
      return;
    }
    if (replica.state.members.get(target)?.status === 'fenced') {
      complete(true);
      return;
    }
    const wanted = wantedOf(action);
    if (this.#board.admitting.has(target)) {
      complete(false);
      this.#schedule.changed(`${target} is coming back`);
      return;
    }
    if (wanted !== 'on' && target === replica.consensus.self && this.#handsOver()) {
      complete(false);
      this.#schedule.changed('the leader is to be fenced, and hands over first');
      return;
    }
    const causes = [
      this.#reasons[target] ?? 'the member is lost or failed to stop',
      deafPeers.problem(target, nowMs) ?? [],
    ].flat();
    const reason = wanted === 'on' ? 'it has to be let in again' : causes.join('; ');
    this.#fencing.order(target, wanted, replica.consensus.self, reason, (ok, why) => {
      if (ok && wanted === 'on') this.#noteUnfenced(target, action);
      complete(ok);
      if (!ok) this.#schedule.changed(`fencing ${target}: ${why}`);
    });
  }

  /** Takes over what a plan says beside its actions: who may not run fence devices, and why nodes are to be fenced. */
  learn({ fenceBans = {}, fenceReasons = {} }: PolicyAnswer): void {
    this.#fencing.hosts.bans = fenceBans;
    this.#reasons = fenceReasons;
  }

  /**
   * Hands leadership over before this leader is fenced, and tells whether it did. The knowledge of its fencing would
   * end with it, so that its successor would fence it again.
   */
  #handsOver(): boolean {
    const { replica, fenceNotes, nowMs } = this.#context;
    const { consensus } = replica;
    if (fenceNotes.handOvers >= HAND_OVERS) return false;
    // A witness would hand back at once. It remembers what its fence agents did, and tells the next leader.
    const heir = consensus.members.members.voters.find(
      ({ name, witness }) => !witness && name !== consensus.self && isPresent(this.#context, name),
    );
    if (!heir) return false;
    fenceNotes.handOvers++;
    return consensus.transferLeadership(heir.name, nowMs).ok;
  }

  /** Sets the attributes by which the engine sees that a member needs no second unfencing. */
  #noteUnfenced(target: string, { attributes }: GraphAction): void {
    const { outbox, replica, wallMs } = this.#context;
    const values: Readonly<Record<string, string | undefined>> = {
      '#digests-all': attributes.CRM_meta_digests_all,
      '#digests-secure': attributes.CRM_meta_digests_secure,
      [UNFENCED]: String(Math.floor(wallMs / 1000)),
    };
    const base = { kind: 'records', order: 'attribute', resource: null, operation: null } as const;
    for (const [name, value] of Object.entries(values)) {
      if (value !== undefined) outbox.send(target, { ...base, term: replica.consensus.term, name, value });
    }
  }

  /** Notes the present lives: the engine is being asked for what need not wait for the plans under way. */
  looking(): void {
    this.#seen = this.#lives();
  }

  /** Fences those whom the next plan would fence before anything else. Returns whether there were any. */
  answered(answer: PolicyAnswer): boolean {
    let any = false;
    const lives = this.#lives();
    for (const { action, inputs } of answer.graph.synapses) {
      const target = action.onNode ?? '';
      if (!putsOut(action) || inputs.length > 0 || this.#fencing.isOrdered(target)) continue;
      // News about this very member have come meanwhile: they are looked at first.
      if (this.#seen.get(target) !== lives.get(target)) this.#schedule.lookLater();
      else {
        any = true;
        this.carryOut(action, (ok) => ok && this.#schedule.changed(`${target} is fenced`));
      }
    }
    return any;
  }

  #lives(): Map<string, string> {
    const { members } = this.#context.replica.state;
    return new Map([...members.values()].map((each) => [each.name, `${each.status}#${each.incarnation}`]));
  }
}

function wantedOf({ attributes }: GraphAction): 'off' | 'on' | 'reboot' {
  const text = attributes.CRM_meta_stonith_action ?? 'reboot';
  return text === 'off' || text === 'poweroff' ? 'off' : text === 'on' ? 'on' : 'reboot';
}

/** True if a machine of its own is to be put out of action: neither unfencing, nor a guest that ends with its host. */
function putsOut(action: GraphAction): boolean {
  return action.operation === 'stonith' && action.kind === 'cluster' && wantedOf(action) !== 'on';
}
