import type { XmlElement } from '@holdfast/formats';
import { type PcsArguments, type PcsView, SHOW_COMMANDS } from '../pcs-arguments.ts';
import { CONSTRAINT_KINDS } from './constraint-view.ts';
import {
  booleanFields,
  integerFields,
  type JsonObject,
  ruleJson,
  setFields,
  setJson,
  textFields,
} from './json-elements.ts';
import { inside, RUNTIMES, selectedResources } from './resource-view.ts';
import { isExpired } from './rule-view.ts';
import { childrenOf, sectionOf, type ViewOptions } from './view-formatting.ts';

type ConstraintKind = (typeof CONSTRAINT_KINDS)[number];

const ATTRIBUTE_SETS = ['meta_attributes', 'instance_attributes'];

/** Returns the formatter for `--output-format=json` in the schema of pcs, or undefined if a command has none. */
export function jsonViewOf(words: PcsArguments['words'], options: ViewOptions): PcsView | undefined {
  const convert = converterOf(words, options);
  return convert && ((configuration) => [JSON.stringify(convert(configuration))]);
}

function converterOf(
  [level, command = '', ...args]: PcsArguments['words'],
  options: ViewOptions,
): ((configuration: XmlElement) => JsonObject) | undefined {
  const isShown = SHOW_COMMANDS.includes(command);
  if ((level === 'resource' || level === 'stonith') && isShown)
    return (configuration) => resourcesJson(selectedResources(configuration, args, level));
  if (level === 'property' && isShown && args.length === 0)
    return (configuration) => ({ nvsets: sectionOf(configuration, 'crm_config').map(setJson) });
  if (level !== 'constraint' || args.some((each) => !SHOW_COMMANDS.includes(each))) return undefined;
  const kinds = CONSTRAINT_KINDS.filter((each) => isShown || each === command);
  return kinds.length > 0 ? (configuration) => constraintsJson(configuration, kinds, options) : undefined;
}

function resourcesJson(selected: readonly XmlElement[]): JsonObject {
  const all = [...new Set(selected.flatMap(inside))];
  const named = (...names: string[]) => all.filter(({ name }) => names.includes(name));
  const common = (each: XmlElement) => ({
    ...textFields(each, 'id', 'description'),
    ...setFields(each, ...ATTRIBUTE_SETS),
  });
  const members = (each: XmlElement) =>
    childrenOf(each, 'primitive', 'group').map(({ attributes }) => attributes.id);
  const member = (each: XmlElement) => ({ member_id: members(each)[0] ?? null });
  return {
    primitives: named('primitive').map((each) => ({ ...common(each), ...primitiveFields(each) })),
    clones: named('clone', 'master').map((each) => ({ ...common(each), ...member(each) })),
    groups: named('group').map((each) => ({ ...common(each), member_ids: members(each) })),
    bundles: named('bundle').map((each) => ({ ...common(each), ...member(each), ...bundleFields(each) })),
  };
}

function primitiveFields(primitive: XmlElement): JsonObject {
  const operations = childrenOf(primitive, 'operations').flatMap((each) => childrenOf(each, 'op'));
  return {
    agent_name: {
      standard: primitive.attributes.class ?? null,
      ...textFields(primitive, 'provider', 'type'),
    },
    operations: operations.map((each) => ({
      ...textFields(each, 'id', 'name', 'interval', 'description', 'start-delay', 'interval-origin'),
      ...textFields(each, 'timeout', 'role', 'on-fail'),
      ...booleanFields(each, 'enabled', 'record-pending'),
      ...setFields(each, ...ATTRIBUTE_SETS),
    })),
    ...setFields(primitive, 'utilization'),
  };
}

function bundleFields(bundle: XmlElement): JsonObject {
  const [container] = childrenOf(bundle, ...RUNTIMES);
  const [network] = childrenOf(bundle, 'network');
  const mappings = (parent: string, name: string) =>
    childrenOf(bundle, parent).flatMap((each) => childrenOf(each, name));
  return {
    container_type: container?.name ?? null,
    container_options: container
      ? {
          ...textFields(container, 'image', 'run-command', 'network', 'options'),
          ...integerFields(container, 'replicas', 'replicas-per-host', 'promoted-max'),
        }
      : null,
    network: network
      ? {
          ...textFields(network, 'ip-range-start', 'host-interface'),
          ...integerFields(network, 'control-port', 'host-netmask'),
          ...booleanFields(network, 'add-host'),
        }
      : null,
    port_mappings: mappings('network', 'port-mapping').map((each) => ({
      ...textFields(each, 'id', 'range'),
      ...integerFields(each, 'port', 'internal-port'),
    })),
    storage_mappings: mappings('storage', 'storage-mapping').map((each) =>
      textFields(each, 'id', 'source-dir', 'source-dir-root', 'target-dir', 'options'),
    ),
  };
}

/** Every kind has two lists, `KIND` and `KIND_set`. Those of kinds that were not requested are empty. */
function constraintsJson(
  configuration: XmlElement,
  requested: readonly ConstraintKind[],
  options: ViewOptions,
): JsonObject {
  const isShown = (constraint: XmlElement): boolean => {
    const rules = childrenOf(constraint, 'rule');
    return options.all || rules.length === 0 || !rules.every((each) => isExpired(each, options));
  };
  const all = sectionOf(configuration, 'constraints').filter(isShown);
  const lists = CONSTRAINT_KINDS.flatMap((kind) => {
    const found = all.filter(({ name }) => name === `rsc_${kind}` && requested.includes(kind));
    const [plain, ofSets]: [JsonObject[], JsonObject[]] = [[], []];
    for (const each of found) {
      const attributes = { constraint_id: each.attributes.id, ...constraintOptions(kind, each, options) };
      const sets = childrenOf(each, 'resource_set').map(resourceSetJson);
      if (sets.length > 0) ofSets.push({ resource_sets: sets, attributes });
      else plain.push({ ...constraintSubjects(kind, each), attributes });
    }
    return [
      [kind, plain],
      [`${kind}_set`, ofSets],
    ];
  });
  return Object.fromEntries(lists);
}

function constraintOptions(kind: ConstraintKind, constraint: XmlElement, options: ViewOptions): JsonObject {
  const rulesIn = (element: XmlElement) => childrenOf(element, 'rule').map((each) => ruleJson(each, options));
  const lifetime = childrenOf(constraint, 'lifetime').flatMap(rulesIn);
  switch (kind) {
    case 'location':
      return {
        ...textFields(constraint, 'score', 'node', 'resource-discovery'),
        rules: rulesIn(constraint),
        lifetime,
      };
    case 'colocation':
      return { ...textFields(constraint, 'score', 'influence'), lifetime };
    case 'order':
      return {
        ...textFields(constraint, 'score', 'kind'),
        ...booleanFields(constraint, 'symmetrical', 'require-all'),
      };
    case 'ticket':
      return textFields(constraint, 'ticket', 'loss-policy');
  }
}

function constraintSubjects(kind: ConstraintKind, constraint: XmlElement): JsonObject {
  const text = (name: string) => constraint.attributes[name] ?? null;
  const integer = (name: string) => Object.values(integerFields(constraint, name))[0];
  switch (kind) {
    case 'location':
      return { resource_id: text('rsc'), resource_pattern: text('rsc-pattern'), role: text('role') };
    case 'colocation':
      return {
        resource_id: text('rsc'),
        with_resource_id: text('with-rsc'),
        node_attribute: text('node-attribute'),
        resource_role: text('rsc-role'),
        with_resource_role: text('with-rsc-role'),
        resource_instance: integer('rsc-instance'),
        with_resource_instance: integer('with-rsc-instance'),
      };
    case 'order':
      return {
        first_resource_id: text('first'),
        then_resource_id: text('then'),
        ...textFields(constraint, 'first-action', 'then-action'),
        first_resource_instance: integer('first-instance'),
        then_resource_instance: integer('then-instance'),
      };
    case 'ticket':
      return { resource_id: text('rsc'), role: text('rsc-role') };
  }
}

function resourceSetJson(set: XmlElement): JsonObject {
  return {
    set_id: set.attributes.id,
    ...booleanFields(set, 'sequential', 'require-all'),
    ...textFields(set, 'ordering', 'action', 'role', 'score', 'kind'),
    resources_ids: childrenOf(set, 'resource_ref').map(({ attributes }) => attributes.id),
  };
}
