import { readFileSync } from 'node:fs';

/** The TCP states ESTABLISHED and SYN_RECV, as numbered in /proc/net/tcp. */
const OPEN = ['01', '03'];

/** Counts the client connections to a local port, using /proc/net/tcp. Linux only. */
export function openConnections(port: number): number {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return ['/proc/net/tcp', '/proc/net/tcp6'].reduce((sum, path) => sum + countIn(textOf(path), wanted), 0);
}

function countIn(table: string, wanted: string): number {
  const rows = table.split('\n').map((line) => line.trim().split(/\s+/));
  return rows.filter(([, local = '', , state]) => local.endsWith(wanted) && OPEN.includes(state!)).length;
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
