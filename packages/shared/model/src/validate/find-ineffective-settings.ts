import { type Entity, entitiesOf, entityKey } from '../change/entity.ts';
import type { AttributeBlock, NameValue } from '../configuration/attributes.ts';
import { OPTIONS_WITHOUT_DATE_RULES } from '../configuration/cluster-options.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { ConfigurationFacts } from '../configuration/configuration-facts.ts';
import { primitivesOf, resourceParts } from '../configuration/primitives-of.ts';
import type { OperationDefinition, Resource, Template } from '../configuration/resource.ts';
import { parseTime } from '../rules/parse-time.ts';
import { parseDurationMs } from '../values/duration.ts';
import type { Finding } from './finding.ts';
import { noEffectWarning, SETTINGS, type SettingKind } from './settings.ts';

/** Warns about each setting without effect, at the object where it is written. */
export function findIneffectiveSettings(configuration: Configuration): Finding[] {
  const facts = new ConfigurationFacts(configuration);
  return entitiesOf(configuration).flatMap((entity) =>
    ofEntity(entity, facts).flatMap(([id, warnings]) =>
      [...new Set(warnings)].map(
        (warning): Finding => ({
          level: 'warning',
          entity: entityKey(entity),
          id,
          problem: `${id}: ${warning}`,
        }),
      ),
    ),
  );
}

/** Returns the warning for a cluster option in a property set with a rule; undefined if the rule is evaluated. */
export function ignoredRuleWarning(name: string): string | undefined {
  return OPTIONS_WITHOUT_DATE_RULES.has(name)
    ? `${name} has no effect in a property set with a date rule: move it to a set without a rule`
    : undefined;
}

function ofEntity(entity: Entity, facts: ConfigurationFacts): [id: string, warnings: string[]][] {
  switch (entity.kind) {
    case 'options': {
      const pairs = pairsOf([entity.value], facts);
      const ruled = entity.value.rules.length > 0 ? pairs : [];
      const ofRules = ruled.flatMap(({ name = '' }) => ignoredRuleWarning(name) ?? []);
      return [[entity.value.id ?? 'property', [...warningsOf('option', pairs), ...ofRules]]];
    }
    case 'resource-defaults':
      return [[entity.value.id ?? 'rsc_defaults', warningsOf('meta', pairsOf([entity.value], facts))]];
    case 'operation-defaults':
      return [[entity.value.id ?? 'op_defaults', warningsOf('op-block', pairsOf([entity.value], facts))]];
    case 'resource':
    case 'template':
      return resourceParts(entity.value).map((part) => [part.id, ofResource(part, facts)]);
    default:
      return [];
  }
}

function ofResource(resource: Resource | Template, facts: ConfigurationFacts): string[] {
  const primitives = resource.kind === 'template' ? [resource] : primitivesOf(resource);
  const isDevice = primitives.some(
    (each) => (each.class ?? facts.primitives.get(each.id)?.primitive.class) === 'stonith',
  );
  // Fence devices, clones that run on every node, and resources that prefer availability do not wait for fencing.
  const isImplied = ({ name, value }: NameValue) =>
    name === 'requires' &&
    (isDevice ||
      primitives.every(({ id }) => facts.prefersAvailability(id)) ||
      (value === 'quorum' && primitives.every(({ id }) => facts.runsEverywhere(id))));
  const meta = pairsOf(resource.meta, facts).filter((pair) => !isImplied(pair));
  const ofOperations = ('operations' in resource ? resource.operations : []).flatMap((operation) => [
    ...Object.entries(operation.attributes).flatMap(
      ([name, value]) => noEffectWarning('op', name, value) ?? [],
    ),
    ...warningsOf('op-block', pairsOf(operation.meta, facts)),
    ...originWarnings(operation),
  ]);
  const parameters = isDevice ? pairsOf(resource.params, facts) : [];
  const unknown = parameters.filter(
    ({ name = '' }) => name.startsWith('pcmk_') && !SETTINGS.device.has(name),
  );
  return [
    ...warningsOf('meta', meta),
    ...ofOperations,
    ...warningsOf('device', parameters),
    ...unknown.map(({ name }) => `${name} has no effect: correct or remove it (docs/fencing.md)`),
  ];
}

function originWarnings({
  attributes: { 'interval-origin': origin, interval = '0' },
}: OperationDefinition): string[] {
  if (origin === undefined) return [];
  if (parseTime(origin) === undefined)
    return [`interval-origin=${origin} has no effect: write a time such as "2026-01-01 02:00"`];
  return parseDurationMs(interval)
    ? []
    : ['interval-origin has no effect without an interval: use start-delay'];
}

function pairsOf(blocks: readonly AttributeBlock[], { resolved }: ConfigurationFacts): NameValue[] {
  const { references } = resolved.context;
  return blocks
    .flatMap((block) => references.block(block)?.pairs ?? [])
    .flatMap((pair) => references.pair(pair) ?? []);
}

function warningsOf(kind: SettingKind | 'op-block', pairs: readonly NameValue[]): string[] {
  return pairs.flatMap(({ name = '', value }) => noEffectWarning(kind, name, value) ?? []);
}
