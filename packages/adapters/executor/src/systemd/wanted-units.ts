import { type Configuration, namedAgents } from '@holdfast/model';
import { guardedAgentOf, unitOf } from './unit-name.ts';
import { startedNames, type UnitProperties, unitsIn } from './unit-properties.ts';
import { doesNoWork, isActivator, isTask, partNames } from './wrapper-unit.ts';

/** Mounts and other targets are left alone: they may be the host's own although no unit wants them. */
const RUNS_PROGRAMS = /\.(?:service|socket|path|timer)$/;

/** What is needed to tell the units of a resource from those of the host. */
export interface UnitSource {
  /** Returns nothing if systemd does not respond. */
  readonly show: (names: readonly string[]) => Promise<readonly UnitProperties[] | undefined>;
  readonly configuration?: (() => Configuration | undefined) | undefined;
}

/**
 * Counts as parts of a unit without work of its own, such as a target, the units that run only because it wants them.
 * They are its service although they are not `PartOf` it. A unit belongs to the host if it is a resource itself or if
 * any other unit wants it, even an inactive one: in a shutdown, `multi-user.target` stops before the resources do.
 * @param tree the names of the other units of the same resource
 * @returns undefined if systemd does not respond
 */
export async function withWantedParts(
  unit: UnitProperties,
  tree: readonly string[],
  { show, configuration }: UnitSource,
): Promise<UnitProperties | undefined> {
  const own = [...tree, unit.name, ...partNames(unit)];
  const names = doesNoWork(unit)
    ? startedNames(unit).filter((each) => RUNS_PROGRAMS.test(each) && !own.includes(each))
    : [];
  if (names.length === 0) return unit;
  const shown = await show([...new Set(names)]);
  const triggered = shown && (await show(shown.filter(isActivator).flatMap(partNames)));
  if (!shown || !triggered) return undefined;
  const resources = resourceUnits(configuration?.());
  let wanted = [...shown, ...triggered].filter(
    ({ LoadState, Names }) => LoadState === 'loaded' && !unitsIn(Names).some((each) => resources.has(each)),
  );
  // A unit that stays keeps those that it wants.
  for (let count = -1; count !== wanted.length; ) {
    count = wanted.length;
    const ending = new Set([...own, ...wanted.map(({ name }) => name)]);
    wanted = wanted.filter((each) => wantersOf(each).every((name) => ending.has(name)));
  }
  // Tasks alone would leave nothing to show that the resource runs.
  if (wanted.every(isTask) && partNames(unit).length === 0) return unit;
  const parts = new Set([...unitsIn(unit.ConsistsOf), ...wanted.map(({ name }) => name)]);
  return { ...unit, ConsistsOf: [...parts].join(' ') };
}

function resourceUnits(configuration: Configuration | undefined): Set<string> {
  const agents = configuration ? [...namedAgents(configuration).keys()] : [];
  return new Set(agents.flatMap((each) => unitOf(guardedAgentOf(each)) ?? []));
}

function wantersOf({ WantedBy, RequiredBy, BoundBy, UpheldBy, TriggeredBy }: UnitProperties): string[] {
  return [WantedBy, RequiredBy, BoundBy, UpheldBy, TriggeredBy].flatMap(unitsIn);
}
