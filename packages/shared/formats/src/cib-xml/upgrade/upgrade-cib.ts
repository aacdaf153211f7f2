import { childOf, childrenOf, type ReadContext } from '../element-reader.ts';
import { makeElement, type XmlElement } from '../xml-element.ts';
import { pairBlock } from './pair-block.ts';
import { upgradeConstraints } from './upgrade-constraints.ts';
import { upgradeLegacyOptions } from './upgrade-legacy-options.ts';

const NEWEST_SCHEMA = 'pacemaker-4.0';

/**
 * Upgrades deprecated syntax in place to the newest schema, as Pacemaker does before it reads a CIB: old role names,
 * `master` elements, `lifetime`, several top-level rules in one element, `moon`, `poweroff`, duplicate pairs and moved
 * options. Option aliases (`stonith-enabled` for `fencing-enabled`) are kept; the policy engine accepts both names.
 * @param keepsRules whether to keep several rules in one location constraint
 */
export function upgradeCib(context: ReadContext, root: XmlElement, keepsRules = false): void {
  const from = schemaVersion(root.attributes['validate-with']);
  const configuration = childOf(root, 'configuration');
  if (configuration !== undefined) {
    if (from < 3) upgradeLegacyOptions(configuration);
    if (from < 4) upgradeTree(context, configuration, '');
    const constraints = childOf(configuration, 'constraints');
    if (from < 4 && constraints) upgradeConstraints(constraints, keepsRules);
  }
  // The schema `none` disables validation. It is not upgraded, because Pacemaker still reports it.
  if (root.attributes['validate-with'] !== 'none') root.attributes['validate-with'] = NEWEST_SCHEMA;
}

/** Returns only the major version, because `3.10` would parse as 3.1. An unknown name counts as the oldest. */
function schemaVersion(name: string | undefined): number {
  const match = /^pacemaker-(\d+)\.\d+$/.exec(name ?? '');
  return match ? Number(match[1]) : 0;
}

const ROLE_ATTRIBUTES = ['role', 'rsc-role', 'with-rsc-role'];
const BLOCKS = new Set(['instance_attributes', 'meta_attributes', 'utilization', 'cluster_property_set']);

function upgradeTree(context: ReadContext, element: XmlElement, parent: string): void {
  for (const name of ROLE_ATTRIBUTES) {
    const role = element.attributes[name];
    if (role !== undefined) element.attributes[name] = currentRole(role);
  }
  upgradeElement(context, element, parent);
  for (const child of element.children) upgradeTree(context, child, element.name);
}

function currentRole(role: string): string {
  const lower = role.toLowerCase();
  return lower === 'master' ? 'Promoted' : lower === 'slave' ? 'Unpromoted' : role;
}

function upgradeElement(context: ReadContext, element: XmlElement, parent: string): void {
  if (BLOCKS.has(element.name)) {
    dropDuplicatePairs(context, element);
    joinRules(element);
    return;
  }
  switch (element.name) {
    case 'master':
      element.name = 'clone';
      element.children.unshift(
        pairBlock(
          'meta_attributes',
          `${element.attributes['id']}-promotable`,
          { promotable: 'true' },
          element,
        ),
      );
      break;
    case 'docker':
    case 'podman':
    case 'rkt':
      if (parent === 'bundle') renameAttribute(element, 'masters', 'promoted-max');
      break;
    case 'date_spec':
      delete element.attributes['moon'];
      break;
    case 'nvpair':
      if (element.attributes['name'] === 'stonith-action' && element.attributes['value'] === 'poweroff') {
        element.attributes['value'] = 'off';
      }
      break;
    default:
  }
}

function renameAttribute(element: XmlElement, from: string, to: string): void {
  const value = element.attributes[from];
  if (value === undefined) return;
  delete element.attributes[from];
  element.attributes[to] ??= value;
}

/** Drops duplicate pairs from a block. The first pair with a given name wins. */
function dropDuplicatePairs(context: ReadContext, block: XmlElement): void {
  const seen = new Set<string>();
  block.children = block.children.filter((child) => {
    const { name } = child.attributes;
    if (child.name !== 'nvpair' || name === undefined) return true;
    if (seen.has(name)) {
      context.warn(child, `${name} is set more than once in <${block.name}>; the first value is used`);
      return false;
    }
    seen.add(name);
    return true;
  });
}

/** Combines a block's top-level rules into one `or` rule, because the block applies if any of them is true. */
function joinRules(block: XmlElement): void {
  const rules = childrenOf(block, 'rule');
  const first = rules[0];
  if (first === undefined || rules.length === 1) return;
  const joined = makeElement(
    'rule',
    { id: `${block.attributes['id'] ?? 'block'}-rules`, 'boolean-op': 'or' },
    rules,
    first,
  );
  block.children = [joined, ...block.children.filter((child) => child.name !== 'rule')];
}
