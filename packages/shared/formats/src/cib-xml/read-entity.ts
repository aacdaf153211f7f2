import { type Entity, entitiesOf, HoldfastError } from '@holdfast/model';
import type { ReadContext } from './element-reader.ts';
import { readConfiguration } from './read-configuration.ts';
import { upgradeCib } from './upgrade/upgrade-cib.ts';
import { makeElement, positionOf, readXml, type XmlElement } from './xml-element.ts';

/** The CIB section that each element belongs in. */
const SECTIONS: Readonly<Record<string, string>> = {
  cluster_property_set: 'crm_config',
  node: 'nodes',
  primitive: 'resources',
  template: 'resources',
  group: 'resources',
  clone: 'resources',
  master: 'resources',
  bundle: 'resources',
  rsc_location: 'constraints',
  rsc_colocation: 'constraints',
  rsc_order: 'constraints',
  rsc_ticket: 'constraints',
  meta_attributes: 'rsc_defaults',
  'fencing-level': 'fencing-topology',
  tag: 'tags',
  alert: 'alerts',
  acl_role: 'acls',
  acl_target: 'acls',
  acl_group: 'acls',
};
const WHOLE_SECTIONS = new Set(['rsc_defaults', 'op_defaults', 'fencing-topology', 'tags', 'crm_config']);

/**
 * Parses one configuration element, or a section that contains several, into entities. Deprecated syntax is upgraded
 * unless `upgrade` is false.
 * @throws HoldfastError XML_SYNTAX, XML_LIMIT or CIB_INVALID
 */
export function readEntities(
  input: string | XmlElement,
  options: { readonly upgrade?: boolean } = {},
): Entity[] {
  const element = typeof input === 'string' ? readXml(input) : input;
  // A handwritten node usually has no id, because the cluster assigns it.
  if (element.name === 'node') element.attributes['id'] ??= element.attributes['uname'] ?? '';
  const context: ReadContext = {
    warn: (at, problem) => {
      throw new HoldfastError('CIB_INVALID', { problem }, positionOf(at));
    },
  };
  const section = Object.hasOwn(SECTIONS, element.name) ? SECTIONS[element.name] : undefined;
  if (section === undefined && !WHOLE_SECTIONS.has(element.name))
    throw new HoldfastError(
      'CIB_INVALID',
      { problem: `<${element.name}> is not a configuration object` },
      positionOf(element),
    );
  const configuration = makeElement('configuration', {}, [
    section === undefined ? element : makeElement(section, {}, [element]),
  ]);
  const root = makeElement('cib', { 'validate-with': 'pacemaker-3.9' }, [configuration]);
  // Ignore the upgrade's warnings: a minor mistake, such as a duplicate pair, should not reject the input.
  if (options.upgrade !== false) upgradeCib({ warn: () => undefined }, root);
  return entitiesOf(readConfiguration(context, configuration));
}
