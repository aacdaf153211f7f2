import { basename, dirname } from 'node:path';
import { hasOwnRoot, serverCommandOf } from './unit-needs.ts';
import type { UnitProperties } from './unit-properties.ts';

/** Returns the command that tests a server's configuration, given the one that starts it; nothing if there is none. */
type Test = (program: string, args: readonly string[]) => readonly string[] | undefined;

const apache: Test = (program, args) => [program, '-t', ...options(args, '-f', '-d', '-D')];
const mysql: Test = (_, args) => [
  'my_print_defaults',
  ...args.filter((each) => each.startsWith('--defaults-')),
  'mysqld',
];

/** The tests, by the name of the server's program. None of them starts the server or changes its data. */
const TESTS: Readonly<Record<string, Test>> = {
  nginx: (program, args) => [program, '-t', '-q', ...options(args, '-c', '-p')],
  haproxy: (program, args) => [program, '-c', ...options(args, '-f', '-C', '-L')],
  apachectl: apache,
  apache2ctl: apache,
  httpd: apache,
  named: (_, args) => ['named-checkconf', ...options(args, '-t'), ...options(args, '-c').slice(1)],
  smbd: (_, args) => ['testparm', '--suppress-prompt', ...options(args, '-s').slice(1)],
  postmulti: (program) => [program, '-l'],
  prometheus: (program, args) => {
    const own =
      args.find((each) => each.startsWith('--config.file='))?.split('=')[1] ??
      options(args, '--config.file')[1];
    const file = own ?? (program === '/usr/bin/prometheus' ? '/etc/prometheus/prometheus.yml' : undefined);
    // The full test also demands files without which the server starts.
    return file === undefined
      ? undefined
      : [`${dirname(program)}/promtool`, 'check', 'config', '--syntax-only', file];
  },
  pg_ctlcluster: (_, args) => {
    const [, version, name] = /(?:^| )(\d+(?:\.\d)?)[- ](\S+) start/.exec(args.join(' ')) ?? [];
    const file = `--config-file=/etc/postgresql/${version}/${name}/postgresql.conf`;
    return version === undefined
      ? undefined
      : [`/usr/lib/postgresql/${version}/bin/postgres`, '-C', 'port', file];
  },
  mariadbd: mysql,
  mysqld: mysql,
};

/** Whether one of the tests may apply to a unit. */
export function hasKnownServer(unit: UnitProperties): boolean {
  return !hasOwnRoot(unit) && Object.hasOwn(TESTS, basename(serverCommandOf(unit)[0] ?? ''));
}

/**
 * Returns the test of a unit's configuration with the environment of the unit, or undefined if none is known.
 * @param environmentTexts the contents of the unit's environment files
 */
export function configurationTestOf(
  unit: UnitProperties,
  environmentTexts: readonly string[],
):
  | { readonly command: readonly string[]; readonly environment: Readonly<Record<string, string>> }
  | undefined {
  const [program = '', ...words] = serverCommandOf(unit);
  const environment = environmentOf(unit, environmentTexts);
  const expanded = words.map((word) =>
    word.replace(/\$\{?(\w+)\}?/g, (_, name: string) => environment[name] ?? ''),
  );
  const command = hasKnownServer(unit)
    ? TESTS[basename(program)]?.(program, expanded.join(' ').match(/\S+/g) ?? [])
    : undefined;
  return command && { command, environment };
}

/** Returns the given options with their values. */
function options(args: readonly string[], ...names: readonly string[]): string[] {
  return args.flatMap((each, at) => (names.includes(each) ? args.slice(at, at + 2) : []));
}

/** @param texts the contents of the unit's environment files */
export function environmentOf(
  { Environment }: UnitProperties,
  texts: readonly string[],
): Record<string, string> {
  const unquoted = (text: string) => text.replace(/^(["'])(.*)\1$/, '$2');
  const own = (Environment.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? []).map(unquoted);
  const assignments = [...own, ...texts.flatMap((text) => text.split('\n'))].flatMap((line) => {
    const [, name, value = ''] = /^\s*([A-Za-z_]\w*)=(.*?)\s*$/.exec(line) ?? [];
    return name === undefined ? [] : [[name, unquoted(value)] as const];
  });
  return Object.fromEntries(assignments);
}
