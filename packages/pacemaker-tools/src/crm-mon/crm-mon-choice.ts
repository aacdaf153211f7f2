import type { XmlOutput } from '@holdfast/formats';

/** The only nodes or resources that are asked about. */
export interface MonitorChoice {
  readonly nodes: readonly string[] | undefined;
  readonly resources: readonly string[] | undefined;
}

type XmlValue = XmlOutput['attributes'][string];

/** Parts of the monitor's document with what is about one node or resource. */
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

/** The element, or what is left of it; nothing where it is about others. */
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

/** The element with fewer parts; nothing where it has lost all of them. */
function whatIsLeft(element: XmlOutput, choice: MonitorChoice): readonly XmlOutput[] {
  const left = withChosen(element, choice);
  return left.children.length === 0 && element.children.length > 0 ? [] : [left];
}
