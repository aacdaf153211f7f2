import type { ReportRegistry } from '@holdfast/cluster-state';
import type { PolicyAnswer } from '@holdfast/planning';
import type { Uses } from '../../node-context.ts';
import { historyIdsOf, orderReprobe } from '../transitions/resource-cleanup.ts';

type Context = Uses<'outbox' | 'replica' | 'maintenanceScope'>;

/**
 * Probes again what the cluster manages again after a maintenance. An operator may have moved it by hand, and its
 * recovery would then start a second instance.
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
    for (const node of nodes) {
      this.#nodes.delete(node);
      orderReprobe(context, this.#reports, { resource: null, node });
    }
    const resumed = [...this.#instances].filter(([id, node]) => !maintenanceScope.coversInstance(id, node));
    for (const [id] of resumed) this.#instances.delete(id);
    const others = [...replica.state.members.keys()].filter((node) => !nodes.includes(node));
    if (others.length === 0) return;
    const definitions = new Set(resumed.flatMap(([id]) => replica.facts.definitionOf(id)?.id ?? []));
    for (const resource of [...definitions].flatMap((id) => historyIdsOf(context, this.#reports, id)))
      for (const node of others) orderReprobe(context, this.#reports, { resource, node });
  }
}
