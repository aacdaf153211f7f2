import type { OperatorAction } from '../actions/operator-action.ts';
import type { ClusterView, ResourceView } from '../view/cluster-view.ts';

/** The resource or node that the user selected. */
export interface Subject {
  readonly about: OperatorAction['about'];
  readonly name: string;
  /** The action to preview immediately, if one was selected too. */
  readonly first?: OperatorAction;
}

/** Returns a primitive resource, or the primitives in a group, clone or bundle. */
export function partsOf(name: string, { resources }: Pick<ClusterView, 'resources'>): ResourceView[] {
  return resources.filter(({ id, parents }) => id === name || parents.includes(name));
}

/** Returns the actions that apply to a resource or node in its current state, most common first. */
export function availableActions(
  { about, name }: Subject,
  { members, resources }: ClusterView,
): OperatorAction[] {
  if (about === 'member') {
    const member = members.find((each) => each.name === name);
    if (!member) return [];
    return [
      { about, name, kind: member.standby ? 'online' : 'standby' },
      { about, name, kind: member.maintenance ? 'ready' : 'maintenance' },
      { about, name, kind: 'fence' },
    ];
  }
  // The state of a group or clone is derived from its children.
  const parts = partsOf(name, { resources });
  if (parts.length === 0) return [];
  const isStopped = parts.every(({ disabled }) => disabled);
  const runs = parts.some(({ copies }) => Object.keys(copies).length > 0);
  return [
    { about, name, kind: isStopped ? 'start' : 'stop' },
    ...(runs && !isStopped
      ? ([
          { about, name, kind: 'restart' },
          { about, name, kind: 'move' },
        ] as const)
      : []),
    { about, name, kind: 'cleanup' },
    { about, name, kind: parts.every(({ maintenance }) => maintenance) ? 'ready' : 'maintenance' },
    { about, name, kind: 'clear' },
  ];
}

/** Returns the nodes that a resource could move to: those that are online and do not run it already. */
export function destinationsFor({ name }: Subject, { members, resources }: ClusterView): string[] {
  const parts = partsOf(name, { resources });
  return members
    .filter(({ state, marks }) => state === 'online' && !marks.includes('witness'))
    .map((member) => member.name)
    .filter((member) => !parts.every(({ copies }) => copies[member] !== undefined));
}
