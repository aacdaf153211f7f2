import { type Configuration, namedAgents } from '@holdfast/model';
import { guardedAgentOf, unitOf } from './unit-name.ts';
import { startedNames, type UnitProperties, unitsIn } from './unit-properties.ts';
import { doesNoWork, isActivator, partNames } from './wrapper-unit.ts';

/** Mounts are left alone: they may be the host's own although no unit wants them. */
const STARTS_PROGRAMS = /\.(?:service|socket|path|timer|target)$/;

/**
 * The units that a resource without work of its own, such as a target, starts although they are not `PartOf` it. They
 * are guarded and stopped with it. They are not monitored, because systemd lets a wanted unit fail or exit.
 */
export interface WantedUnits {
  /** Those that may have a guard for the resource's sake, and therefore need its permit. */
  readonly permitted: readonly string[];
  /** Those of them that no other unit wants, even an inactive one: in a shutdown, `multi-user.target` stops first. */
  readonly own: readonly string[];
}

/**
 * @param tree the resource's unit and its parts
 * @param show returns the state of units
 */
export async function wantedUnits(
  tree: readonly UnitProperties[],
  show: (names: readonly string[]) => Promise<readonly UnitProperties[]>,
  configuration: Configuration | undefined,
): Promise<WantedUnits> {
  const parts = tree.map(({ name }) => name);
  const seen = new Set(parts);
  const found: UnitProperties[] = [];
  for (let names = tree.filter(doesNoWork).flatMap(startedNames); ;) {
    const unread = [...new Set(names)].filter((each) => STARTS_PROGRAMS.test(each) && !seen.has(each));
    if (unread.length === 0) break;
    for (const each of unread) seen.add(each);
    const resources = resourceUnits(configuration);
    const shown = (await show(unread)).filter((each) => !belongsElsewhere(each, resources, seen));
    found.push(...shown);
    names = shown.flatMap((each) => [
      ...(doesNoWork(each) ? startedNames(each) : []),
      ...(isActivator(each) ? partNames(each) : []),
    ]);
  }
  let own = found;
  // A unit that stays keeps those that it wants.
  for (let count = -1; count !== own.length;) {
    count = own.length;
    const ending = new Set([...parts, ...own.map(({ name }) => name)]);
    own = own.filter((each) => wantersOf(each).every((name) => ending.has(name)));
  }
  return { permitted: found.map(({ name }) => name), own: own.map(({ name }) => name) };
}

/** Whether a unit is a resource or a part of another unit, or is the host's although no unit wants it. */
function belongsElsewhere(
  unit: UnitProperties,
  resources: ReadonlySet<string>,
  tree: ReadonlySet<string>,
): boolean {
  const { name, LoadState, Names, PartOf, BusName, FragmentPath } = unit;
  return (
    LoadState !== 'loaded' ||
    unitsIn(Names).some((each) => resources.has(each)) ||
    unitsIn(PartOf).some((each) => !tree.has(each)) ||
    // D-Bus starts such a service for any client.
    BusName !== '' ||
    // A packaged target, such as network-online.target, stands for a state of the host.
    (name.endsWith('.target') && !FragmentPath.startsWith('/etc/'))
  );
}

function resourceUnits(configuration: Configuration | undefined): Set<string> {
  const agents = configuration ? [...namedAgents(configuration).keys()] : [];
  return new Set(agents.flatMap((each) => unitOf(guardedAgentOf(each)) ?? []));
}

function wantersOf({ WantedBy, RequiredBy, BoundBy, UpheldBy, TriggeredBy }: UnitProperties): string[] {
  return [WantedBy, RequiredBy, BoundBy, UpheldBy, TriggeredBy].flatMap(unitsIn);
}
