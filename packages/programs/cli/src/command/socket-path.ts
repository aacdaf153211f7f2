import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DevNode, defaultDevDirectory, readDevRecord } from '@holdfast/admin';
import { DEFAULT_SOCKET } from '@holdfast/client';
import { readProcessStat } from '@holdfast/linux';

const SOCKET_VARIABLE = 'HOLDFAST_SOCKET';

/**
 * Resolves the control socket, in this order: the flag, HOLDFAST_SOCKET, the first running node of a development
 * cluster in this directory, and the installed daemon's socket.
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
  // Prefer a running daemon: a killed one leaves a stale socket, and a paused one never responds.
  const selected = members.find(isDaemonRunning) ?? members.find((each) => existsSync(each.socket));
  return selected?.socket ?? DEFAULT_SOCKET;
}

function isDaemonRunning({ pidFile }: DevNode): boolean {
  try {
    const stat = readProcessStat(Number(readFileSync(pidFile, 'utf8')));
    return stat !== undefined && stat.state !== 'T' && stat.state !== 't';
  } catch {
    return false;
  }
}
