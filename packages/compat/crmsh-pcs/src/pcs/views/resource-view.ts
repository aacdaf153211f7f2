import type { XmlElement } from '@holdfast/formats';
import { isTrue } from '@holdfast/model';
import { usageError } from '../pcs-arguments.ts';
import { levelLines } from './object-views.ts';
import { ruleLines } from './rule-view.ts';
import {
  childrenOf,
  indented,
  pairsIn,
  pairText,
  sectionOf,
  titled,
  type ViewOptions,
} from './view-formatting.ts';

const KINDS = ['primitive', 'group', 'clone', 'master', 'bundle'];
export const RUNTIMES = ['docker', 'podman', 'rkt'];
/** Operation attributes in the order in which pcs prints them. Any others follow. */
const OPERATION_ATTRIBUTES = [
  'interval',
  'interval-origin',
  'start-delay',
  'timeout',
  'enabled',
  'record-pending',
  'role',
  'on-fail',
];
const BOOLEAN = ['enabled', 'record-pending'];
const EVERYTHING: ViewOptions = { full: false, all: true, noExpireCheck: true };

/** Selects the elements for `resource|stonith config [ID]...`. @throws HoldfastError USAGE for an unknown id */
export function selectedResources(
  configuration: XmlElement,
  ids: readonly string[],
  kind: 'resource' | 'stonith',
): readonly XmlElement[] {
  const top = sectionOf(configuration, 'resources').filter(({ name }) => KINDS.includes(name));
  const isDevice = ({ attributes }: XmlElement) => attributes.class === 'stonith';
  const known = (ids.length === 0 ? top : top.flatMap(inside)).filter(
    (each) => isDevice(each) === (kind === 'stonith'),
  );
  const unknownId = ids.find((id) => !known.some(({ attributes }) => attributes.id === id));
  if (unknownId !== undefined)
    throw usageError(`unknown ${kind === 'stonith' ? 'fence device' : kind} ${unknownId}`);
  if (ids.length === 0) return known;
  return known
    .filter(({ attributes }) => ids.includes(attributes.id ?? ''))
    .toSorted((a, b) => ((a.attributes.id ?? '') < (b.attributes.id ?? '') ? -1 : 1));
}

/** Formats `resource|stonith config [ID]...`. @throws HoldfastError USAGE for an unknown id */
export function resourcesView(
  configuration: XmlElement,
  ids: readonly string[],
  kind: 'resource' | 'stonith',
): string[] {
  const shown = selectedResources(configuration, ids, kind);
  const sorted = shown.toSorted((a, b) => KINDS.indexOf(a.name) - KINDS.indexOf(b.name));
  const lines = sorted.flatMap(resourceLines);
  const levels = kind === 'stonith' ? levelLines(configuration) : [];
  return levels.length === 0 ? lines : [...lines, '', 'Fencing Levels:', ...indented(levels, 1)];
}

/** Returns a resource and all resources in it. */
export function inside(element: XmlElement): XmlElement[] {
  return [element, ...childrenOf(element, ...KINDS).flatMap(inside)];
}

export function resourceLines(element: XmlElement): string[] {
  const { name, attributes, children } = element;
  const { id, description } = attributes;
  const head =
    name === 'primitive' ? `Resource: ${id} (${agentText(attributes)})` : `${titleOf(name)}: ${id}`;
  const inner = [
    ...(description ? [`Description: ${description}`] : []),
    ...(name === 'bundle' ? containerLines(element) : []),
    ...childrenOf(element, 'instance_attributes').flatMap((each) => setLines('Attributes', each)),
    ...childrenOf(element, 'meta_attributes').flatMap((each) => setLines('Meta Attributes', each)),
    ...childrenOf(element, 'utilization').flatMap((each) => setLines('Utilization', each)),
    ...titled(
      'Operations:',
      childrenOf(element, 'operations').flatMap((each) => childrenOf(each, 'op').flatMap(operationLines)),
    ),
    ...children.filter((each) => KINDS.includes(each.name)).flatMap(resourceLines),
  ];
  return [head, ...indented(inner)];
}

function titleOf(name: string): string {
  return name === 'master' ? 'Clone' : `${name[0]?.toUpperCase()}${name.slice(1)}`;
}

function agentText({ class: standard, provider, type, template }: XmlElement['attributes']): string {
  if (template) return `template=${template}`;
  return [`class=${standard}`, ...(provider ? [`provider=${provider}`] : []), `type=${type}`].join(' ');
}

function setLines(title: string, set: XmlElement): string[] {
  const pairs = pairsIn(set).map(([name, value]) => pairText(name, value));
  const rules = childrenOf(set, 'rule').flatMap((each) => ruleLines(each, EVERYTHING));
  return titled(`${title}: ${set.attributes.id ?? set.attributes['id-ref'] ?? ''}`, [...pairs, ...rules]);
}

function operationLines(operation: XmlElement): string[] {
  const { id, name } = operation.attributes;
  return [
    `${name}: ${id}`,
    ...indented(operationPairs(operation).map(([key, value]) => pairText(key, value))),
  ];
}

/** Returns an operation's attributes other than id and name, in the order of pcs. */
export function operationPairs(operation: XmlElement): (readonly [name: string, value: string])[] {
  const { id: _, name: __, ...others } = operation.attributes;
  const order = [
    ...OPERATION_ATTRIBUTES,
    ...Object.keys(others).filter((each) => !OPERATION_ATTRIBUTES.includes(each)),
  ];
  const values = order.flatMap((each) => {
    const value = others[each];
    if (value === undefined) return [];
    return [[each, BOOLEAN.includes(each) ? String(Number(isTrue(value))) : value] as const];
  });
  const own = childrenOf(operation, 'instance_attributes', 'meta_attributes').flatMap(pairsIn);
  return [...values, ...own];
}

function containerLines(bundle: XmlElement): string[] {
  const line = (element: XmlElement, withId: boolean): string => {
    const { id, ...others } = element.attributes;
    const pairs = Object.entries(others).map(([name, value]) => pairText(name, value ?? ''));
    return [...pairs, ...(withId ? [`(${id})`] : [])].join(' ');
  };
  const parts = (parent: string, name: string): string[] =>
    childrenOf(bundle, parent).flatMap((each) => childrenOf(each, name).map((part) => line(part, true)));
  const containers = childrenOf(bundle, ...RUNTIMES).map(
    (each) => `${titleOf(each.name)}: ${line(each, false)}`,
  );
  const networks = childrenOf(bundle, 'network')
    .map((each) => line(each, false))
    .filter((each) => each !== '');
  return [
    ...containers,
    ...networks.map((each) => `Network: ${each}`),
    ...titled('Port Mapping:', parts('network', 'port-mapping')),
    ...titled('Storage Mapping:', parts('storage', 'storage-mapping')),
  ];
}
