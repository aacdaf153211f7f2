import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { checkTcp } from '@holdfast/executor/host';

/** The states of sockets, as numbered in /proc/net/tcp. A UDP socket that waits for clients is closed. */
const STATE = { established: '01', synReceived: '03', closed: '07', listening: '0A' } as const;
const CONNECT_MS = 500;
/** A host can have hundreds of virtual IPs, and its own addresses come first. */
const MAX_ADDRESSES = 8;

/** Counts the client connections to a local port. Returns undefined if /proc/net/tcp cannot be read. */
export function openConnections(port: number): number | undefined {
  try {
    return countSockets('tcp', port, [STATE.established, STATE.synReceived]);
  } catch {
    return undefined;
  }
}

/** Returns true if a port of this host takes clients. */
export async function isPortOpen(port: number): Promise<boolean> {
  if (countSockets('tcp', port, [STATE.listening]) + countSockets('udp', port, [STATE.closed]) > 0)
    return true;
  // The firewall may forward the port to a container, whose sockets are not listed.
  const hosts = Object.values(networkInterfaces()).flatMap((all = []) => all.slice(0, 1));
  const attempts = hosts
    .slice(0, MAX_ADDRESSES)
    .map(({ address }) => checkTcp({ host: address, port }, CONNECT_MS));
  return (await Promise.all(attempts)).includes(undefined);
}

function countSockets(protocol: 'tcp' | 'udp', port: number, states: readonly string[]): number {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return [`/proc/net/${protocol}`, `/proc/net/${protocol}6`]
    .flatMap((path) => (unlessAbsent(() => readFileSync(path, 'utf8')) ?? '').split('\n'))
    .filter((line) => line.includes(wanted))
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local = '', , state = '']) => local.endsWith(wanted) && states.includes(state)).length;
}
