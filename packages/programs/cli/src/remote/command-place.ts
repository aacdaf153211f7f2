import { takeFlags } from '@holdfast/admin';
import { translatePcs } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import { cibFileOf } from '../command/cib-selection.ts';
import { takeOptions } from './host-arguments.ts';
import { lineForNode, localOnlyError, type RemoteNode } from './remote-node.ts';
import { SSH_FAILED, sessionArguments, sshFailed, startSsh } from './ssh-process.ts';

/** A longer argument of `cluster join` is a join token. */
const MAX_WORD_CHARS = 80;

/** Where a command runs with `--host`: here with the node's socket forwarded, on the node, or not at all. */
export type Place = 'here' | 'node' | 'refused';

/** The commands that depend on the machine where they run, by id. All others need only the control socket. */
export const PLACES: Readonly<Record<string, Place>> = {
  // It checks whether a Pacemaker on the node still manages the resources.
  maintenance: 'node',
  // It probes the new addresses, which may be reachable only within the cluster.
  'node:address': 'node',
  // It records the name of the user.
  'node:confirm': 'node',
  // It takes a closed socket to mean that the daemon has exited.
  'cluster:stop': 'node',
  // It probes whether the other nodes are still running, and records the name of the user.
  'cluster:recover': 'node',
  // It runs a program on the node that it drains.
  'node:drain': 'refused',
  // These take paths, which could be meant on either machine, or need root on the node.
  'cluster:init': 'refused',
  'cluster:join': 'refused',
  'agent:new': 'refused',
  'agent:build': 'refused',
  'agent:test': 'refused',
  'agent:docs': 'refused',
  'import:pacemaker': 'refused',
  'import:keepalived': 'refused',
  dev: 'refused',
};

/** Returns where a command runs. */
export function placeOf(id: string, args: readonly string[]): Place {
  if (id === 'pcs') return controlsDaemon(args) ? 'node' : 'here';
  return Object.hasOwn(PLACES, id) ? (PLACES[id] ?? 'here') : 'here';
}

/** Returns whether the arguments of pcs are `cluster start` or `cluster stop`. */
function controlsDaemon(args: readonly string[]): boolean {
  try {
    return 'action' in translatePcs(takeFlags(args[0] === '-f' ? args.slice(2) : args).words);
  } catch (error) {
    // The command itself reports invalid arguments.
    if (error instanceof HoldfastError) return false;
    throw error;
  }
}

/**
 * Returns a function that runs the command on the node, or undefined if it runs here.
 * @throws HoldfastError USAGE if it can do neither
 */
export function runnerOnNode(
  node: RemoteNode,
  id: string,
  argv: readonly string[],
): (() => Promise<void>) | undefined {
  const place = placeOf(id, argv);
  if (place === 'here') return undefined;
  // The shell adds the forwarded socket to each command, or the file of a shadow CIB, which is on this machine.
  const { given, rest } = takeOptions(argv, ['socket', 'file']);
  const command = id.split(':');
  if (place === 'refused') {
    // `cluster join` prompts for a missing token, so the secret need not be repeated in a message.
    throw localOnlyError(
      node,
      command,
      id === 'cluster:join' ? rest.filter((each) => each.length <= MAX_WORD_CHARS) : rest,
    );
  }
  if (cibFileOf(Object.fromEntries(given)) !== undefined) return undefined;
  return () => runOnNode(node, command, rest);
}

/** Runs a command on the node with this terminal, and adopts its exit code. @throws HoldfastError NOT_CONNECTED */
export async function runOnNode(
  node: RemoteNode,
  command: readonly string[],
  args: readonly string[],
): Promise<void> {
  // Without a terminal, these commands read no input, and ssh would consume the following lines of a script.
  const hasTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
  const wasReading = hasTerminal && process.stdin.readableFlowing === true;
  if (wasReading) process.stdin.pause();
  const session = sessionArguments(node, lineForNode(node, command, args), hasTerminal);
  const code = await startSsh(session, [hasTerminal ? 'inherit' : 'ignore', 'inherit', 'inherit']).exited;
  if (wasReading) process.stdin.resume();
  if (code === SSH_FAILED) throw sshFailed(node);
  if (code !== 0) process.exitCode = code;
}
