import { FENCE_SBD, type FencingLevel, isSameNodeName } from '@holdfast/model';
import { Pattern } from '@holdfast/text';
import { deviceAgainst } from './device-rules.ts';
import { switchesOutlets } from './fence-agent-traits.ts';
import { canConfirm, canFence, type FenceAction, type FenceDevice } from './fence-device.ts';

/** One fencing level. All of its devices must succeed, in order. */
export type DeviceLevel = readonly FenceDevice[];

/** What the log says about a target, as far as it decides between the levels. */
export interface TargetState {
  /** Whether the target may not read a poison pill. */
  readonly lacksSbd?: boolean;
  /** Whether it holds a resource that fabric fencing would not release (rule 18). */
  readonly needsPower?: boolean;
}

/** The inputs that determine which devices may fence a target. */
export interface TopologyQuery extends TargetState {
  readonly target: string;
  /** The target's node attributes, for levels that select targets by attribute. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly levels: readonly FencingLevel[];
  readonly devices: readonly FenceDevice[];
  /** The requested action. Default: a fencing action rather than unfencing. */
  readonly action?: FenceAction;
}

/**
 * Returns the levels to try for a target, in order. If the fencing topology has levels for the target, only those are
 * used; otherwise each capable device forms its own level, except that all outlets form one. A level is skipped if one
 * of its devices is missing or cannot confirm the target. Unfencing ignores the topology and uses every device that
 * unfences.
 */
export function levelsFor(query: TopologyQuery): DeviceLevel[] {
  if (query.action === 'on') return candidateLevels(query);
  const levels = candidateLevels(query).filter(
    (level) => hasFencingEffect(level) && !(query.lacksSbd && level.some(({ agent }) => agent === FENCE_SBD)),
  );
  // The first success ends the fencing, and that of a fabric would leave those resources blocked.
  return query.needsPower
    ? levels.sort((left, right) => Number(cutsPower(right)) - Number(cutsPower(left)))
    : levels;
}

export function cutsPower(level: DeviceLevel): boolean {
  return level.some(({ traits }) => traits.effect === 'power');
}

/** Returns whether the fencing topology has levels for the target. */
export function hasTopology(query: TopologyQuery): boolean {
  return levelsOf(query).length > 0;
}

/** Returns whether a level really fences. A level that only checks or notifies confirms nothing. */
function hasFencingEffect(level: DeviceLevel): boolean {
  return level.some(({ traits }) => traits.effect !== 'nothing');
}

function candidateLevels(query: TopologyQuery): DeviceLevel[] {
  const able = query.devices.flatMap((device) => deviceAgainst(device, query.target, canFence) ?? []);
  const unfencing = able.filter(({ traits }) => traits.unfences);
  if (query.action === 'on' && unfencing.length > 0) return [unfencing];
  const own = levelsOf(query);
  if (own.length === 0) {
    able.sort((left, right) => right.priority - left.priority);
    // A host with redundant power supplies keeps running on any one of its outlets.
    return [...Map.groupBy(able, (device) => switchesOutlets(device.agent) || device).values()];
  }
  const ordered = [...own].sort((left, right) => Number(left.index) - Number(right.index));
  const usable = query.devices.flatMap((device) => deviceAgainst(device, query.target, canConfirm) ?? []);
  const levels: DeviceLevel[] = [];
  for (const level of ordered) {
    const names = level.devices.split(',').map((name) => name.trim());
    const devices = names.map((name) => usable.find(({ id }) => id === name));
    if (devices.every((device) => device !== undefined)) levels.push(devices);
  }
  return levels;
}

/** Returns the levels that name the target, or else those of the first matching pattern or attribute. */
function levelsOf({ target, attributes, levels }: TopologyQuery): readonly FencingLevel[] {
  const named = levels.filter((level) => level.target !== undefined && isSameNodeName(level.target, target));
  if (named.length > 0) return named;
  const first = levels.find((level) => matchesTarget(level, target, attributes));
  return first === undefined ? [] : levels.filter((level) => hasSameSelector(level, first));
}

function matchesTarget(
  level: FencingLevel,
  target: string,
  attributes: TopologyQuery['attributes'],
): boolean {
  if (level.target !== undefined) return false;
  if (level.targetPattern !== undefined) {
    const pattern = Pattern.parse(level.targetPattern);
    return pattern instanceof Pattern && pattern.test(target);
  }
  if (level.targetAttribute === undefined) return false;
  return attributes.get(level.targetAttribute) === level.targetValue;
}

function hasSameSelector(left: FencingLevel, right: FencingLevel): boolean {
  return (
    left.target === right.target &&
    left.targetPattern === right.targetPattern &&
    left.targetAttribute === right.targetAttribute &&
    left.targetValue === right.targetValue
  );
}
