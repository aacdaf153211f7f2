import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import { attributeChanges, type OwnAttributes } from '../../replicated/told-attributes.ts';
import { mattersForPlacement } from '../transitions/placement-attributes.ts';
import type { PlanSchedule } from '../transitions/plan-schedule.ts';
import type { MemberBoard } from './member-board.ts';

/** Feature level from which on the log holds the attributes that members have until their next boot. */
const LEVEL = 2;
/** Counts of failures are the leader's business; a storm of them is none of the log's. */
const OWN_BUSINESS = /^(fail-count|last-failure)-/;

/** A name whose new values wait, since others may change theirs for the same reason (dampening). */
interface Waiting {
  dueMs: number;
  /** By member; null: it is gone. */
  readonly values: Map<string, string | null>;
}

/**
 * The leader's work on what members say of themselves until their next boot: when it counts, whether a plan is needed
 * for it, and that the log knows, so that every member can tell it to agents.
 */
export class AttributeDesk {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #schedule: PlanSchedule;
  readonly #waiting = new Map<string, Waiting>();
  #proposing = false;
  #seen = '';

  constructor(context: NodeContext, board: MemberBoard, schedule: PlanSchedule) {
    this.#context = context;
    this.#board = board;
    this.#schedule = schedule;
  }

  /**
   * A member has told its attributes anew. Values to be dampened wait until the name has kept still for that long on
   * all members. Returns whether anything else changed that placement depends on.
   *
   * @param before what the same life had told; undefined: nothing yet, then all of it counts at once
   * @param dampening names with their time in milliseconds
   */
  told(
    node: string,
    before: OwnAttributes | undefined,
    dampening: Readonly<Record<string, number>> = {},
  ): boolean {
    const entry = this.#board.get(node);
    if (!entry) return false;
    const effective = before ?? {};
    const changes = attributeChanges(effective, entry.attributes) ?? {};
    const { configuration } = this.#context.replica.state.configuration;
    const attributes: Record<string, string> = { ...entry.attributes };
    let matters = false;
    for (const [name, { values }] of this.#waiting) if (!(name in changes) || !before) values.delete(node);
    for (const [name, value] of Object.entries(changes)) {
      const forMs = before === undefined ? 0 : (dampening[name] ?? 0);
      if (forMs === 0) {
        // Else it would go back to a value that waited.
        this.#waiting.get(name)?.values.delete(node);
        matters ||= mattersForPlacement(configuration, name);
        continue;
      }
      this.#hold(node, name, value, forMs);
      const old = effective[name];
      if (old === undefined) delete attributes[name];
      else attributes[name] = old;
    }
    entry.attributes = attributes;
    if (matters) this.#board.planVersion++;
    return matters;
  }

  advance(): void {
    this.#release();
    this.#publish();
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { dueMs } of this.#waiting.values()) soonestMs = Math.min(soonestMs, dueMs);
    return soonestMs;
  }

  #hold(node: string, name: string, value: string | null, forMs: number): void {
    const waiting = this.#waiting.get(name) ?? { dueMs: 0, values: new Map() };
    this.#waiting.set(name, waiting);
    // Told once more with something else: it waits already.
    if (waiting.values.get(node) === value) return;
    waiting.values.set(node, value);
    waiting.dueMs = this.#context.nowMs + forMs;
  }

  #release(): void {
    const { nowMs, replica } = this.#context;
    for (const [name, { dueMs, values }] of this.#waiting) {
      if (dueMs > nowMs) continue;
      this.#waiting.delete(name);
      for (const [node, value] of values) this.#settle(node, name, value);
      if (values.size === 0) continue;
      this.#board.version++;
      if (!mattersForPlacement(replica.state.configuration.configuration, name)) continue;
      this.#board.planVersion++;
      this.#schedule.renewed(`node attribute ${name} changed`);
    }
  }

  #settle(node: string, name: string, value: string | null): void {
    const entry = this.#board.get(node);
    if (!entry) return;
    const { [name]: _, ...others } = entry.attributes;
    entry.attributes = value === null ? others : { ...others, [name]: value };
  }

  /** Has the log learn what is new. One entry at a time: what changes meanwhile comes with the next. */
  #publish(): void {
    const { replica } = this.#context;
    const { state } = replica;
    const now = `${this.#board.version}/${state.memberVersion}/${state.featureLevel}`;
    if (state.featureLevel < LEVEL || this.#proposing || this.#seen === now) return;
    this.#seen = now;
    const commands = [];
    for (const { name: node, incarnation, status } of state.members.values()) {
      const entry = status === 'admitted' ? this.#board.current(node, incarnation) : undefined;
      if (!entry) continue;
      const told = Object.entries(entry.attributes).filter(([name]) => !OWN_BUSINESS.test(name));
      const changes = attributeChanges(state.attributes.of(node), Object.fromEntries(told));
      if (changes) commands.push({ kind: 'attributes', node, incarnation, changes } as const);
    }
    if (commands.length === 0) return;
    this.#proposing = true;
    replica.propose(commands, () => {
      this.#proposing = false;
      this.#seen = '';
    });
  }
}
