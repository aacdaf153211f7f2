import {
  type ColocationConstraint,
  checkEntity,
  type Entity,
  entitiesOf,
  findIneffectiveSettings,
  metaValues,
  type NameValue,
  noEffectWarning,
  OPERATION_META,
  type Primitive,
  parseBoolean,
  RESOURCE_META,
  ResolvedResources,
  type Resource,
  resourceParts,
  resourceValues,
  type Template,
  valueProblem,
} from '@holdfast/model';
import type { Outcome } from '../import-result.ts';
import type { SourceObject } from './cib-source-objects.ts';
import type { ReportChange } from './convert-resource.ts';
import type { ImportedCluster } from './imported-cluster.ts';
import { agentOf } from './replaced-agents.ts';

/** The parameters that spare a fence device from being asked for its targets with `list`. */
const TARGET_PARAMETERS = ['pcmk_host_list', 'pcmk_host_map', 'pcmk_host_check'];

/** The agents that cut a node off and leave it running, as in the agent traits of the package `fencing`. */
const FABRIC_AGENT = /^stonith:fence_(scsi|mpath|brocade|cisco_mds|ifmib|sanbox2|aws_vpc_net)$/;
const FABRIC_PAIR =
  'fabric fencing cannot break a tie, so two nodes do not fail over with it alone: add a witness or a power device ' +
  '(docs/fencing.md)';

const NO_INFLUENCE =
  'a dependent resource without influence does not count towards the utilization of the resource that it follows';

/**
 * Reports the objects that contain something that validation does not recognize, or that Holdfast decides otherwise
 * (docs/moving-from-pacemaker.md). Options and defaults are judged pair by pair instead.
 */
export function reportDifferences(cluster: ImportedCluster, report: ReportChange): void {
  for (const entity of entitiesOf(cluster.configuration)) {
    const { kind } = entity;
    if (kind === 'options' || kind === 'resource-defaults' || kind === 'operation-defaults') continue;
    checkEntity(entity, (level, id, problem) => {
      if (level === 'warning') report(id, `${problem.replace(`${id}: `, '')}: correct or remove it`);
    });
    reportEntity(entity, cluster, report);
  }
  for (const { id, problem } of findIneffectiveSettings(cluster.configuration))
    report(id, problem.replace(`${id}: `, ''));
  for (const device of cluster.fenceDevices)
    for (const reason of deviceDifferences(device, cluster)) report(device.id, reason);
  for (const { id } of fabricDevicesOfPair(cluster)) report(id, FABRIC_PAIR);
}

/** Returns the enabled fence devices of a pair if none of them can break a tie (rule 18). */
function fabricDevicesOfPair({ configuration, members, fenceDevices }: ImportedCluster): Primitive[] {
  const meta = metaValues(configuration);
  const enabled = fenceDevices.filter(({ id }) => meta(id, 'target-role')?.toLowerCase() !== 'stopped');
  const isFabric = (device: Primitive) => FABRIC_AGENT.test(agentOf(device, configuration));
  return members.length === 2 && enabled.every(isFabric) ? enabled : [];
}

function reportEntity(entity: Entity, cluster: ImportedCluster, report: ReportChange): void {
  if (entity.kind === 'resource' || entity.kind === 'template') {
    for (const part of resourceParts(entity.value))
      for (const reason of resourceDifferences(part, cluster)) report(part.id, reason);
  } else if (entity.kind === 'constraint' && entity.value.kind === 'colocation') {
    for (const reason of colocationDifferences(entity.value, cluster)) report(entity.value.id, reason);
  } else if (entity.kind === 'alert') {
    report(
      entity.value.attributes['id'] ?? '',
      'the program runs as root, unless another user can replace it, and only one node sends each event: set the ' +
        'meta attribute every-member=true if every node must send it (docs/monitoring.md)',
    );
  }
}

function resourceDifferences(resource: Resource | Template, cluster: ImportedCluster): string[] {
  const operations = 'operations' in resource ? resource.operations : [];
  const ofOperations = operations.flatMap(({ attributes, meta }): NameValue[] => [
    ...Object.entries(attributes).map(([name, value]) => ({ name, value })),
    ...meta.flatMap(({ pairs }) => pairs),
  ]);
  const ofResource = resource.meta.flatMap(({ pairs }) => pairs);
  const inherited = metaValues(cluster.configuration);
  const isOn = (name: string): boolean => parseBoolean(inherited(resource.id, name) ?? '') === true;
  const migratesPromoted = resource.kind === 'primitive' && isOn('allow-migrate') && isOn('promotable');
  const migratesContainers = resource.kind === 'bundle' && isOn('allow-migrate');
  return [
    ...[...ofResource, ...ofOperations].map((pair) => attributeDifference(pair, cluster)),
    migratesPromoted && 'a promoted instance is demoted before it moves, and is not live-migrated',
    migratesContainers && 'the containers are stopped and started, and are not live-migrated',
  ].filter((each) => typeof each === 'string');
}

function attributeDifference(
  { name = '', value = '' }: NameValue,
  cluster: ImportedCluster,
): string | undefined {
  if (name === 'on-fail' && value.toLowerCase() === 'block')
    return 'on-fail=block lasts until holdfast resource cleanup, even with a failure-timeout';
  if (name === 'requires' && value.toLowerCase() === 'fencing' && !cluster.facts.value('fencing-enabled'))
    return 'requires=fencing means requires=quorum while fencing is disabled';
  return name === 'critical' && lacksInfluence(value, cluster) ? NO_INFLUENCE : undefined;
}

function lacksInfluence(value: string | undefined, { facts }: ImportedCluster): boolean {
  return parseBoolean(value ?? '') === false && facts.value('placement-strategy') !== 'default';
}

function colocationDifferences(colocation: ColocationConstraint, cluster: ImportedCluster): string[] {
  const { tags, templates } = cluster.configuration;
  const named = [colocation.resource, colocation.withResource];
  const hasAttribute = (colocation.nodeAttribute ?? '#uname') !== '#uname';
  const isExpanded = hasAttribute && [...tags, ...templates].some(({ id }) => named.includes(id));
  return [
    isExpanded && 'Pacemaker ignores node-attribute for a tag or template: remove it to keep that behaviour',
    lacksInfluence(colocation.influence, cluster) && NO_INFLUENCE,
  ].filter((each) => typeof each === 'string');
}

function deviceDifferences(device: Primitive, { configuration, members }: ImportedCluster): string[] {
  const parameter = resourceValues(configuration, 'params');
  const possible = ResolvedResources.of(configuration).possibleParams(device.id);
  const isSet = (name: string): boolean => possible.some((values) => values.has(name));
  const isDelayed = members.length === 2 && (isSet('pcmk_delay_base') || isSet('pcmk_delay_max'));
  return [
    !TARGET_PARAMETERS.some(isSet) &&
      "it fences only the nodes that the agent's list action names: set pcmk_host_list or pcmk_host_map",
    ['port', 'plug'].some(isSet) &&
      /[\s,;]/.test(parameter(device.id, 'pcmk_host_list')?.trim() ?? ' ') &&
      'with a fixed port it fences at most one node: name only that node in pcmk_host_list',
    isDelayed &&
      'in a tie of two nodes, pcmk_delay_base only influences which one wins, and pcmk_delay_max has no effect ' +
        '(docs/two-machines.md)',
  ].filter((each) => typeof each === 'string');
}

/** Returns the import outcome of a pair in `rsc_defaults` or `op_defaults`. */
export function defaultOutcome({ section, element }: SourceObject, cluster: ImportedCluster): Outcome {
  const { name, value = '' } = element.attributes;
  if (name === undefined) return ['kept', 'unchanged'];
  const scope = section === 'rsc_defaults' ? 'resource' : 'operation';
  const type = (scope === 'resource' ? RESOURCE_META : OPERATION_META).get(name);
  if (type === undefined) return ['changed', `not a known ${scope} attribute: correct or remove it`];
  const problem = value === '' ? undefined : valueProblem(value, type);
  if (problem !== undefined) return ['changed', `the value ${problem}: correct it`];
  const difference =
    noEffectWarning(scope === 'resource' ? 'meta' : 'op-block', name, value) ??
    attributeDifference({ name, value }, cluster);
  return difference === undefined ? ['kept', 'unchanged'] : ['changed', difference];
}
