import {
  harmlessValue,
  INFINITY_SCORE,
  integerOr,
  isSecretName,
  metaValues,
  parseScore,
  resourceIdOf,
  withoutPort,
} from '@holdfast/model';
import { nodeFlags, nodeNumber, shownAttributes } from '@holdfast/pacemaker-tools';
import { type CopyReport, type ResourceReport, withBundlesSplit } from '@holdfast/protocol';
import { type ClusterView, knowsResources, linksUp } from './cluster-view.ts';
import type { Labels, MetricFamily, Sample } from './metric-family.ts';

const MAX_VALUE_CHARS = 200;

/**
 * Returns the Pacemaker and Corosync metrics of ha_cluster_exporter, with the same names and labels, so that existing
 * dashboards and alert rules keep working. As in the exporter, absent values are empty labels.
 */
export function haClusterExporterMetrics(view: ClusterView): MetricFamily[] {
  return [...pacemakerFamilies(view), ...corosyncFamilies(view)];
}

function pacemakerFamilies(view: ClusterView): MetricFamily[] {
  const { facts, status, changedAtMs } = view;
  const gauge = (name: string, help: string, samples: Iterable<Sample>): MetricFamily => {
    return { name: `ha_cluster_pacemaker_${name}`, type: 'gauge', help, samples };
  };
  return [
    gauge('nodes', 'Whether a node is in this status', nodes(view)),
    gauge('node_attributes', 'Node attributes; always 1', nodeAttributes(view)),
    gauge('resources', 'Whether a resource instance is in this status', resources(view)),
    gauge('fail_count', 'Fail count of a resource on a node', failCounts(view)),
    gauge(
      'migration_threshold',
      'Number of failures after which a resource moves off a node',
      thresholds(view),
    ),
    gauge('location_constraints', 'Scores of location constraints', locations(view)),
    gauge('stonith_enabled', 'Whether fencing is enabled', one(facts.value('fencing-enabled'))),
    gauge(
      'maintenance_mode_enabled',
      'Whether the whole cluster is in maintenance mode',
      one(facts.value('maintenance-mode')),
    ),
    {
      name: 'ha_cluster_pacemaker_config_last_change',
      type: 'counter',
      help: 'Time of the last configuration change, in seconds since the Unix epoch',
      samples: changedAtMs === undefined ? [] : one(Math.floor(changedAtMs / 1000)),
    },
    {
      name: 'ha_cluster_scrape_success',
      type: 'gauge',
      help: 'Whether this node has valid data for the collector',
      samples: [
        { labels: { collector: 'pacemaker' }, value: Number(knowsResources(view)) },
        { labels: { collector: 'corosync' }, value: Number(status.votes.total > 0) },
      ],
    },
  ];
}

function corosyncFamilies(view: ClusterView): MetricFamily[] {
  const { quorate, votes } = view.status;
  const gauge = (name: string, help: string, samples: Iterable<Sample>): MetricFamily => {
    return { name: `ha_cluster_corosync_${name}`, type: 'gauge', help, samples };
  };
  const faulty = [...linksUp(view).values()].filter((up) => !up).length;
  const counts = {
    expected_votes: votes.total,
    highest_expected: votes.total,
    total_votes: votes.present,
    quorum: votes.needed,
  };
  return [
    gauge('quorate', 'Whether this node is in a partition with quorum and a leader', one(quorate)),
    gauge(
      'quorum_votes',
      'Votes: configured, present, and needed',
      Object.entries(counts).map(([type, value]) => ({ labels: { type }, value })),
    ),
    gauge('member_votes', 'Votes that each node currently contributes', memberVotes(view)),
    gauge('rings', 'Whether a link of this node is up to all online nodes', rings(view)),
    gauge('ring_errors', 'Number of faulty links on this node', one(faulty)),
  ];
}

function one(value: number | boolean): Sample[] {
  return [{ labels: {}, value: Number(value) }];
}

function* nodes({ status }: ClusterView): Generator<Sample> {
  for (const node of status.nodes) {
    if (node.witness) continue;
    const flags = { ...nodeFlags(node), dc: node.name === status.leader };
    for (const [flag, value] of Object.entries(flags))
      yield { labels: { node: node.name, type: 'member', status: flag }, value: Number(value) };
  }
}

function* nodeAttributes({ cluster, status }: ClusterView): Generator<Sample> {
  for (const { name: node } of status.nodes)
    for (const [name, value] of shownAttributes(cluster, node))
      if (!isSecretName(name))
        yield {
          labels: { node, name, value: harmlessValue(name, value).slice(0, MAX_VALUE_CHARS) },
          value: 1,
        };
}

function* resources(view: ClusterView): Generator<Sample> {
  if (!knowsResources(view)) return;
  const { configuration } = view.cluster.configuration();
  const groups = new Set(configuration.resources.flatMap(groupsIn));
  for (const resource of withBundlesSplit(view.status.resources)) {
    // Without quorum the state of resources on other nodes is unknown.
    if (resource.role === 'Unknown') continue;
    const group = resource.parents.find((id) => groups.has(id)) ?? '';
    const clone = resource.parents.find((id) => !groups.has(id)) ?? '';
    for (const instance of instancesOf(view, resource))
      yield* instanceSamples(resource, instance, { group, clone });
  }
}

/** One instance of a resource. `instance` is absent if the resource is not running anywhere. */
interface PlacedInstance {
  readonly id: string;
  readonly instance?: CopyReport;
}

/** Lists a resource's instances: by instance id for a globally unique clone, otherwise one per node. */
function instancesOf({ facts }: ClusterView, { id, copies = [] }: ResourceReport): Iterable<PlacedInstance> {
  if (copies.length === 0) return [{ id }];
  const isUnique = facts.primitives.get(id)?.unique === true;
  const found = new Map<string, PlacedInstance>();
  for (const instance of copies) {
    const placed = { id: isUnique ? instance.id : id, instance };
    found.set(`${placed.id} ${instance.node}`, placed);
  }
  return found.values();
}

function* instanceSamples(
  { managed, blocked, failed, agent }: ResourceReport,
  { id, instance }: PlacedInstance,
  containers: Labels,
): Generator<Sample> {
  const labels = {
    node: instance?.node ?? '',
    resource: id,
    role: (instance?.role ?? 'Stopped').toLowerCase(),
    managed: String(instance ? !instance.unmanaged : managed),
  };
  const flags = {
    active: instance !== undefined && instance.role !== 'Stopped',
    orphaned: instance?.removed ?? false,
    blocked: instance ? (instance.blocked ?? false) : blocked,
    failed: instance?.failed ?? failed,
    failure_ignored: false,
  };
  for (const [status, value] of Object.entries(flags))
    yield { labels: { ...labels, status, agent, ...containers }, value: Number(value) };
}

type Resources = ReturnType<ClusterView['cluster']['configuration']>['configuration']['resources'];

function groupsIn(resource: Resources[number]): string[] {
  if (resource.kind === 'group') return [resource.id];
  return resource.kind === 'clone' ? groupsIn(resource.child) : [];
}

interface NodeFailCount {
  readonly labels: { readonly node: string; readonly resource: string };
  count: number;
}

/** Returns the fail count of each resource on every node where it runs or has failed. */
function failuresByNode({ status }: ClusterView): Iterable<NodeFailCount> {
  const found = new Map<string, NodeFailCount>();
  const add = (node: string, resource: string, count: number) => {
    const key = `${node} ${resource}`;
    const known = found.get(key);
    if (known) known.count += count;
    else found.set(key, { labels: { node, resource }, count });
  };
  for (const { id, copies = [] } of withBundlesSplit(status.resources))
    for (const { node } of copies) add(node, id, 0);
  for (const { node, resource, failCount } of status.failures) add(node, resourceIdOf(resource), failCount);
  return found.values();
}

function* failCounts(view: ClusterView): Generator<Sample> {
  for (const { labels, count } of failuresByNode(view))
    yield { labels: { ...labels }, value: count >= INFINITY_SCORE ? Number.POSITIVE_INFINITY : count };
}

function* thresholds(view: ClusterView): Generator<Sample> {
  const meta = metaValues(view.cluster.configuration().configuration);
  for (const { labels } of failuresByNode(view)) {
    const threshold = integerOr(meta(labels.resource, 'migration-threshold'), INFINITY_SCORE);
    yield { labels: { ...labels }, value: threshold };
  }
}

function* locations({ cluster }: ClusterView): Generator<Sample> {
  for (const constraint of cluster.configuration().configuration.constraints) {
    if (constraint.kind !== 'location' || constraint.score === undefined) continue;
    const { id, node = '', resource, pattern = '', role = '' } = constraint;
    const score = parseScore(constraint.score) ?? 0;
    const isInfinite = Math.abs(score) >= INFINITY_SCORE;
    const labels = { constraint: id, node, resource: resource ?? pattern, role: role.toLowerCase() };
    yield { labels, value: isInfinite ? score * Number.POSITIVE_INFINITY : score };
  }
}

function* memberVotes({ cluster, status }: ClusterView): Generator<Sample> {
  for (const { name, voter, state } of status.nodes) {
    if (!voter) continue;
    const labels = { node_id: nodeNumber(cluster, name), node: name, local: String(name === cluster.self) };
    yield { labels, value: Number(state === 'online' || state === 'pending') };
  }
}

function* rings(view: ClusterView): Generator<Sample> {
  const { cluster, addresses } = view;
  const node_id = nodeNumber(cluster, cluster.self);
  for (const [link, up] of linksUp(view)) {
    const address = withoutPort(addresses[link] ?? '');
    yield { labels: { ring_id: '', node_id, number: String(link), address }, value: Number(up) };
  }
}
