import { basename } from 'node:path';
import {
  environmentFilesOf,
  neededFiles,
  processesOf,
  serverCommandOf,
  type UnitProperties,
} from '@holdfast/executor';
import { BIND_FILES, MYSQL_FILES, stockServerOf } from './stock-agents.ts';
import type { Subject } from './subjects.ts';

/*
 * Where no test loads a server's configuration, the only evidence is that the active node runs with the same one.
 */

/** The servers whose test loads all that their start does. */
const FULLY_TESTED = /^(?:nginx|haproxy|apache2?ctl|httpd)$/;

const BY_PROGRAM: Readonly<Record<string, (args: readonly string[]) => readonly string[]>> = {
  mariadbd: () => MYSQL_FILES,
  mysqld: () => MYSQL_FILES,
  named: () => BIND_FILES,
  prometheus: () => ['/etc/prometheus/prometheus.yml'],
  smbd: () => ['/etc/samba/smb.conf'],
  postmulti: () => ['/etc/postfix/*.cf'],
  'avahi-daemon': () => ['/etc/avahi/avahi-daemon.conf'],
  pg_ctlcluster: (args) => {
    const [, version, name] = /(?:^| )(\d+(?:\.\d)?)[- ](\S+) start/.exec(args.join(' ')) ?? [];
    return version === undefined ? [] : [`/etc/postgresql/${version}/${name}`];
  },
};

export interface UntestedFiles {
  /** The patterns of the configuration files. */
  readonly configuration: readonly string[];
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
  if (!test.isEnabled || test.command !== undefined) return { configuration: [], needed: [], processes: [] };
  const server = stockServerOf(agent);
  const ofAgent = server?.configuration?.(parameters ?? {}) ?? [];
  return {
    configuration: [...new Set([...ofAgent, ...units.flatMap(configurationOf)])],
    needed: [
      ...(server?.needed?.(parameters ?? {}) ?? []),
      ...units.flatMap((unit) => neededFiles(unit, []).map(({ path }) => path)),
    ],
    processes: units.flatMap(processesOf),
  };
}

function configurationOf(unit: UnitProperties): string[] {
  const [program, ...args] = serverCommandOf(unit);
  const name = basename(program ?? '');
  if (program === undefined || FULLY_TESTED.test(name)) return [];
  const usual = [`/etc/${name}.conf`, `/etc/${name}d.conf`, `/etc/${name}/*.conf`];
  return [
    ...(Object.hasOwn(BY_PROGRAM, name) ? (BY_PROGRAM[name]?.(args) ?? []) : usual),
    ...args.flatMap((each) => /(?:^|=)(\/etc\/[\w./@+-]+)$/.exec(each)?.[1] ?? []),
    ...environmentFilesOf(unit).map(({ path }) => path),
  ];
}
