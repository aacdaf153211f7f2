import { provesStopped, type ReportRegistry } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/planning';
import type { Uses } from '../../node-context.ts';
import { sendReprobe } from '../transitions/resource-cleanup.ts';

type Context = Uses<'outbox' | 'replica' | 'maintenanceScope'>;

/**
 * Probes again what the cluster manages again after a maintenance. An operator may have moved it by hand, and its
 * recovery would then start a second instance. An active instance is left to its monitor, because a probe that hangs
 * would hold up its stop.
 */
export class ResumedProbes {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #nodes = new Set<string>();
  /** The unmanaged instances, each with its node, or '' if it is stopped. */
  readonly #instances = new Map<string, string>();

  constructor(context: Context, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Takes note of what a transition has left alone. The cluster's own holds, as of a migration, do not count. */
  update({ instances, nodes }: PolicyAnswer): void {
    const { maintenanceScope } = this.#context;
    for (const { name, maintenance } of nodes) if (maintenance) this.#nodes.add(name);
    for (const { resource, node, managed } of instances)
      if (!managed && !this.#instances.has(resource) && maintenanceScope.coversInstance(resource, node ?? ''))
        this.#instances.set(resource, node ?? '');
  }

  /** Must precede each computation, so that none acts on the probes from before the maintenance. */
  orderDue(): void {
    const context = this.#context;
    const { maintenanceScope, replica } = context;
    if (this.#nodes.size + this.#instances.size === 0 || maintenanceScope.coversCluster) return;
    const nodes = [...this.#nodes].filter((node) => !maintenanceScope.coversNode(node));
    const resumed = [...this.#instances].filter(([id, node]) => !maintenanceScope.coversInstance(id, node));
    if (nodes.length + resumed.length === 0) return;
    for (const node of nodes) this.#nodes.delete(node);
    for (const [id] of resumed) this.#instances.delete(id);
    const definitionOf = (id: string) => replica.facts.definitionOf(ownershipSubject(id).resource)?.id;
    const definitions = new Set(resumed.map(([id]) => definitionOf(id)));
    for (const { name, status } of replica.state.members.values()) {
      if (status !== 'admitted') continue;
      for (const history of [...(this.#reports.get(name)?.histories.values() ?? [])]) {
        const isResumed = nodes.includes(name) || definitions.has(definitionOf(history.id));
        if (!isResumed || !provesStopped(history)) continue;
        this.#reports.forget(name, history.id);
        sendReprobe(context, name, history.id);
      }
    }
  }
}
