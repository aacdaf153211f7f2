import { existsSync } from 'node:fs';
import { AgentError, ArgumentError } from '../exit-code.ts';
import { runCommand } from './run-command.ts';

/** User and groups that a program runs as. */
export interface Identity {
  readonly uid?: number;
  readonly gid?: number;
  /** Supplementary groups. If absent, the only group is `gid`. */
  readonly groups?: readonly number[];
}

/** A command line, with the uid and gid that `spawn` still has to set. */
export interface IdentifiedCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly uid?: number;
  readonly gid?: number;
}

/** From util-linux, which every Linux system has. */
const SETPRIV = '/usr/bin/setpriv';
const ID_TIMEOUT_MS = 10_000;

/** Looks up a local user by name or uid, with all its groups. @throws ArgumentError if it does not exist */
export async function identityOfUser(user: string): Promise<Required<Identity>> {
  const [uid, gid, groups] = await Promise.all(['-u', '-g', '-G'].map((flag) => runId(flag, user)));
  return { uid: uid?.[0] ?? 0, gid: gid?.[0] ?? 0, groups: groups ?? [] };
}

/**
 * Builds a command line that runs as another user. Node's `spawn` drops supplementary groups, so a server could not
 * read a key owned by the group `ssl-cert`, for example. If the user has such groups, `setpriv` is used instead.
 */
export function asIdentity(command: string, args: readonly string[], identity: Identity): IdentifiedCommand {
  const { uid, gid, groups = [] } = identity;
  const numbers = { ...(uid === undefined ? {} : { uid }), ...(gid === undefined ? {} : { gid }) };
  if (uid === undefined || gid === undefined || groups.every((each) => each === gid) || !existsSync(SETPRIV))
    return { command, args, ...numbers };
  const idFlags = [`--reuid=${uid}`, `--regid=${gid}`, `--groups=${groups.join(',')}`];
  return { command: SETPRIV, args: [...idFlags, '--', command, ...args] };
}

async function runId(flag: string, user: string): Promise<number[]> {
  const { code, stdout } = await runCommand('id', [flag, '--', user], { timeoutMs: ID_TIMEOUT_MS });
  if (code === 1) throw new ArgumentError(`user ${user} does not exist on this node`);
  if (code !== 0 || !/^\d+( \d+)*$/.test(stdout.trim()))
    throw new AgentError(`cannot look up the user ${user}: id gave no valid result (exit code ${code})`);
  return stdout.trim().split(' ').map(Number);
}
