import { type ChildProcess, type IOType, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { DEFAULT_SOCKET } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import type { RemoteNode } from './remote-node.ts';

/** The exit code of ssh for its own errors. */
export const SSH_FAILED = 255;
/** The exit code of an ssh that `stop` has ended. */
export const SSH_STOPPED = 128 + constants.signals.SIGALRM;

/**
 * Runs ssh until it exits or descriptor 3 is closed, and then removes the directory `$1`. The kernel closes that
 * descriptor however this process ends, so nothing is left behind even after SIGKILL.
 *
 * ssh must stay in the terminal's process group to prompt for a password, so Ctrl-C reaches it too. It is made to
 * ignore such signals, because an interrupted command still needs the connection to undo its changes. SIGALRM ends it
 * instead, after which a password prompt restores the terminal. Its children are the connections to jump hosts.
 */
const SUPERVISOR = `trap '' HUP INT QUIT TERM
directory=$1
shift
command -v ssh >/dev/null || { echo 'ssh is not installed' >&2; rm -rf -- "$directory"; exit ${SSH_FAILED}; }
tree() { echo "$1"; for child in $(pgrep -P "$1"); do tree "$child"; done; }
exec 4<&0
ssh "$@" <&4 3<&- 4<&- &
ssh=$!
exec >/dev/null 2>&1
{ read -r line <&3; kill -s ALRM $(tree "$ssh"); } &
watcher=$!
wait "$ssh"
code=$?
kill -s KILL "$watcher"
wait
[ -z "$directory" ] || rm -rf -- "$directory"
exit "$code"`;

/** An ssh that forks could not be ended. OpenSSH before 8.7 lacks the option, and reads only one `IgnoreUnknown`. */
const IN_FOREGROUND = ['-o', 'IgnoreUnknown=*', '-o', 'ForkAfterAuthentication=no'];

/** A running ssh, which does not outlive this process. */
export interface SshProcess {
  readonly child: ChildProcess;
  /** Resolves with the exit code. */
  readonly exited: Promise<number>;
  stop(): void;
}

/** Starts the user's ssh. @param directory a directory to remove when ssh has exited */
export function startSsh(args: readonly string[], stdio: readonly IOType[], directory = ''): SshProcess {
  const child = spawn('/bin/sh', ['-c', SUPERVISOR, 'holdfast-ssh', directory, ...IN_FOREGROUND, ...args], {
    stdio: [...stdio, 'pipe'],
  });
  const exited = new Promise<number>((resolve) => {
    child.once('error', () => resolve(SSH_FAILED));
    child.once('exit', (code) => resolve(code ?? SSH_FAILED));
  });
  return { child, exited, stop: () => void child.stdio[3]?.destroy() };
}

/** Returns the arguments with which ssh runs a line on the node, over the open connection if there is one. */
export function sessionArguments(node: RemoteNode, line: string, hasTerminal: boolean): string[] {
  return [
    hasTerminal ? '-t' : '-T',
    ...['ControlMaster=no', 'ClearAllForwardings=yes', 'RemoteCommand=none'].flatMap((each) => ['-o', each]),
    ...(node.controlPath === undefined ? [] : ['-S', node.controlPath, '-o', 'LogLevel=ERROR']),
    '--',
    node.host,
    line,
  ];
}

/** Returns NOT_CONNECTED for a node. @param action replaces the advice to start the daemon */
export function notConnected(node: RemoteNode, problem: string, action?: string): HoldfastError {
  const socket = `${node.host}:${node.socket ?? DEFAULT_SOCKET}`;
  const error = new HoldfastError('NOT_CONNECTED', { socket, problem });
  return action === undefined ? error : Object.defineProperty(error, 'action', { value: action });
}

/** Returns the error for a failure of ssh itself, whose own message has been printed. */
export function sshFailed(node: RemoteNode, problem = 'ssh failed'): HoldfastError {
  return notConnected(node, problem, `check that "ssh ${node.host}" works`);
}
