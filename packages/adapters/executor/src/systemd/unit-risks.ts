import type { UnitRisk } from '@holdfast/protocol';
import { showUnits } from './known-units.ts';
import { unitOf } from './unit-name.ts';
import type { SystemctlQuery, UnitProperties } from './unit-properties.ts';
import {
  instancePattern,
  isWrapper,
  startedPartNames,
  workingPartNames,
  workingParts,
} from './wrapper-unit.ts';

type Units = ReadonlyMap<string, UnitProperties>;

/** Returns the wrappers of these agents that start nothing, or undefined if systemd does not respond. */
export async function unitRisks(
  query: SystemctlQuery,
  agents: readonly string[],
): Promise<UnitRisk[] | undefined> {
  const units = await readUnits(query, agents);
  return units && risksAmong(units, agents);
}

/** Returns the units of these agents with their parts, or undefined if systemd does not respond. */
export async function readUnits(
  query: SystemctlQuery,
  agents: readonly string[],
): Promise<Units | undefined> {
  const units = new Map<string, UnitProperties>();
  for (let unread = agents.flatMap((each) => unitOf(each) ?? []); ;) {
    const shown = await showUnits(query, unread);
    if (shown === undefined) return undefined;
    if (shown.size === 0) return units;
    for (const [name, unit] of shown) units.set(name, unit);
    unread = [...shown.values()].flatMap(workingPartNames).filter((name) => !units.has(name));
  }
}

/** Like `unitRisks`, for units that have been read. */
export function risksAmong(units: Units, agents: readonly string[]): UnitRisk[] {
  return agents.flatMap((agent): UnitRisk[] => {
    const unit = units.get(unitOf(agent) ?? '');
    if (unit === undefined) return [];
    return (isWrapper(unit) ? [unit, ...workingParts(unit, units)] : [])
      .filter((each) => isWrapper(each) && startedPartNames(each).length === 0)
      .map((each) => ({ agent, kind: 'empty-wrapper', unit: instancePattern(each) }));
  });
}
