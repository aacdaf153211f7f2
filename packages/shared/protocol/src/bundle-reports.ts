import { type Bundle, bundleOfPart, type Resource, resourceIdOf } from '@holdfast/model';
import type { ResourceReport } from './status-report.ts';

/**
 * Replaces the reports of each bundle's containers and addresses with one report of the bundle, in which the containers
 * are the instances, as in a clone. A bundle that contains a primitive is left as it is.
 */
export function withBundlesJoined(
  reports: readonly ResourceReport[],
  resources: readonly Resource[],
): ResourceReport[] {
  const bundles = resources.filter((each): each is Bundle => each.kind === 'bundle' && !each.child);
  const parts = new Map(bundles.map(({ id }): [string, ResourceReport[]] => [id, []]));
  const others: ResourceReport[] = [];
  for (const report of reports) {
    const [parent] = report.parents;
    const own = parent !== undefined && bundleOfPart(report.id) === parent ? parts.get(parent) : undefined;
    (own ?? others).push(report);
  }
  return [...others, ...bundles.map((each) => bundleReport(each, parts.get(each.id) ?? []))];
}

/** Returns the reports with each bundle replaced by its containers and addresses, which run the operations. */
export function withBundlesSplit(reports: readonly ResourceReport[]): ResourceReport[] {
  return reports.flatMap((each) => each.parts ?? [each]);
}

/** Returns the configured containers of a bundle, one for each replica. Any other resource has none. */
export function replicasOf({ agent, parts = [] }: ResourceReport): ResourceReport[] {
  return parts.filter((each) => each.agent === agent && !each.copies?.some(({ removed }) => removed));
}

/** Returns the id of the report that covers an instance: `web` for `web:1` in a clone and `web-podman-1` in a bundle. */
export function reportedId(reports: readonly ResourceReport[], instance: string): string {
  const bundle = bundleOfPart(instance);
  const isPart =
    bundle !== undefined &&
    reports.some(({ id, parts }) => id === bundle && parts?.some((each) => each.id === instance));
  return isPart ? bundle : resourceIdOf(instance);
}

function bundleReport({ id, container }: Bundle, parts: readonly ResourceReport[]): ResourceReport {
  const agent = `ocf:heartbeat:${container.runtime}`;
  const containers = parts.filter((each) => each.agent === agent);
  const active = containers.filter(({ nodes }) => nodes.length > 0);
  const disabled = parts.length > 0 && parts.every((each) => each.disabled);
  // An address alone serves nobody. It counts only if it has a problem, or if a stop still has to remove it.
  const addresses = parts.filter(
    (each) => each.agent !== agent && (each.failed || each.blocked || (disabled && active.length === 0)),
  );
  const instances = [...containers, ...addresses].flatMap((each) => each.copies ?? []);
  const steady = active.find(({ role }) => role !== 'Starting' && role !== 'Stopping');
  const shown = steady ?? active[0] ?? addresses.find(({ nodes }) => nodes.length > 0) ?? containers[0];
  // While some replicas run, the reason why another has no node is not the bundle's reason.
  const explained =
    parts.find(({ blocked, reason }) => blocked && reason !== null) ??
    (active.length > 0 ? active : containers).find(({ reason }) => reason !== null);
  const unconfirmed = parts.flatMap(({ mayRunOn = [] }) => mayRunOn);
  const lacking = containers.filter((each) => each.lacking).length;
  const awaitsTicket = active.length === 0 ? containers[0]?.awaitsTicket : undefined;
  return {
    id,
    parents: [],
    agent,
    role: shown?.role ?? 'Stopped',
    nodes: instances.map(({ node }) => node),
    managed: parts.every(({ managed }) => managed),
    disabled,
    failed: parts.some(({ failed }) => failed),
    blocked: parts.some(({ blocked }) => blocked),
    maintenance: parts.some(({ maintenance }) => maintenance),
    copies: instances,
    ...(unconfirmed.length > 0 ? { mayRunOn: [...new Set(unconfirmed)] } : {}),
    reason: explained?.reason ?? null,
    ...(explained?.reasonParts ? { reasonParts: explained.reasonParts } : {}),
    ...(awaitsTicket === undefined ? {} : { awaitsTicket }),
    ...(lacking > 0 ? { lacking } : {}),
    parts,
  };
}
