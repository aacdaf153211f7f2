import type { XmlOutput } from '@holdfast/formats';

/** The nodes and resources selected by `--node` and `--resource`. Undefined selects all. */
export interface MonitorChoice {
  readonly nodes: readonly string[] | undefined;
  readonly resources: readonly string[] | undefined;
}

type XmlValue = XmlOutput['attributes'][string];

/** Filters the sections of `crm_mon`'s XML output to the selected nodes and resources. */
export function onlyAbout(parts: readonly XmlOutput[], choice: MonitorChoice): readonly XmlOutput[] {
  if (choice.nodes === undefined && choice.resources === undefined) return parts;
  return parts.flatMap((part) => {
    if (part.name === 'summary') return [part];
    return part.name === 'node_history' ? [withChosen(part, choice)] : whatIsLeft(part, choice);
  });
}

function withChosen(element: XmlOutput, choice: MonitorChoice): XmlOutput {
  return { ...element, children: element.children.flatMap((each) => chosen(each, choice)) };
}

/** Filters one element. Returns an empty list if it concerns only other nodes or resources. */
function chosen(element: XmlOutput, choice: MonitorChoice): readonly XmlOutput[] {
  const { name, attributes, children } = element;
  const { nodes, resources } = choice;
  const isHere = (place: XmlValue) => nodes?.includes(String(place)) !== false;
  const isIt = (id: XmlValue) => resources?.includes(String(id)) !== false;
  switch (name) {
    case 'node':
      return isHere(attributes['name']) ? whatIsLeft(element, choice) : [];
    case 'resource_history':
      return isIt(attributes['id']) ? [element] : [];
    case 'failure':
      return isHere(attributes['node']) && isIt(String(attributes['op_key']).replace(/_[^_]+_[^_]+$/, ''))
        ? [element]
        : [];
    case 'ban':
      return isIt(attributes['resource']) ? [element] : [];
    case 'resource': {
      const runsHere = children.length === 0 || children.some((each) => isHere(each.attributes['name']));
      return runsHere && isIt(attributes['id']) ? [element] : [];
    }
    case 'group':
    case 'clone':
    case 'bundle':
    case 'replica':
      return whatIsLeft(element, isIt(attributes['id']) ? { nodes, resources: undefined } : choice);
    default:
      return [element];
  }
}

/** Filters the children of an element, and drops the element if that removes all of them. */
function whatIsLeft(element: XmlOutput, choice: MonitorChoice): readonly XmlOutput[] {
  const left = withChosen(element, choice);
  return left.children.length === 0 && element.children.length > 0 ? [] : [left];
}
