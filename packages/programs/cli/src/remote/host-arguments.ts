import { HoldfastError } from '@holdfast/model';
import { type OptionRule, scanArguments } from '@holdfast/text';
import type { RemoteNode } from './remote-node.ts';

/** Commands that pass their arguments on to another program, which may have a `--host` of its own. */
const PASSING_ON = ['tool', 'dev', 'complete'];

/** Removes the given options from the arguments, and returns their values. @throws HoldfastError USAGE */
export function takeOptions(
  argv: readonly string[],
  names: readonly string[],
): { readonly given: ReadonlyMap<string, string>; readonly rest: readonly string[] } {
  const given = new Map<string, string>();
  const rest: string[] = [];
  const rules = names.map((name): OptionRule => ({ names: [name], value: 'text' }));
  let taken = 0;
  for (const { start, end, option } of scanArguments(argv, rules)) {
    const word = argv[start] ?? '';
    if (word === '--') break;
    taken = end;
    if (option?.rule) {
      const { name, value } = option;
      if (!value) refuse(`--${name} requires a value`);
      if (given.has(name)) refuse(`--${name} is given more than once`);
      given.set(name, value);
    } else if (rest.push(word) > 1 && PASSING_ON.includes(rest[0] ?? '')) break;
  }
  return { given, rest: [...rest, ...argv.slice(taken)] };
}

/**
 * Extracts `--host`, and `--socket` as a path on that host. Returns undefined if `--host` belongs to another program.
 * @throws HoldfastError USAGE
 */
export function takeHost(
  argv: readonly string[],
): { readonly node: RemoteNode; readonly rest: readonly string[] } | undefined {
  const { given, rest } = takeOptions(argv, ['host', 'socket']);
  const host = given.get('host');
  if (host === undefined) return undefined;
  // ssh would read a leading dash as an option, and it substitutes the name into the user's ProxyCommand.
  if (!/^[\w[][\w.:@%+/[\]-]*$/.test(host) || /[@/]-|@$/.test(host))
    refuse(`invalid host "${host}": expected [USER@]NODE, as for ssh`);
  const socket = given.get('socket');
  if (socket !== undefined && !canForward(socket))
    refuse('with --host, --socket must be an absolute path on the node, without any of : % $ \\');
  return { node: { host, socket }, rest };
}

/** Returns whether `ssh -L` reads a path literally. */
export function canForward(path: string): boolean {
  return /^\/[^:%$\\]*$/.test(path);
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
