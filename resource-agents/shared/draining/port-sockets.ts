import { readFileSync } from 'node:fs';
import { unlessAbsent } from '@holdfast/agent-sdk';

/** The TCP states ESTABLISHED and SYN_RECV, as numbered in /proc/net/tcp. */
const OPEN = ['01', '03'];

/** Counts the client connections to a local port, using /proc/net/tcp. Returns undefined if that cannot be read. */
export function openConnections(port: number): number | undefined {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  try {
    return ['/proc/net/tcp', '/proc/net/tcp6'].reduce((sum, path) => sum + countIn(textOf(path), wanted), 0);
  } catch {
    return undefined;
  }
}

function countIn(table: string, wanted: string): number {
  const rows = table.split('\n').map((line) => line.trim().split(/\s+/));
  return rows.filter(([, local = '', , state]) => local.endsWith(wanted) && OPEN.includes(state!)).length;
}

function textOf(path: string): string {
  return unlessAbsent(() => readFileSync(path, 'utf8')) ?? '';
}
