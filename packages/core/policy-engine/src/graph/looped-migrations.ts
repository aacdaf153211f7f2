import type { ActionGraph, Synapse } from '@holdfast/model';

/**
 * Returns the resources whose live migration is part of a cycle, that is, waits for an action that can run only after
 * the resource has stopped on the source. Pacemaker produces such a graph, and reports it as invalid, when an earlier
 * group member has to restart.
 */
export function loopedMigrations({ synapses }: ActionGraph): ReadonlySet<string> {
  const found = new Set<string>();
  const migrations = synapses.filter(({ action }) => action.operation === 'migrate_to');
  if (migrations.length === 0) return found;
  const byAction = new Map(synapses.map((each) => [each.action.id, each]));
  const open = unreachable(synapses, byAction);
  for (const migration of migrations)
    if (open.has(migration) && waitsForItself(migration, byAction))
      found.add(migration.action.resource?.id ?? '');
  return found;
}

/** Returns the synapses that would never run, because they are in or behind a cycle. */
function unreachable(
  synapses: readonly Synapse[],
  byAction: ReadonlyMap<number, Synapse>,
): ReadonlySet<Synapse> {
  const waits = new Map(synapses.map((each) => [each, each.inputs.filter((id) => byAction.has(id)).length]));
  const after = new Map<number, Synapse[]>();
  for (const each of synapses)
    for (const id of each.inputs) {
      const others = after.get(id);
      if (others) others.push(each);
      else after.set(id, [each]);
    }
  const ready = synapses.filter((each) => waits.get(each) === 0);
  for (let next = ready.pop(); next !== undefined; next = ready.pop()) {
    waits.delete(next);
    for (const successor of after.get(next.action.id) ?? []) {
      const left = (waits.get(successor) ?? 0) - 1;
      waits.set(successor, left);
      if (left === 0) ready.push(successor);
    }
  }
  return new Set(waits.keys());
}

function waitsForItself(start: Synapse, byAction: ReadonlyMap<number, Synapse>): boolean {
  const seen = new Set<number>();
  const open = [...start.inputs];
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    if (id === start.action.id) return true;
    if (seen.has(id)) continue;
    seen.add(id);
    open.push(...(byAction.get(id)?.inputs ?? []));
  }
  return false;
}
