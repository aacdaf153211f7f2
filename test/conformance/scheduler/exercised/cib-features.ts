import type { XmlElement } from '@holdfast/formats';

/**
 * Returns the features that a CIB uses: elements (`group`), nestings (`clone > group`), attributes (`rsc_order kind`)
 * and their values (`rsc_order kind=Serialize`). An nvpair name is prefixed with its scope (`option`, `meta`, `op`).
 */
export function featuresIn(cib: XmlElement): ReadonlySet<string> {
  const found = new Set<string>();
  visit(cib, [], found);
  return found;
}

function visit(element: XmlElement, outer: readonly XmlElement[], found: Set<string>): void {
  const { name, attributes, children } = element;
  found.add(name);
  found.add(`${outer.at(-1)?.name} > ${name}`);
  if (name === 'nvpair') note(found, scopeOf(outer), attributes['name'] ?? '', attributes['value']);
  else for (const [attribute, value] of Object.entries(attributes)) note(found, name, attribute, value);
  const inside = [...outer, element];
  for (const child of children) visit(child, inside, found);
}

/** Prefixes of node attributes whose names end in a resource, an operation or an agent-defined suffix. */
const PREFIXES = ['fail-count-', 'last-failure-', 'master-', '#health-'];

function note(found: Set<string>, scope: string, name: string, value = ''): void {
  const known = PREFIXES.find((prefix) => scope === 'node attribute' && name.startsWith(prefix));
  const about = `${scope} ${known ?? name}`;
  found.add(about);
  found.add(`${about}=${/^\d{9,}$/.test(value) ? 'TIME' : value}`);
}

/** Returns the scope of an attribute set, given the enclosing elements. */
function scopeOf(outer: readonly XmlElement[]): string {
  const [owner, block] = outer.slice(-2).map(({ name }) => name);
  if (block === 'cluster_property_set') return 'option';
  if (owner === 'node' || owner === 'transient_attributes') return 'node attribute';
  if (block !== 'meta_attributes') return 'parameter';
  return owner === 'op' || owner === 'op_defaults' ? 'op' : 'meta';
}
