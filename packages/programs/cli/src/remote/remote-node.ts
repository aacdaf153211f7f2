import { HoldfastError } from '@holdfast/model';
import { quoteForShell } from '@holdfast/text';

/** Carries the RemoteNode as JSON, so that the fast paths and the commands of the dashboard see it too. */
const VARIABLE = 'HOLDFAST_REMOTE_NODE';

/** The node that `--host` selects. */
export interface RemoteNode {
  /** The destination for ssh: `[USER@]NODE`. */
  readonly host: string;
  /** The path of the control socket on the node, if `--socket` gives one. */
  readonly socket?: string | undefined;
  /** The control path of the open ssh connection, over which further sessions need no authentication. */
  readonly controlPath?: string;
}

/** Returns the node that this process operates on through ssh, if any. */
export function remoteNode(): RemoteNode | undefined {
  const text = process.env[VARIABLE];
  return text ? (JSON.parse(text) as RemoteNode) : undefined;
}

/** Makes all commands in this process and its children operate on a node, whose daemon is at `localSocket`. */
export function chooseRemoteNode(node: RemoteNode, localSocket: string): void {
  process.env[VARIABLE] = JSON.stringify(node);
  process.env.HOLDFAST_SOCKET = localSocket;
}

/** Returns the line that makes the node's shell run a `holdfast` command with exactly these arguments. */
export function lineForNode(node: RemoteNode, command: readonly string[], args: readonly string[]): string {
  const socket = node.socket === undefined ? [] : ['--socket', node.socket];
  // The arguments of `tool` and `dev` belong to another program.
  const [first = '', ...others] = command;
  const own =
    first === 'tool' ? [first, ...socket, ...others] : [...command, ...(first === 'dev' ? [] : socket)];
  return ['holdfast', ...own, ...args].map(quoteForShell).join(' ');
}

/** Returns the error for a command that acts on the machine where it runs. It names the ssh command to use. */
export function localOnlyError(
  node: RemoteNode,
  command: readonly string[],
  args: readonly string[],
): HoldfastError {
  const line = `ssh -t ${quoteForShell(node.host)} ${quoteForShell(lineForNode(node, command, args))}`;
  return new HoldfastError('USAGE', {
    problem: `"${command.join(' ')}" acts on the machine where it runs, so it does not accept --host; run: ${line}`,
  });
}
