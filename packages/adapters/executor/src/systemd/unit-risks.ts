import type { UnitRisk } from '@holdfast/model';
import { showUnits } from './known-units.ts';
import { unitOf } from './unit-name.ts';
import { isDown, type SystemctlQuery, startedNames, type UnitProperties, unitsIn } from './unit-properties.ts';
import {
  instancePattern,
  isWrapper,
  startedPartNames,
  workingPartNames,
  workingParts,
} from './wrapper-unit.ts';

type Units = ReadonlyMap<string, UnitProperties>;
type Finding = Omit<UnitRisk, 'agent'>;

/**
 * Returns what could start the units of these agents behind the cluster's back, and the wrappers that start nothing.
 * Returns undefined if systemd does not respond.
 * @param configured all agents of the cluster. A socket that is itself a resource is no risk.
 */
export async function unitRisks(
  query: SystemctlQuery,
  agents: readonly string[],
  configured: readonly string[],
): Promise<UnitRisk[] | undefined> {
  const units = await readUnits(query, agents);
  return units && risksAmong(units, agents, configured);
}

/** Returns the units of these agents with their parts and triggers, or undefined if systemd does not respond. */
export async function readUnits(
  query: SystemctlQuery,
  agents: readonly string[],
): Promise<Units | undefined> {
  const names = agents.flatMap((each) => unitOf(each) ?? []);
  const countParts = (units: Units) =>
    names.flatMap((name) => units.get(name) ?? []).flatMap((each) => workingParts(each, units)).length;
  let units = await withRelatives(query, await showUnits(query, names));
  // Each further step reaches the triggers of the parts that the last one has found, and their own parts.
  for (let count = -1; units && count < countParts(units); units = await withRelatives(query, units))
    count = countParts(units);
  return units;
}

/** Like `unitRisks`, for units that have been read. */
export function risksAmong(
  units: Units,
  agents: readonly string[],
  configured: readonly string[],
): UnitRisk[] {
  const managed = new Set([...agents, ...configured].map(unitOf));
  return agents.flatMap((agent) => {
    const unit = units.get(unitOf(agent) ?? '');
    const found = unit ? findingsOf(unit, units) : [];
    return found.flatMap((each) =>
      each.unit !== unit?.name && managed.has(each.unit) ? [] : { agent, ...each },
    );
  });
}

async function withRelatives(query: SystemctlQuery, units: Units | undefined): Promise<Units | undefined> {
  if (units === undefined) return undefined;
  const related = [...units.values()].flatMap((each) => [
    ...workingPartNames(each),
    ...unitsIn(each.PartOf),
    ...unitsIn(each.TriggeredBy),
  ]);
  const more = await showUnits(
    query,
    related.filter((name) => !units.has(name)),
  );
  return more && new Map([...units, ...more]);
}

function findingsOf(unit: UnitProperties, units: Units): Finding[] {
  const lookUp = (names: readonly string[]) => names.flatMap((name) => units.get(name) ?? []);
  const parts = isWrapper(unit) ? workingParts(unit, units) : [];
  const family = [unit, ...parts];
  const wrappers = lookUp(unitsIn(unit.PartOf)).filter((each) => startedNames(each).includes(unit.name));
  // Enabling a part may only have attached it to the wrapper.
  const independent = parts.filter(({ WantedBy }) =>
    unitsIn(WantedBy).some((name) => !family.some((each) => each.name === name && isWrapper(each))),
  );
  const enabled = [unit, ...wrappers, ...independent].filter(isEnabled);
  const empty = family.filter((each) => isWrapper(each) && startedPartNames(each).length === 0);
  return [
    ...enabled.map(({ name }): Finding => ({ kind: 'enabled', unit: name })),
    ...family.flatMap((service) =>
      lookUp(unitsIn(service.TriggeredBy)).flatMap((trigger) => triggerFinding(service, trigger) ?? []),
    ),
    ...empty.map((each): Finding => ({ kind: 'empty-wrapper', unit: instancePattern(each) })),
  ];
}

function triggerFinding(service: UnitProperties, trigger: UnitProperties): Finding | undefined {
  const stopsWithService = !isDown(service) && unitsIn(trigger.PartOf).includes(service.name);
  if (!isEnabled(trigger) && (isDown(trigger) || stopsWithService)) return undefined;
  const isNeeded = startedNames(service).includes(trigger.name);
  return { kind: isNeeded ? 'needed-trigger' : 'trigger', unit: trigger.name };
}

/** A unit that systemd generates, as from an init script or from fstab, is enabled if a target pulls it in. */
function isEnabled({ UnitFileState, WantedBy, RequiredBy }: UnitProperties): boolean {
  if (UnitFileState !== 'generated') return UnitFileState === 'enabled';
  return [WantedBy, RequiredBy].flatMap(unitsIn).some((name) => name.endsWith('.target'));
}
