import type { XmlOutput } from '@holdfast/formats';

/** The nodes and resources selected by `--node` and `--resource`. Undefined selects all. */
export interface MonitorFilter {
  readonly nodes: readonly string[] | undefined;
  readonly resources: readonly string[] | undefined;
}

type XmlValue = XmlOutput['attributes'][string];

/** Filters the sections of `crm_mon`'s XML output to the selected nodes and resources. */
export function filterXml(parts: readonly XmlOutput[], filter: MonitorFilter): readonly XmlOutput[] {
  if (filter.nodes === undefined && filter.resources === undefined) return parts;
  return parts.flatMap((part) => {
    if (part.name === 'summary') return [part];
    return part.name === 'node_history' ? [filterChildren(part, filter)] : filterOrDrop(part, filter);
  });
}

function filterChildren(element: XmlOutput, filter: MonitorFilter): XmlOutput {
  return { ...element, children: element.children.flatMap((each) => filterElement(each, filter)) };
}

/** Filters one element. Returns an empty list if it concerns only other nodes or resources. */
function filterElement(element: XmlOutput, filter: MonitorFilter): readonly XmlOutput[] {
  const { name, attributes, children } = element;
  const { nodes, resources } = filter;
  const matchesNode = (place: XmlValue) => nodes?.includes(String(place)) !== false;
  const matchesResource = (id: XmlValue) => resources?.includes(String(id)) !== false;
  switch (name) {
    case 'node':
      return matchesNode(attributes['name']) ? filterOrDrop(element, filter) : [];
    case 'resource_history':
      return matchesResource(attributes['id']) ? [element] : [];
    case 'failure':
      return matchesNode(attributes['node']) &&
        matchesResource(String(attributes['op_key']).replace(/_[^_]+_[^_]+$/, ''))
        ? [element]
        : [];
    case 'ban':
      return matchesResource(attributes['resource']) ? [element] : [];
    case 'resource': {
      const runsHere = children.length === 0 || children.some((each) => matchesNode(each.attributes['name']));
      return runsHere && matchesResource(attributes['id']) ? [element] : [];
    }
    case 'group':
    case 'clone':
    case 'bundle':
    case 'replica':
      return filterOrDrop(
        element,
        matchesResource(attributes['id']) ? { nodes, resources: undefined } : filter,
      );
    default:
      return [element];
  }
}

function filterOrDrop(element: XmlOutput, filter: MonitorFilter): readonly XmlOutput[] {
  const left = filterChildren(element, filter);
  return left.children.length === 0 && element.children.length > 0 ? [] : [left];
}
