import { LIMITS } from '@holdfast/model';
import { checkValues } from './attribute-values.ts';
import { SCHEMA } from './schema-table.ts';
import type { XmlElement } from './xml-element.ts';

type Report = (element: XmlElement, problem: string) => void;

/** Elements whose `id` is a reference or free text rather than an XML ID. */
const OTHER_IDS = new Set(['node', 'obj_ref', 'resource_ref', 'acl_target', 'role', 'role_ref']);
/** The syntax of an XML ID: no colon and no leading digit. */
const ID = /^[\p{L}_][\p{L}\p{N}\p{M}_.\u00b7-]*$/u;

/** For each element, the alternative children of which it may have only one. */
const ONE_CHILD: Readonly<Record<string, readonly string[]>> = {
  clone: ['primitive', 'group'],
  master: ['primitive', 'group'],
  bundle: ['docker', 'podman', 'rkt'],
};

/** The supported schemas, from 1.0 on. A document that names none uses the newest. */
const KNOWN_SCHEMA = /^(none|pacemaker-next|pacemaker-[1-4]\.\d+)$/;

/**
 * Reports schema violations that the CIB parser ignores: elements and attributes unknown to every schema version
 * (usually typos, which have no effect), invalid values, and missing or duplicate items. Pacemaker rejects such
 * documents.
 */
export function checkStructure(root: XmlElement, configuration: XmlElement, onProblem: Report): void {
  let problemCount = 0;
  // Computing positions in a large document is slow, so stop at the reporting limit.
  const report: Report = (element, problem) => {
    if (problemCount++ < LIMITS.reportedProblems) onProblem(element, problem);
  };
  const schema = root.attributes['validate-with'];
  if (schema !== undefined && !KNOWN_SCHEMA.test(schema)) report(root, `unknown schema "${schema}"`);
  const ids = new Set<string>();
  const pending = [configuration];
  for (let element = pending.pop(); element !== undefined; element = pending.pop()) {
    if (problemCount >= LIMITS.reportedProblems) return;
    const rule = SCHEMA.get(element.name);
    if (rule === undefined) continue;
    checkAttributes(element, report);
    checkValues(element, report);
    checkId(element, ids, report);
    checkContent(element, report);
    // Push the children in reverse so that they are visited in document order.
    for (let i = element.children.length - 1; i >= 0; i--) {
      const child = element.children[i] as XmlElement;
      if (!rule.children.has(child.name)) report(child, `<${element.name}> cannot contain <${child.name}>`);
      else pending.push(child);
    }
  }
}

function checkAttributes(element: XmlElement, report: Report): void {
  const { name, attributes } = element;
  const rule = SCHEMA.get(name);
  if (rule === undefined) return;
  for (const attribute of Object.keys(attributes)) {
    if (!rule.attributes.has(attribute) && !attribute.includes(':')) {
      report(element, `unknown attribute ${attribute} in <${name}>`);
    }
  }
  const refers = rule.allowsIdRef && attributes['id-ref'] !== undefined;
  for (const attribute of refers ? [] : rule.required) {
    if (attributes[attribute] === undefined) report(element, `<${name}> requires the attribute ${attribute}`);
  }
  if (name === 'rsc_location' && attributes['node'] !== undefined && attributes['score'] === undefined) {
    report(element, '<rsc_location> has a node but no score');
  }
  for (const child of name === 'rsc_location' ? element.children : []) {
    const { score, 'score-attribute': from, 'id-ref': reference } = child.attributes;
    if (child.name === 'rule' && (score ?? from ?? reference) === undefined)
      report(child, '<rule> in <rsc_location> requires a score');
  }
}

/** Checks that an id is valid and unique, including the ids of blocks and pairs, which nothing else checks. */
function checkId(element: XmlElement, ids: Set<string>, report: Report): void {
  const { id } = element.attributes;
  if (id === undefined || OTHER_IDS.has(element.name)) return;
  if (!ID.test(id))
    report(
      element,
      `invalid id "${id}" in <${element.name}>: expected a letter or "_", then letters, digits, ".", "_" or "-"`,
    );
  else if (ids.has(id)) report(element, `duplicate id ${id} in <${element.name}>`);
  ids.add(id);
}

function checkContent(element: XmlElement, report: Report): void {
  const { name, children, attributes } = element;
  const rule = SCHEMA.get(name);
  if (rule === undefined || (rule.allowsIdRef && attributes['id-ref'] !== undefined)) return;
  const count = (names: readonly string[]): number =>
    children.filter((each) => names.includes(each.name)).length;
  if (rule.mustHaveChildren && children.length === 0) report(element, `<${name}> cannot be empty`);
  for (const each of rule.requiredChildren)
    if (count([each]) === 0) report(element, `<${name}> requires the element <${each}>`);
  const seen = new Set<string>();
  for (const child of children) {
    if (rule.single.has(child.name) && seen.has(child.name))
      report(child, `<${name}> can contain only one <${child.name}>`);
    seen.add(child.name);
  }
  const alternatives = ONE_CHILD[name];
  if (alternatives !== undefined && count(alternatives) > 1) {
    report(element, `<${name}> can contain only one of these elements: ${alternatives.join(', ')}`);
  }
}
