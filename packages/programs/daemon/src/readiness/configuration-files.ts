import { basename } from 'node:path';
import {
  environmentFilesOf,
  neededFiles,
  processesOf,
  serverCommandOf,
  type UnitProperties,
} from '@holdfast/executor';
import { hasKnownFiles, serverFilesOf } from './server-files.ts';
import { stockServerOf } from './stock-agents.ts';
import type { Subject } from './subjects.ts';

/*
 * Where no test loads a server's configuration, the only evidence is that the active node runs with the same one.
 */

/** The servers whose test loads all that their start does. */
const FULLY_TESTED = /^(?:nginx|haproxy|apache2?ctl|httpd)$/;

export interface UntestedFiles {
  /** The patterns of the configuration files. */
  readonly configuration: readonly string[];
  /** The files in which dpkg lists further configuration files. */
  readonly packageLists: readonly string[];
  /** Further files that a start reads. Their content may differ, as it does during an upgrade. */
  readonly needed: readonly string[];
  /** Its processes on this host. They show which programs a wrapper or a script has started. */
  readonly processes: readonly number[];
}

/** Returns the files of a resource that none of its tests reads. */
export function untestedFiles(
  { agent, test, parameters }: Subject,
  units: readonly UnitProperties[],
): UntestedFiles {
  if (!test.isEnabled || test.command !== undefined)
    return { configuration: [], packageLists: [], needed: [], processes: [] };
  const server = stockServerOf(agent);
  const command = agent === 'ocf:holdfast:service' ? parameters?.command : undefined;
  const ofAgent = command
    ? serverFilesOf(command.replace(/^\s*(?:exec\s+)?/, '').split(/[\s"']+/))
    : (server?.configuration?.(parameters ?? {}) ?? []);
  return {
    configuration: [...new Set([...ofAgent, ...units.flatMap(configurationOf)])],
    packageLists: units.flatMap(packageListOf),
    needed: [
      ...(server?.needed?.(parameters ?? {}) ?? []),
      ...units.flatMap((unit) => neededFiles(unit, []).map(({ path }) => path)),
    ],
    processes: units.flatMap(processesOf),
  };
}

function configurationOf(unit: UnitProperties): string[] {
  if (!isUntested(unit)) return [];
  return [...serverFilesOf(serverCommandOf(unit)), ...environmentFilesOf(unit).map(({ path }) => path)];
}

/** A program may read files that its command does not name. Debian usually names a unit after its package. */
function packageListOf(unit: UnitProperties): string[] {
  const [, name] = /^(?:\/usr)?\/lib\/systemd\/system\/(.+?)@?\.service$/.exec(unit.FragmentPath) ?? [];
  const isNeeded = name !== undefined && isUntested(unit) && !hasKnownFiles(serverCommandOf(unit)[0] ?? '');
  return isNeeded ? [`/var/lib/dpkg/info/${name}.conffiles`] : [];
}

function isUntested(unit: UnitProperties): boolean {
  const [program] = serverCommandOf(unit);
  return program !== undefined && !FULLY_TESTED.test(basename(program));
}
