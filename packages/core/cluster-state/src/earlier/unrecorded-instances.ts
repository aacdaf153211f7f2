/**
 * Below feature level 8, anonymous instances and shared promoted roles may have no ownership records, so applying a
 * change that makes them exclusive creates the records. The classification in this file is part of formats 1 to 7.
 */

import {
  type BlockById,
  type Configuration,
  parseBoolean,
  primitivesOf,
  promotedOwnership,
  type Resource,
  resourceBlocks,
} from '@holdfast/model';
import type { StateFields } from '../replicated/state-fields.ts';

/** Lowest feature level with records for the instance of a clone with `clone-max=1`, and for removed instances. */
const CLONE_OWNERS_LEVEL = 7;

type Kind = Partial<Record<'exclusive' | 'unique' | 'single' | 'singlePromoted' | 'device', boolean>>;

/** Makes lost nodes owners of the instances that the change to `after` makes exclusive or removes. */
export function guardUnrecordedInstances(state: StateFields, index: number, after: Configuration): void {
  const before = state.configuration.configuration;
  if (!changedContainer(before.resources, after.resources)) return;
  const exclusive: string[] = [];
  const removed: string[] = [];
  const kinds = kindsOf(after);
  for (const [id, was] of kindsOf(before)) {
    if (was.exclusive) continue;
    const is = kinds.get(id);
    if (is?.exclusive) exclusive.push(id);
    else if (is?.singlePromoted && !was.singlePromoted) exclusive.push(promotedOwnership(id));
    if (state.featureLevel < CLONE_OWNERS_LEVEL) continue;
    if (is?.single && !was.single) exclusive.push(id);
    if (!was.unique && !was.device && (is === undefined || is.unique)) removed.push(id);
  }
  for (const member of [...state.members.values()]) {
    const { name: node, incarnation, status } = member;
    // An older daemon that has not seen the change keeps feeding its watchdog, so each must announce it again.
    if (exclusive.length > 0 && member.watchdogMs !== null) state.updateNode(member, { watchdogMs: null });
    if (status !== 'lost' || member.witness) continue;
    for (const instance of [...exclusive, ...removed])
      state.ownershipRecords.add(index, { instance, node, incarnation });
  }
}

function kindsOf(configuration: Configuration): Map<string, Kind> {
  const blockById = resourceBlocks(configuration);
  const kinds = new Map<string, Kind>();
  for (const top of configuration.resources) {
    const kind = kindOf(top, blockById);
    for (const each of primitivesOf(top))
      kinds.set(
        each.id,
        each.class === 'stonith' ? { ...kind, exclusive: false, single: false, device: true } : kind,
      );
  }
  return kinds;
}

function kindOf(top: Resource, blockById: BlockById): Kind {
  if (top.kind === 'bundle') {
    const { attributes } = top.container;
    return { singlePromoted: Number(attributes['promoted-max'] ?? attributes.masters) === 1 };
  }
  if (top.kind !== 'clone') return { exclusive: true };
  const pairs = top.meta.flatMap(
    (block) => (block.idRef === undefined ? block : blockById(block.idRef))?.pairs ?? [],
  );
  const values = (...names: string[]) =>
    pairs.filter(({ name }) => name !== undefined && names.includes(name)).map(({ value = '' }) => value);
  const flag = (name: string) => values(name).some((value) => parseBoolean(value) ?? false);
  const promotedLimits = values('promoted-max', 'master-max').map(Number);
  const hasOnePromoted = promotedLimits.length === 0 || promotedLimits.some((value) => !(value > 1));
  const limits = values('clone-max');
  const unique = flag('globally-unique');
  return {
    unique,
    singlePromoted: (top.legacyMaster === true || flag('promotable')) && hasOnePromoted,
    single: !unique && limits.length > 0 && limits.every((value) => Number(value) === 1),
  };
}

/** Returns true if a clone or bundle changed. Most changes touch none, and need no further analysis. */
function changedContainer(before: readonly Resource[], after: readonly Resource[]): boolean {
  if (before === after) return false;
  const changed = before.filter((each, at) => isContainer(each) && after[at] !== each);
  if (changed.length === 0) return false;
  const kept = new Set(after);
  return changed.some((each) => !kept.has(each));
}

function isContainer({ kind }: Resource): boolean {
  return kind === 'clone' || kind === 'bundle';
}
