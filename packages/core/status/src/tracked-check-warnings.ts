import type { ReportRegistry } from '@holdfast/cluster-state';
import { admissionOf, privateAttribute, type Rule } from '@holdfast/model';
import {
  FAILING_CHECKS_PREFIX,
  type LostService,
  type StatusReport,
  type StatusWarning,
  statusWarning,
} from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Warns about the failing checks that trackers have published. They fail no resource, but they cost redundancy. */
export function trackedCheckWarnings(
  { replica }: StatusView,
  registry: Pick<ReportRegistry, 'current'>,
): StatusWarning[] {
  return [...replica.state.members.values()].flatMap(({ name, status, incarnation }) =>
    failingChecks(name, (status === 'admitted' && registry.current(name, incarnation)?.attributes) || {}),
  );
}

/** Returns the warnings for the transient attributes of one node. */
export function failingChecks(node: string, attributes: Readonly<Record<string, string>>): StatusWarning[] {
  const prefix = privateAttribute(FAILING_CHECKS_PREFIX);
  return Object.entries(attributes).flatMap(([name, checks]) => {
    if (!name.startsWith(prefix)) return [];
    const tracker = name.slice(prefix.length);
    const fact = `A check that ${tracker} tracks is failing on ${node}: ${checks}.`;
    const advice = 'Until it passes, other nodes are preferred for the resources that depend on it.';
    return statusWarning('TRACKED_CHECK_FAILING', fact, { nodes: [node], key: `${node} ${tracker}`, advice });
  });
}

/**
 * Returns, per node, the resources for which it is the last node that passes their tracked checks. A failover would
 * take place, but its clients might not be served.
 */
export function trackedCheckLosses(
  { replica }: StatusView,
  warnings: readonly StatusWarning[],
  { nodes, resources }: Pick<StatusReport, 'nodes' | 'resources'>,
): { readonly losses: ReadonlyMap<string, readonly LostService[]> } {
  const { configuration } = replica.state.configuration;
  const losses = new Map<string, LostService[]>();
  const failing = warnings.filter(({ code }) => code === 'TRACKED_CHECK_FAILING');
  const hosts = nodes.filter(({ state, witness, standby }) => state === 'online' && !witness && !standby);
  for (const [tracker, own] of Map.groupBy(failing, ({ key = '' }) => key.replace(/^\S+ /, ''))) {
    const placed = configuration.constraints.flatMap((each) =>
      each.kind === 'location' && each.rules.some((rule) => reads(rule, tracker))
        ? [each.resource, ...each.sets.flatMap(({ members }) => members)]
        : [],
    );
    const reason = `a check that ${tracker} tracks is failing on the other nodes`;
    for (const { id, parents, nodes: active } of resources) {
      const isPlaced = [id, ...parents].some((each) => placed.includes(each));
      const top = isPlaced ? replica.facts.resolved.get(parents[0] ?? id) : undefined;
      const usable = hosts.filter(({ name }) => top && admissionOf(configuration, top, name) !== 'banned');
      const [last, ...others] = usable.filter(({ name }) => own.every((each) => !each.nodes.includes(name)));
      if (last === undefined || others.length > 0 || usable.length < 2 || !active.includes(last.name))
        continue;
      losses.set(last.name, [
        ...(losses.get(last.name) ?? []),
        { resource: id, lacksReadyNode: true, failsCheck: true, reason },
      ]);
    }
  }
  return { losses };
}

function reads({ scoreAttribute, expressions }: Rule, attribute: string): boolean {
  return (
    scoreAttribute === attribute ||
    expressions.some((each) =>
      each.kind === 'rule'
        ? reads(each, attribute)
        : each.kind === 'attribute' && each.attribute === attribute,
    )
  );
}
