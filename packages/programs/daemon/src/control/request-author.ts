import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import type { Author } from '@holdfast/protocol';
import type { PeerIdentity } from './peer-identity.ts';
import type { SystemUsers } from './system-users.ts';

/** The value of /proc/PID/loginuid for a process without a login session. */
const UNSET_LOGIN_UID = 0xffff_ffff;
const MAX_COMMAND_CHARS = 300;
/** How long a request waits for the name of the login user, which must not hold up root. */
const LOGIN_NAME_MS = 500;

/**
 * Returns a request's author for the audit record: the user reported by the kernel, plus the login user if that
 * differs, as after `sudo`. Only the command is supplied by the client.
 */
export async function authorOf(
  peer: PeerIdentity | null,
  users: SystemUsers,
  request: { readonly host: string; readonly command: string },
): Promise<Author> {
  const command = request.command.slice(0, MAX_COMMAND_CHARS);
  if (peer === null) return { user: 'unknown', host: request.host, command };
  if (peer.visitor) return { user: `${peer.visitor.name} (dashboard)`, host: request.host, command };
  const user = await nameOf(peer.uid, users);
  const login = loginOf(peer.pid);
  if (login === undefined || login === peer.uid) return { user, host: request.host, command };
  const late = setTimeout(LOGIN_NAME_MS, `user ${login}`, { ref: false });
  const loginName = await Promise.race([nameOf(login, users), late]);
  return { user: `${user}, logged in as ${loginName}`, host: request.host, command };
}

async function nameOf(uid: number, users: SystemUsers): Promise<string> {
  return (await users.nameOf(uid).catch(() => null)) ?? `user ${uid}`;
}

/** Reads synchronously: the file is in memory, and an asynchronous read takes four trips through the thread pool. */
function loginOf(pid: number): number | undefined {
  try {
    const uid = Number(readFileSync(`/proc/${pid}/loginuid`, 'utf8'));
    return uid === UNSET_LOGIN_UID ? undefined : uid;
  } catch {
    return undefined;
  }
}
