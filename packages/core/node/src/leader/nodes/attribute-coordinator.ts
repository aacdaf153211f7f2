import { attributeChanges, type OwnAttributes, type ReportRegistry } from '@holdfast/cluster-state';
import { pendingAttribute } from '@holdfast/model';
import { mattersForPlacement, type TransitionSchedule } from '@holdfast/planning';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'timers' | 'replica' | 'nowMs'>;

/** Attributes that stay out of the log: only the leader needs fail counts, and a burst of them would flood it. */
const LEADER_ONLY = /^(fail-count|last-failure)-/;

/** Pending values of a dampened attribute. They wait because other nodes may change theirs for the same reason. */
interface Waiting {
  dueMs: number;
  /** The pending value per node; null for a deletion. */
  readonly values: Map<string, string | null>;
}

/**
 * Manages transient node attributes on the leader: applies dampening, triggers a transition if placement is affected,
 * and replicates the values so that agents on every node can read them.
 */
export class AttributeCoordinator {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #schedule: TransitionSchedule;
  readonly #waiting = new Map<string, Waiting>();
  #proposing = false;
  #seen = '';

  constructor(context: Context, reports: ReportRegistry, schedule: TransitionSchedule) {
    this.#context = context;
    this.#reports = reports;
    this.#schedule = schedule;
  }

  /**
   * Handles a node's updated attributes. A dampened value takes effect once the attribute has been stable on all nodes
   * for its delay. Returns whether any other change affects placement.
   *
   * @param before the previous attributes of this incarnation; if undefined, all values take effect at once
   * @param dampening the delay per attribute name, in milliseconds
   */
  reported(
    node: string,
    before: OwnAttributes | undefined,
    dampening: Readonly<Record<string, number>> = {},
  ): boolean {
    const entry = this.#reports.get(node);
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
        // Drop any pending value, which would otherwise overwrite this one later.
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
    if (matters) this.#reports.planVersion++;
    return matters;
  }

  advance(): void {
    this.#release();
    this.#publish();
  }

  #hold(node: string, name: string, value: string | null, forMs: number): void {
    const waiting = this.#waiting.get(name) ?? { dueMs: 0, values: new Map() };
    this.#waiting.set(name, waiting);
    // The same value was repeated with another update, so keep the existing deadline.
    if (waiting.values.get(node) === value) return;
    waiting.values.set(node, value);
    waiting.dueMs = this.#context.nowMs + forMs;
  }

  #release(): void {
    const { timers, replica } = this.#context;
    for (const [name, { dueMs, values }] of this.#waiting) {
      if (!timers.hasPassed('attribute dampening', dueMs)) continue;
      this.#waiting.delete(name);
      for (const [node, value] of values) this.#settle(node, name, value);
      if (values.size === 0) continue;
      this.#reports.version++;
      if (!mattersForPlacement(replica.state.configuration.configuration, name)) continue;
      this.#reports.planVersion++;
      this.#schedule.invalidateAndRetry(`node attribute ${name} changed`, 'attribute');
    }
  }

  #settle(node: string, name: string, value: string | null): void {
    const entry = this.#reports.get(node);
    if (!entry) return;
    const { [name]: _, ...others } = entry.attributes;
    entry.attributes = value === null ? others : { ...others, [name]: value };
  }

  /** Proposes the changed attributes to the log. One proposal is in flight at a time; later changes go in the next. */
  #publish(): void {
    const { replica } = this.#context;
    const { state } = replica;
    const now = `${this.#reports.version}/${state.nodeVersion}`;
    if (this.#proposing || this.#seen === now) return;
    this.#seen = now;
    const commands = [];
    for (const { name: node, incarnation, status } of state.members.values()) {
      const entry = status === 'admitted' ? this.#reports.current(node, incarnation) : undefined;
      if (!entry) continue;
      const reported = Object.entries(entry.attributes).filter(([name]) => !LEADER_ONLY.test(name));
      // Dampening delays only the effect of a value. `attrd_updater` returns it at once, on every node.
      for (const [name, { values }] of this.#waiting)
        if (values.has(node)) reported.push([pendingAttribute(name), JSON.stringify(values.get(node))]);
      const changes = attributeChanges(state.attributes.of(node), Object.fromEntries(reported));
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
