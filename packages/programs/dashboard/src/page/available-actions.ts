import type { OperatorAction } from '../actions/operator-action.ts';
import type { ClusterView, ResourceView } from '../view/cluster-view.ts';
import { type DatabaseKnowledge, hasDatabaseAgent } from './database-knowledge.ts';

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
  knowledge: DatabaseKnowledge,
): OperatorAction[] {
  if (about === 'member') {
    const member = members.find((each) => each.name === name);
    if (!member) return [];
    return [
      { about, name, kind: member.standby ? 'online' : 'standby' },
      { about, name, kind: member.maintenance ? 'ready' : 'maintenance' },
      { about, name, kind: 'fence' },
      ...(member.awaitsConfirmation ? [{ about, name, kind: 'confirm' } as const] : []),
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
      ? ([...restartActions(name, parts, knowledge), { about, name, kind: 'move' }] as const)
      : []),
    { about, name, kind: 'cleanup' },
    { about, name, kind: parts.every(({ maintenance }) => maintenance) ? 'ready' : 'maintenance' },
    { about, name, kind: 'clear' },
  ];
}

/** `resource restart` stops all servers at once, so it is not offered for what is or may be a replicated database. */
function restartActions(
  name: string,
  parts: readonly ResourceView[],
  knowledge: DatabaseKnowledge,
): OperatorAction[] {
  const about = 'resource';
  const plain: OperatorAction[] = [{ about, name, kind: 'restart' }];
  if (knowledge.kind === 'loading') return [];
  if (knowledge.kind === 'unknown') return parts.some(hasDatabaseAgent) ? [] : plain;
  const [database, ...others] = knowledge.databases;
  if (!database) return plain;
  if (others.length > 0 || !database.hasProcedures || knowledge.staleness !== undefined) return [];
  return [
    { about, name: database.id, kind: 'rollingRestart' },
    { about, name: database.id, kind: 'switchover' },
  ];
}

/** Returns the nodes that a switchover can name. Its preview says whether the replica there is fit. */
export function replicaNodes(knowledge: DatabaseKnowledge): string[] {
  const instances = knowledge.kind === 'known' ? (knowledge.databases[0]?.instances ?? []) : [];
  return instances.filter(({ isPrimary }) => !isPrimary).map(({ node }) => node);
}

/** Returns the nodes that a resource could move to: those that are online and do not run it already. */
export function destinationsFor({ name }: Subject, { members, resources }: ClusterView): string[] {
  const parts = partsOf(name, { resources });
  return members
    .filter(({ state, marks }) => state === 'online' && !marks.includes('witness'))
    .map((member) => member.name)
    .filter((member) => !parts.every(({ copies }) => copies[member] !== undefined));
}
