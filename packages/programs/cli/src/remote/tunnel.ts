import { existsSync, mkdtempSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { ControlClient, DEFAULT_SOCKET } from '@holdfast/client';
import { EXIT, HoldfastError } from '@holdfast/model';
import { canForward } from './host-arguments.ts';
import { lineForNode, type RemoteNode } from './remote-node.ts';
import { notConnected, type SshProcess, sessionArguments, sshFailed, startSsh } from './ssh-process.ts';

/** Long enough to answer the prompts of ssh. It equals the default `LoginGraceTime` of sshd. */
const LOGIN_TIMEOUT_MS = 120_000;
const POLL_MS = 10;
const DIAGNOSIS_TIMEOUT_MS = 20_000;
/** A socket path has at most 103 bytes on macOS, and ssh adds 17 to its control path. */
const MAX_TMPDIR_BYTES = 56;
/** ssh prints this for each connection that the node does not pass on, without the cause. */
const OPEN_FAILED = /^channel \d+: open failed/;

/** An ssh connection that forwards a node's control socket into a private directory. */
export interface Tunnel {
  readonly node: RemoteNode;
  readonly localSocket: string;
  readonly ssh: SshProcess;
}

/** Connects to a node. The tunnel does not keep this process alive. @throws HoldfastError NOT_CONNECTED */
export async function openTunnel(node: RemoteNode): Promise<Tunnel> {
  const isUsable = canForward(tmpdir()) && Buffer.byteLength(tmpdir()) <= MAX_TMPDIR_BYTES;
  const directory = mkdtempSync(join(isUsable ? tmpdir() : '/tmp', 'holdfast-ssh-'));
  const localSocket = join(directory, 'api');
  const controlPath = join(directory, 'ssh');
  // A connection that the user shares between sessions is not used, as the forwarding would stay in it.
  const own = ['-M', '-S', controlPath, '-o', 'ControlPersist=no', '-o', 'ClearAllForwardings=no'];
  const forward = ['-N', '-L', `${localSocket}:${node.socket ?? DEFAULT_SOCKET}`];
  const ssh = startSsh([...own, ...forward, '--', node.host], ['ignore', 'ignore', 'pipe'], directory);
  let lastMessage: string | undefined;
  const messages = createInterface({ input: ssh.child.stderr! }).on('line', (line) => {
    if (OPEN_FAILED.test(line) || line === '') return;
    lastMessage = line;
    process.stderr.write(`${line}\n`);
  });
  const isRead = new Promise((resolve) => messages.once('close', resolve));
  let hasExited = false;
  void ssh.exited.then(() => {
    hasExited = true;
  });
  const untilMs = performance.now() + LOGIN_TIMEOUT_MS;
  // ssh creates both sockets after the login, the control socket last.
  while (!existsSync(controlPath)) {
    if (hasExited) {
      await Promise.race([isRead, sleep(500, undefined, { ref: false })]);
      throw sshFailed(node, lastMessage && `ssh failed: ${lastMessage}`);
    }
    if (performance.now() > untilMs) {
      ssh.stop();
      throw sshFailed(node, `ssh did not log in within ${LOGIN_TIMEOUT_MS / 1000} s`);
    }
    await sleep(POLL_MS);
  }
  for (const handle of [ssh.child, ssh.child.stderr as Socket, ssh.child.stdio[3] as Socket]) handle.unref();
  return { node: { ...node, controlPath }, localSocket, ssh };
}

/** Why requests do not reach the daemon. */
export interface Obstacle {
  readonly error: HoldfastError;
  /** Whether a command on the node itself cannot reach the daemon either. */
  readonly isOnNode: boolean;
}

/** Returns why the tunnel does not lead to a daemon, or undefined if it does. */
export async function findObstacle({ node, localSocket }: Tunnel): Promise<Obstacle | undefined> {
  try {
    await new ControlClient({ socketPath: localSocket, timeoutMs: 2000 }).daemon();
    return undefined;
  } catch (error) {
    // Any other error comes from a daemon, and the command reports it in its own way.
    if (!(error instanceof HoldfastError) || error.code !== 'NOT_CONNECTED') return undefined;
  }
  // sshd gives the same answer whether it forbids forwarding or cannot open the socket, so ask the node's own command.
  const line = lineForNode({ ...node, socket: node.socket ?? DEFAULT_SOCKET }, ['status'], ['--json']);
  const ssh = startSsh(sessionArguments(node, line, false), ['ignore', 'pipe', 'ignore']);
  const timer = setTimeout(ssh.stop, DIAGNOSIS_TIMEOUT_MS);
  const [output, code] = await Promise.all([text(ssh.child.stdout!), ssh.exited]);
  clearTimeout(timer);
  const answer = parseAnswer(output);
  if (code === EXIT.notConnected)
    return { error: notConnected(node, answer?.error?.why ?? 'the daemon is not running'), isOnNode: true };
  const forbidden = `sshd on ${node.host} does not allow this user to forward sockets`;
  const problem = answer ? forbidden : `either Holdfast is not running there, or ${forbidden}`;
  const action =
    'set "AllowStreamLocalForwarding local" and "AllowTcpForwarding local" in its sshd_config, without ' +
    `DisableForwarding or a restriction of the key; or run: ssh -t ${node.host} holdfast COMMAND`;
  return { error: notConnected(node, problem, action), isOnNode: false };
}

/** Parses the output of `status --json`, which the startup files of the user's shell may precede with text. */
function parseAnswer(output: string): { readonly error?: { readonly why?: string } } | undefined {
  try {
    return JSON.parse(output.slice(output.search(/^\{/m)));
  } catch {
    return undefined;
  }
}
