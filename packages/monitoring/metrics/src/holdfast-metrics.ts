import { assess, isService } from '@holdfast/health';
import { type Incident, isHarmful, warningsOf } from '@holdfast/protocol';
import { type ClusterView, isLinkUp, knowsResources } from './cluster-view.ts';
import type { Labels, MetricFamily, Sample } from './metric-family.ts';
import { ticketMetrics } from './ticket-metrics.ts';

/** Returns the `holdfast_*` cluster metrics, which ha_cluster_exporter has no equivalent for. */
export function holdfastMetrics(view: ClusterView): MetricFamily[] {
  const { status } = view;
  const { forecast, ageMs, fencing, warnings, advice = [], cluster } = status;
  return [
    gauge('cluster_info', 'Name and UUID of the cluster; always 1', [
      { labels: { name: cluster.name, uuid: cluster.uuid }, value: 1 },
    ]),
    gauge(
      'status_age_seconds',
      'Time since this node last received the cluster status from the leader; 0 on the leader',
      ageMs === null ? [] : [{ labels: {}, value: ageMs / 1000 }],
    ),
    gauge(
      'tolerable_member_losses',
      'Whether all resources would survive the failure of any one node: 1 or 0',
      forecast === undefined ? [] : [{ labels: {}, value: Number(!forecast.some(isHarmful)) }],
    ),
    gauge(
      'member_loss_stops_services',
      'Number of resources that could not be recovered if the node were lost; all of them if quorum would be lost',
      (forecast ?? []).map(({ member, quorum, stops }) => ({
        labels: { member },
        value: quorum ? stops.length : status.resources.filter(isService).length,
      })),
    ),
    gauge('resource_up', 'Whether a resource that should be running is running normally', resourcesUp(view)),
    gauge(
      'resource_not_ready',
      'Nodes that could take over a resource, but are not known to be ready for it',
      counted(
        (status.readiness ?? []).flatMap(({ resource, nodes, state }) =>
          nodes.map((node) => ({ resource, node, state })),
        ),
      ),
    ),
    gauge('fencing_configured', 'Whether lost nodes can be fenced', [
      { labels: {}, value: Number(fencing.configured) },
    ]),
    gauge('warnings', 'Number of warnings in the status, excluding advice', [
      { labels: {}, value: warnings.length - advice.length },
    ]),
    gauge('link_up', 'Whether this node can reach a peer on a link', links(view)),
    gauge(
      'warning',
      'Number of warnings in the status with this code',
      counted(warningsOf(status).map(({ code, level }) => ({ code, level }))),
    ),
    gauge(
      'resource_maintenance',
      'Resources that are in maintenance mode; always 1',
      resourcesInMaintenance(view),
    ),
    gauge('node_info', 'Name of this node; always 1', [{ labels: { node: view.cluster.self }, value: 1 }]),
    ...incidentMetrics(status.incidents ?? []),
    ...ticketMetrics(status),
  ];
}

function gauge(name: string, help: string, samples: Iterable<Sample>): MetricFamily {
  return { name: `holdfast_${name}`, type: 'gauge', help, samples };
}

/** Incident ids are not labels, because each incident would create new time series. */
function incidentMetrics(incidents: readonly Incident[]): MetricFamily[] {
  return [
    gauge(
      'incidents_open',
      'Number of open incidents with this code',
      counted(incidents.map(({ code, severity }) => ({ code, severity }))),
    ),
    gauge(
      'incident_nodes',
      'Number of open incidents with this code that have affected the node',
      counted(incidents.flatMap(({ code, nodes }) => nodes.map((node) => ({ code, node })))),
    ),
    gauge(
      'incident_resources',
      'Number of open incidents with this code that have affected the resource',
      counted(incidents.flatMap(({ code, resources }) => resources.map((resource) => ({ code, resource })))),
    ),
  ];
}

/** Returns one sample for each distinct set of labels, with the number of its occurrences. */
function* counted(occurrences: readonly Labels[]): Generator<Sample> {
  for (const same of Map.groupBy(occurrences, (labels) => JSON.stringify(labels)).values())
    yield { labels: same[0] ?? {}, value: same.length };
}

function* resourcesInMaintenance({ status }: ClusterView): Generator<Sample> {
  for (const { id, maintenance } of status.resources)
    if (maintenance) yield { labels: { resource: id }, value: 1 };
}

function* resourcesUp(view: ClusterView): Generator<Sample> {
  if (!knowsResources(view)) return;
  for (const { report, service } of assess(view.status).wanted)
    if (service !== 'unknown') yield { labels: { resource: report.id }, value: Number(service === 'up') };
}

function* links(view: ClusterView): Generator<Sample> {
  for (const each of view.links)
    yield { labels: { peer: each.peer, link: String(each.link) }, value: Number(isLinkUp(view, each)) };
}
