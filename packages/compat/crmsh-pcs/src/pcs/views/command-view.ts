import type { XmlElement } from '@holdfast/formats';
import { operationPairs, RUNTIMES, selectedResources } from './resource-view.ts';
import { childrenOf, pairsIn } from './view-formatting.ts';

/** The container options of a bundle, in the order in which pcs prints them. */
const CONTAINER_OPTIONS = [
  'image',
  'replicas',
  'replicas-per-host',
  'promoted-max',
  'run-command',
  'network',
  'options',
];
const NETWORK_OPTIONS = ['ip-range-start', 'control-port', 'host-interface', 'host-netmask', 'add-host'];
const MAPPING_OPTIONS = [
  'source-dir',
  'source-dir-root',
  'target-dir',
  'options',
  'port',
  'internal-port',
  'range',
];

/** Formats `config --output-format=cmd`: pcs commands that recreate resources. @throws HoldfastError USAGE */
export function commandsView(
  configuration: XmlElement,
  ids: readonly string[],
  kind: 'resource' | 'stonith',
): string[] {
  const chosen = selectedResources(configuration, ids, kind);
  const all = [...new Set(chosen.flatMap(withParts))];
  const named = (...names: readonly string[]) => all.filter(({ name }) => names.includes(name));
  const bundled = new Set(named('bundle').flatMap(({ children }) => children));
  const primitives = named('primitive');
  const commands = [
    ...named('bundle').map(bundleCommand),
    ...named('bundle').flatMap((bundle) =>
      childrenOf(bundle, 'primitive').flatMap((each) => primitiveCommands(each, bundle.attributes.id)),
    ),
    ...primitives.filter((each) => !bundled.has(each)).flatMap((each) => primitiveCommands(each)),
    ...named('group').flatMap(groupCommands),
    ...named('clone', 'master').map(cloneCommand),
  ];
  return commands.length === 0
    ? []
    : commands
        .map((each) => each.join(' \\\n'))
        .join(';\n')
        .split('\n');
}

function withParts(element: XmlElement): XmlElement[] {
  const parts = childrenOf(element, 'primitive', 'group').flatMap(withParts);
  return [...parts, element];
}

/** The lines of one shell command. */
type Command = readonly string[];

function primitiveCommands(primitive: XmlElement, bundle?: string): Command[] {
  const { id, class: standard, provider, type, template } = primitive.attributes;
  if (template) return [[`# ${id} uses the template ${template}, for which pcs has no command`]];
  const isDevice = standard === 'stonith';
  const agent = isDevice ? type : [standard, provider, type].filter(Boolean).join(':');
  const operations = childrenOf(primitive, 'operations').flatMap((each) => childrenOf(each, 'op'));
  const level = isDevice ? 'stonith' : 'resource';
  const create = [
    `pcs ${level} create --no-default-ops --force -- ${id} ${agent}`,
    ...line('', setOf(primitive, 'instance_attributes')),
    ...(operations.length > 0 ? ['  op'] : []),
    ...operations.map((each) => `    ${each.attributes.name} ${quotedPairs(operationOptions(each))}`),
    ...line('meta ', setOf(primitive, 'meta_attributes')),
    ...(bundle === undefined ? [] : [`  bundle ${bundle}`]),
  ];
  const needs = setOf(primitive, 'utilization');
  return needs.length === 0 ? [create] : [create, [`pcs resource utilization ${id}`, ...line('', needs)]];
}

/** Returns an operation's options, with the interval first and the id second. */
function operationOptions(operation: XmlElement): Pair[] {
  const [interval = ['interval', '0s'], ...others] = operationPairs(operation);
  return [interval, ['id', operation.attributes.id ?? ''], ...others];
}

function groupCommands(group: XmlElement): Command[] {
  const { id } = group.attributes;
  const members = childrenOf(group, 'primitive').map(({ attributes }) => attributes.id);
  const meta = setOf(group, 'meta_attributes');
  const add = [`pcs resource group add ${id}`, `  ${members.join(' ')}`];
  return meta.length === 0 ? [add] : [add, [`pcs resource meta ${id}`, ...line('', meta)]];
}

function cloneCommand(clone: XmlElement): Command {
  const [inner] = childrenOf(clone, 'primitive', 'group');
  const meta = setOf(clone, 'meta_attributes');
  return [`pcs resource clone ${inner?.attributes.id} ${clone.attributes.id}`, ...line('meta ', meta)];
}

function bundleCommand(bundle: XmlElement): Command {
  const [container] = childrenOf(bundle, ...RUNTIMES);
  const mapped = (parent: string, name: string, word: string): string[] =>
    childrenOf(bundle, parent)
      .flatMap((each) => childrenOf(each, name))
      .flatMap((each) => line(`${word} `, ordered(each, MAPPING_OPTIONS)));
  return [
    `pcs resource bundle create ${bundle.attributes.id}`,
    `  container ${container?.name}`,
    ...(container ? [`    ${quotedPairs(ordered(container, CONTAINER_OPTIONS))}`] : []),
    ...childrenOf(bundle, 'network').flatMap((each) => line('network ', ordered(each, NETWORK_OPTIONS))),
    ...mapped('network', 'port-mapping', 'port-map'),
    ...mapped('storage', 'storage-mapping', 'storage-map'),
    ...line('meta ', setOf(bundle, 'meta_attributes')),
  ];
}

type Pair = readonly [name: string, value: string];

function setOf(element: XmlElement, name: string): Pair[] {
  return childrenOf(element, name).flatMap(pairsIn);
}

function ordered({ attributes }: XmlElement, names: readonly string[]): Pair[] {
  return names.flatMap((name) => {
    const value = attributes[name];
    return value === undefined ? [] : [[name, value] as const];
  });
}

function line(word: string, pairs: readonly Pair[]): string[] {
  return pairs.length === 0 ? [] : [`  ${word}${quotedPairs(pairs)}`];
}

function quotedPairs(pairs: readonly Pair[]): string {
  const quoted = (word: string): string =>
    /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`;
  return pairs.map(([name, value]) => quoted(`${name}=${value}`)).join(' ');
}
