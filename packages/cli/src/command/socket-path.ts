import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DevMember, defaultDevDirectory, readDevRecord } from '@holdfast/admin';
import { DEFAULT_SOCKET } from '@holdfast/client';

/** Environment variable that names the daemon's socket. */
const SOCKET_VARIABLE = 'HOLDFAST_SOCKET';

/**
 * The socket a command talks to: the flag, else HOLDFAST_SOCKET, else the first member that runs of a development
 * cluster in this folder, else that of an installed daemon.
 */
export function resolveSocket(
  flag: string | undefined,
  environment: Readonly<Record<string, string | undefined>>,
  directory: string,
): string {
  const named = flag ?? environment[SOCKET_VARIABLE];
  if (named) return named;
  const development = defaultDevDirectory(directory);
  if (!existsSync(join(development, 'cluster.json'))) return DEFAULT_SOCKET;
  const { members } = readDevRecord(development);
  // One that was killed leaves its socket behind, and one that was paused never answers.
  const asked = members.find(isAwake) ?? members.find((each) => existsSync(each.socket));
  return asked?.socket ?? DEFAULT_SOCKET;
}

function isAwake({ pidFile }: DevMember): boolean {
  try {
    const stat = readFileSync(`/proc/${readFileSync(pidFile, 'utf8').trim()}/stat`, 'latin1');
    return !/^[TtZX]/.test(stat.slice(stat.lastIndexOf(')') + 2));
  } catch {
    return false;
  }
}
