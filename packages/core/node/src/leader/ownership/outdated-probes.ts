import {
  blocksUnprobed,
  type NodeRecord,
  type ReportRegistry,
  UNPROBED_LEVEL,
} from '@holdfast/cluster-state';
import { OCF, OP_STATUS, ownershipSubject, type ResourceHistory } from '@holdfast/model';
import type { PolicyAnswer, TransitionSchedule } from '@holdfast/planning';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica'>;

/**
 * Records in the log which resources an operator may have started by hand since the nodes probed them: those that are
 * refreshed, and those that are unmanaged while a node is lost. A lost node then blocks them (rule 28).
 *
 * The record ends when a monitor finds the resource running on another node. An instance on the lost node would then
 * be running beside that one already, so a recovery makes nothing worse.
 */
export class OutdatedProbes {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #schedule: TransitionSchedule;
  /** The unmanaged resources in the newest transition, and the configuration from which it was computed. */
  #planned: { readonly unmanaged: ReadonlySet<string>; readonly configIndex: number } | undefined;
  /** The losses of nodes in maintenance for which the idle resources have been recorded. */
  readonly #noted = new Set<string>();
  #reviewed = '';
  #isEnding = false;

  constructor(context: Context, reports: ReportRegistry, schedule: TransitionSchedule) {
    this.#context = context;
    this.#reports = reports;
    this.#schedule = schedule;
  }

  /** Takes note of an operator's refresh of these history ids. Null stands for all. */
  refreshed(ids: readonly (string | null)[]): void {
    const all = () => [...this.#context.replica.facts.definitions()].map(({ id }) => id);
    this.#mark(ids.flatMap((id) => (id === null ? all() : this.#definitionOf(id))));
  }

  /** Takes note of the unmanaged resources in a transition that was computed from this configuration. */
  update({ instances, nodes }: PolicyAnswer, configIndex: number): void {
    const lost = this.#lostNodes();
    this.#planned = undefined;
    if (lost.length === 0) return;
    const { unprobed } = this.#context.replica.state;
    const idsOf = (some: typeof instances) =>
      new Set(some.map(({ resource }) => this.#definitionOf(resource)));
    const unmanaged = idsOf(
      instances.filter(({ managed, blocked, removed }) => !managed && !blocked && !removed),
    );
    this.#planned = { unmanaged, configIndex };
    this.#reviewed = '';
    // In the maintenance of the lost node itself, anything may have been started there. What still ran elsewhere at the
    // loss is not recorded when it fails later.
    const losses = lost
      .filter((each) => nodes.some(({ name, maintenance }) => maintenance && each.name === name))
      .map(({ name, incarnation, sinceMs }) => `${name} ${incarnation} ${sinceMs}`);
    const isNewLoss = losses.some((each) => !this.#noted.has(each));
    for (const each of losses) this.#noted.add(each);
    const idle = isNewLoss ? [...idsOf(instances)].filter((id) => !this.#isFoundRunning(id)) : [];
    this.#mark(
      [...unmanaged, ...idle].filter((id) => !lost.every((each) => unprobed.isUnprobedBy(each, id))),
    );
  }

  advance(): void {
    const { replica } = this.#context;
    const { unprobed, configIndex } = replica.state;
    const planned = this.#planned;
    if (planned?.configIndex !== configIndex || this.#isEnding) return;
    const basis = `${this.#reports.planVersion} ${unprobed.newestIndex}`;
    if (basis === this.#reviewed) return;
    this.#reviewed = basis;
    const resources = [...new Set(this.#lostNodes().flatMap((each) => unprobed.of(each)))].filter(
      (id) => !planned.unmanaged.has(id) && this.#isFoundRunning(id),
    );
    if (resources.length === 0) return;
    this.#isEnding = true;
    this.#propose({ kind: 'unprobedEnd', resources }, () => {
      this.#isEnding = false;
    });
  }

  #mark(resources: readonly string[]): void {
    if (resources.length > 0 && this.#context.replica.state.featureLevel >= UNPROBED_LEVEL)
      this.#propose({ kind: 'unprobed', resources: [...new Set(resources)] });
  }

  #propose(command: ReplicatedCommand, done?: () => void): void {
    this.#context.replica.propose([command], () => {
      done?.();
      this.#schedule.invalidateAndRetry('the resources that need a probe have changed');
    });
  }

  #lostNodes(): NodeRecord[] {
    const { state, facts } = this.#context.replica;
    return [...state.members.values()].filter((each) => blocksUnprobed(each, facts));
  }

  #definitionOf(instance: string): string {
    const { resource } = ownershipSubject(instance);
    return this.#context.replica.facts.definitionOf(resource)?.id ?? resource;
  }

  /** Returns whether an owner of the resource monitors it with success, in the promoted role if it has one. */
  #isFoundRunning(id: string): boolean {
    const { state, facts } = this.#context.replica;
    const definition = facts.definitionOf(id);
    const rcCode = facts.promotedRole(id) ? OCF.promoted : OCF.ok;
    return (definition ? state.ownershipRecords.of(definition) : []).some(({ instance, node, incarnation }) =>
      isMonitored(this.#reports.current(node, incarnation)?.histories.get(instance), rcCode),
    );
  }
}

/** Returns whether a recurring monitor is in effect with this result, and nothing has failed since it began. */
function isMonitored(history: ResourceHistory | undefined, rcCode: number): boolean {
  const operations = history?.copy === undefined ? [] : history.operations;
  const failedId = operations.find(({ id }) => id.endsWith('_last_failure_0'))?.callId ?? -1;
  return operations.some(
    (each) =>
      each.intervalMs > 0 &&
      each.opStatus === OP_STATUS.done &&
      each.rcCode === rcCode &&
      each.callId > failedId,
  );
}
