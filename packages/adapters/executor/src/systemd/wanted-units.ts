import type { UnitOperation } from './unit-operation.ts';
import { startedNames, type UnitProperties, unitsIn } from './unit-properties.ts';
import { type UnitTree, unitsOf } from './unit-verdict.ts';
import { doesNoWork } from './wrapper-unit.ts';

/** Mounts and other targets are left alone: they may be the host's own although no unit wants them. */
const RUNS_PROGRAMS = /\.(?:service|socket|path|timer)$/;

/**
 * Returns the units that run only because a resource without work of its own, such as a target, wants them. systemd
 * does not stop them with it unless they are `PartOf` it. A unit belongs to the host if it is a resource itself or if
 * any other unit wants it, even an inactive one: in a shutdown, `multi-user.target` stops before the resources do.
 */
export async function solelyWantedNames(
  { session, permits }: UnitOperation,
  tree: UnitTree,
): Promise<string[]> {
  const own = unitsOf(tree).map(({ name }) => name);
  const names = new Set(unitsOf(tree).filter(doesNoWork).flatMap(startedNames));
  let wanted: UnitProperties[][] = [];
  for (const name of names)
    if (RUNS_PROGRAMS.test(name) && !own.includes(name)) wanted.push(unitsOf(await session.read(name)));
  // A unit that stays keeps those that it wants.
  for (;;) {
    const ending = new Set([...own, ...wanted.flat().map(({ name }) => name)]);
    const isNeeded = (unit: UnitProperties) =>
      permits.isHeld(unit.name) || wantersOf(unit).some((each) => !ending.has(each));
    const unneeded = wanted.filter((units) => !units.some(isNeeded));
    if (unneeded.length === wanted.length) return [...ending].filter((each) => !own.includes(each));
    wanted = unneeded;
  }
}

function wantersOf({ WantedBy, RequiredBy, BoundBy, UpheldBy, TriggeredBy }: UnitProperties): string[] {
  return [WantedBy, RequiredBy, BoundBy, UpheldBy, TriggeredBy].flatMap(unitsIn);
}
