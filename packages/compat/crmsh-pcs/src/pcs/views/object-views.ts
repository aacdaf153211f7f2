import type { XmlElement } from '@holdfast/formats';
import { isTrue } from '@holdfast/model';
import { usageError } from '../pcs-arguments.ts';
import { isExpired, ruleLines } from './rule-view.ts';
import {
  childrenOf,
  indented,
  pairsIn,
  pairText,
  sectionOf,
  titled,
  type ViewOptions,
} from './view-formatting.ts';

/** Formats `resource defaults` and `resource op defaults`. */
export function defaultsView(
  configuration: XmlElement,
  section: 'rsc_defaults' | 'op_defaults',
  options: ViewOptions,
): string[] {
  const lines = sectionOf(configuration, section).flatMap((set) => {
    const rules = childrenOf(set, 'rule');
    const isOver = rules.length > 0 && rules.every((each) => isExpired(each, options));
    if (isOver && !options.all) return [];
    const { id, score } = set.attributes;
    const title = `Meta Attrs${isOver ? ' (expired)' : ''}: ${id}${score ? ` score=${score}` : ''}`;
    const pairs = pairsIn(set).map(([name, value]) => pairText(name, value));
    return [title, ...indented([...pairs, ...rules.flatMap((each) => ruleLines(each, options))])];
  });
  return lines.length > 0 ? lines : ['No defaults set'];
}

/** Formats `stonith level`: the fencing levels and their devices, grouped by target. */
export function levelLines(configuration: XmlElement): string[] {
  const targets = new Map<string, string[]>();
  for (const { attributes } of sectionOf(configuration, 'fencing-topology')) {
    const { target, 'target-pattern': pattern, index, devices } = attributes;
    const named = target ?? `${attributes['target-attribute']}=${attributes['target-value']}`;
    const title = pattern === undefined ? `Target: ${named}` : `Target (regexp): ${pattern}`;
    targets.set(title, [...(targets.get(title) ?? []), `Level ${index} - ${devices}`]);
  }
  return [...targets].flatMap(([title, levels]) => titled(title, levels));
}

/** Formats the "Fencing Levels" section that follows the device list. Empty if there are no levels. */
export function fencingLevelsSection(configuration: XmlElement): string[] {
  const lines = levelLines(configuration);
  return lines.length === 0 ? [] : ['', 'Fencing Levels:', ...indented(lines, 1)];
}

/** Runs `stonith level verify`. @throws HoldfastError USAGE if a device or node does not exist */
export function verifyLevels(configuration: XmlElement): string[] {
  const levels = sectionOf(configuration, 'fencing-topology').map(({ attributes }) => attributes);
  const devices = sectionOf(configuration, 'resources').map(({ attributes }) => attributes.id);
  const nodes = sectionOf(configuration, 'nodes').map(({ attributes }) => attributes.uname);
  const named = levels.flatMap((each) => (each.devices ?? '').split(','));
  const targets = levels.flatMap(({ target }) => target ?? []);
  const missing = [
    ...named.filter((id) => !devices.includes(id)).map((id) => `unknown fence device ${id}`),
    ...targets.filter((node) => !nodes.includes(node)).map((node) => `unknown node ${node}`),
  ];
  if (missing.length > 0) throw usageError([...new Set(missing)].join('; '));
  return [];
}

/** Formats `tag config [ID]...`. @throws HoldfastError USAGE for an unknown tag */
export function tagsView(configuration: XmlElement, ids: readonly string[]): string[] {
  const tags = sectionOf(configuration, 'tags');
  const unknownId = ids.find((id) => !tags.some(({ attributes }) => attributes.id === id));
  if (unknownId !== undefined) throw usageError(`unknown tag ${unknownId}`);
  const shown = tags.filter(({ attributes }) => ids.length === 0 || ids.includes(attributes.id ?? ''));
  if (shown.length === 0) return [' No tags defined'];
  return shown.flatMap(({ attributes, children }) => [
    attributes.id ?? '',
    ...indented(children.map((each) => each.attributes.id ?? '')),
  ]);
}

export function alertsView(configuration: XmlElement): string[] {
  const alerts = sectionOf(configuration, 'alerts');
  if (alerts.length === 0) return ['Alerts:', ' No alerts defined'];
  return ['Alerts:', ...indented(alerts.flatMap(alertLines), 1)];
}

function alertLines(alert: XmlElement): string[] {
  const { id, path, value, description } = alert.attributes;
  const head = alert.name === 'alert' ? `Alert: ${id} (path=${path})` : `Recipient: ${id} (value=${value})`;
  const options = (title: string, name: string): string[] => {
    const pairs = childrenOf(alert, name).flatMap(pairsIn);
    return pairs.length === 0
      ? []
      : [`${title}: ${pairs.map(([key, text]) => pairText(key, text)).join(' ')}`];
  };
  const inner = [
    ...(description ? [`Description: ${description}`] : []),
    ...options('Options', 'instance_attributes'),
    ...options('Meta options', 'meta_attributes'),
    ...titled('Recipients:', childrenOf(alert, 'recipient').flatMap(alertLines), 1),
  ];
  return [head, ...indented(inner, 1)];
}

/** Formats `acl config`: users and groups with their roles, and roles with their permissions. */
export function aclView(configuration: XmlElement): string[] {
  const [options] = sectionOf(configuration, 'crm_config');
  const enabled = options && pairsIn(options).find(([name]) => name === 'enable-acl')?.[1];
  const head = isTrue(enabled) ? 'ACLs are enabled' : "ACLs are disabled, run 'pcs acl enable' to enable";
  const entries = sectionOf(configuration, 'acls');
  const holders = (name: string, title: string): string[] =>
    entries
      .filter((each) => each.name === name)
      .flatMap(({ attributes, children }) => [
        `${title}: ${attributes.id}`,
        `  Roles: ${children.map((each) => each.attributes.id).join(' ')}`,
      ]);
  const roles = entries
    .filter((each) => each.name === 'acl_role')
    .flatMap(({ attributes, children }) => [
      `Role: ${attributes.id}`,
      ...(attributes.description ? [`  Description: ${attributes.description}`] : []),
      ...children.map(
        ({ attributes: { id, kind, xpath, reference, 'object-type': type } }) =>
          `  Permission: ${kind} ${xpath === undefined ? `id ${reference ?? type}` : `xpath ${xpath}`} (${id})`,
      ),
    ]);
  return [head, '', ...holders('acl_target', 'User'), ...holders('acl_group', 'Group'), ...roles];
}

/** Formats `node attribute|utilization [NODE] [--name NAME]`. @throws HoldfastError USAGE for an unknown node */
export function nodesView(
  configuration: XmlElement,
  what: 'attribute' | 'utilization',
  wanted: { readonly node?: string | undefined; readonly name?: string | undefined },
): string[] {
  const set = what === 'attribute' ? 'instance_attributes' : 'utilization';
  const nodes = sectionOf(configuration, 'nodes');
  if (wanted.node !== undefined && !nodes.some(({ attributes }) => attributes.uname === wanted.node))
    throw usageError(`unknown node ${wanted.node}`);
  const lines = nodes.flatMap((node) => {
    if (wanted.node !== undefined && node.attributes.uname !== wanted.node) return [];
    const pairs = childrenOf(node, set)
      .flatMap(pairsIn)
      .filter(([name]) => wanted.name === undefined || name === wanted.name);
    return pairs.length === 0 ? [] : [` ${node.attributes.uname}: ${joined(pairs)}`];
  });
  return [`Node ${what === 'attribute' ? 'Attributes' : 'Utilization'}:`, ...lines];
}

/** Formats `resource utilization [ID]`. @throws HoldfastError USAGE for an unknown resource */
export function utilizationView(configuration: XmlElement, id: string | undefined): string[] {
  const inside = (element: XmlElement): XmlElement[] => [element, ...element.children.flatMap(inside)];
  const primitives = sectionOf(configuration, 'resources')
    .flatMap(inside)
    .filter(({ name }) => name === 'primitive');
  const known = primitives.filter(({ attributes }) => id === undefined || attributes.id === id);
  if (id !== undefined && known.length === 0) throw usageError(`unknown resource ${id}`);
  const lines = known.flatMap((each) => {
    const pairs = childrenOf(each, 'utilization').flatMap(pairsIn);
    return pairs.length === 0 && id === undefined
      ? []
      : [` ${each.attributes.id}: ${joined(pairs)}`.trimEnd()];
  });
  return ['Resource Utilization:', ...lines];
}

function joined(pairs: readonly (readonly [string, string])[]): string {
  return pairs.map(([name, value]) => `${name}=${value}`).join(' ');
}

/** Formats `resource group list`. */
export function groupsView(configuration: XmlElement): string[] {
  const inside = (element: XmlElement): XmlElement[] => [element, ...element.children.flatMap(inside)];
  return sectionOf(configuration, 'resources')
    .flatMap(inside)
    .filter(({ name }) => name === 'group')
    .map((each) => {
      const members = childrenOf(each, 'primitive').map(({ attributes }) => attributes.id);
      return `${each.attributes.id}: ${members.join(' ')}`;
    });
}
