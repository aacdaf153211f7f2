import { existsSync } from 'node:fs';
import { startedNames, type UnitProperties, unitsIn } from './unit-properties.ts';

/** A line of ExecStart whose program does no work. */
const NO_WORK = /^\{ path=(?:\S*\/)?(?:true|echo) ;/;

/**
 * Returns the units that belong to a unit without a process of its own. A stop propagates to them, but systemctl does
 * not wait for them, and their failure does not propagate back. See `PartOf=` in systemd.unit(5). The part
 * of a timer is its job, and that of a socket or path is the unit that it activates.
 */
export function partNames(unit: UnitProperties): string[] {
  if (isTimer(unit)) return unitsIn(unit.Triggers);
  // The services of single connections come and go, so `SystemctlSession` looks for them when they matter.
  if (isActivator(unit)) return unit.Accept === 'yes' ? [] : unitsIn(unit.Triggers);
  return unit.Type === 'oneshot' || unit.name.endsWith('.target') ? unitsIn(unit.ConsistsOf).sort() : [];
}

/** Returns those of its parts that a unit starts. */
export function startedPartNames(unit: UnitProperties): string[] {
  const started = startedNames(unit);
  return partNames(unit).filter((each) => started.includes(each));
}

/**
 * Whether a unit only stands for its parts, as Debian's postgresql.service does for the instances of postgresql@.service.
 * One with a command of its own, such as nfs-server.service, is a service even if a part fails.
 */
export function isWrapper(unit: UnitProperties): boolean {
  if (!doesNoWork(unit)) return false;
  if (startedPartNames(unit).length > 0) return true;
  // While no instance is configured, only the template beside it shows what the unit is for.
  return unit.Type === 'oneshot' && existsSync(unit.FragmentPath.replace(/\.service$/, '@.service'));
}

/** Whether a unit can do no more than start others. */
export function doesNoWork({ name, Type, ExecStart }: UnitProperties): boolean {
  if (Type !== 'oneshot') return name.endsWith('.target');
  return ExecStart.split('\n').every((line) => line === '' || NO_WORK.test(line));
}

/** Returns the name of the units that a wrapper stands for, with a placeholder for the instance. */
export function instancePattern({ name }: Pick<UnitProperties, 'name'>): string {
  return name.replace(/\.service$/, '@INSTANCE');
}

export function isTimer({ name }: Pick<UnitProperties, 'name'>): boolean {
  return name.endsWith('.timer');
}

/** Whether a unit starts another one on demand. */
export function isActivator({ name }: Pick<UnitProperties, 'name'>): boolean {
  return /\.(?:socket|path|automount)$/.test(name);
}

/** Returns the other units that do a unit's work: the parts that a wrapper starts, or what a unit triggers. */
export function workingPartNames(unit: UnitProperties): string[] {
  if (isTimer(unit) || isActivator(unit)) return partNames(unit);
  return isWrapper(unit) ? startedPartNames(unit) : [];
}

/** Returns those of the known units that do a unit's work, including the parts of a wrapper inside a wrapper. */
export function workingParts(
  unit: UnitProperties,
  known: ReadonlyMap<string, UnitProperties>,
): UnitProperties[] {
  const names = new Set(workingPartNames(unit));
  // The loop also visits the names that it adds, each once, so it ends although units may be parts of each other.
  for (const name of isTimer(unit) ? [] : names) {
    const part = known.get(name);
    if (part && isWrapper(part)) for (const inner of startedPartNames(part)) names.add(inner);
  }
  names.delete(unit.name);
  return [...names].flatMap((name) => known.get(name) ?? []);
}
