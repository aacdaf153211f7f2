import { basename } from 'node:path';
import {
  commandsOf,
  isDown,
  type SystemctlQuery,
  showUnits,
  type UnitProperties,
  unitsIn,
} from '@holdfast/executor';
import { isBelow, readStart } from './host-files.ts';

/** What systemd does for a unit before it runs the unit's program. */
export interface Preparations {
  /** The units that must start first. */
  readonly required: readonly UnitProperties[];
  /** Whether the administrator has the unit run a command first, which may supply any file that it opens itself. */
  readonly hasCommand: boolean;
  /** Whether the administrator has another unit run a command first, which may supply anything. */
  readonly hasUnit: boolean;
}

/** The units of packages prepare only their own state. */
const LOCAL = ['/etc', '/run', '/usr/local'];
const CREATES_NOTHING = /^(?:sleep|true|test|echo|logger|rm|kill|pkill)$/;

/** The result for each reading of a unit. */
const KNOWN = new WeakMap<UnitProperties, Preparations>();

/** Returns the preparations of a unit, or undefined if systemd does not answer. */
export async function preparationsOf(
  unit: UnitProperties,
  query: () => SystemctlQuery | undefined,
): Promise<Preparations | undefined> {
  const known = KNOWN.get(unit);
  if (known) return known;
  const namesIn = (list: string) => unitsIn(list).filter((each) => /\.(?:service|socket)$/.test(each));
  const required = namesIn(`${unit.Requires} ${unit.BindsTo}`);
  const names = [...required, ...namesIn(unit.Wants)];
  const ask = names.length > 0 ? query() : undefined;
  const started = names.length > 0 ? ask && (await showUnits(ask, names, { hasCommands: false })) : new Map();
  if (started === undefined) return undefined;
  const prepares = (each: UnitProperties) =>
    each.Type === 'oneshot' && isDown(each) && isBelow(each.FragmentPath, LOCAL);
  const preparations = {
    required: required.flatMap((name) => started.get(name) ?? []),
    hasCommand: await hasLocalCommand(unit),
    hasUnit: [...started.values()].some(prepares),
  };
  KNOWN.set(unit, preparations);
  return preparations;
}

async function hasLocalCommand(unit: UnitProperties): Promise<boolean> {
  const main = commandsOf(unit).at(-1)?.[0];
  const earlier = [
    ...`${unit.ExecStartPre}\n${unit.ExecStart}`.matchAll(/^\{ path=(.+?) ; argv\[\]=(.*?) ;/gm),
  ];
  // A server that calls itself first tests its configuration. An interpreter may run anything.
  const isTest = (program: string, words: string) =>
    program === main && / -[tc]\b/.test(words) && !/sh$|python/.test(program);
  const mayCreate = ([, program = '', words = '']: RegExpExecArray) =>
    !isTest(program, words) && !CREATES_NOTHING.test(basename(program));
  if (!earlier.slice(0, -1).some(mayCreate)) return false;
  for (const path of [unit.FragmentPath, ...unit.DropInPaths.split(' ')])
    if (isBelow(path, LOCAL) && /^\s*ExecStart(?:Pre)?\s*=/m.test((await readStart(path)) ?? '')) return true;
  return false;
}
