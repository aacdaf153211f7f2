import { readFileSync, readlinkSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { checkTcp } from '@holdfast/executor/host';
import { listPids } from '@holdfast/linux';

/** The states of sockets, as numbered in /proc/net/tcp. */
const STATE = { established: '01', synReceived: '03', listening: '0A' } as const;
const CONNECT_MS = 500;
/** A host can have hundreds of virtual IPs, and its own addresses come first. */
const MAX_ADDRESSES = 8;

/** Counts the client connections to a local port. Returns undefined if /proc/net/tcp cannot be read. */
export function openConnections(port: number): number | undefined {
  try {
    return countSockets('/proc/net', port, [STATE.established, STATE.synReceived]);
  } catch {
    return undefined;
  }
}

/** Returns true if a TCP port of this host, or of one of its containers, takes clients. */
export async function isPortOpen(port: number): Promise<boolean> {
  if (countSockets('/proc/net', port, [STATE.listening]) > 0) return true;
  if (otherNetworks().some((directory) => countSockets(directory, port, [STATE.listening]) > 0)) return true;
  // The firewall may forward the port to another one.
  const hosts = Object.values(networkInterfaces()).flatMap((all = []) => all.slice(0, 1));
  const attempts = hosts
    .slice(0, MAX_ADDRESSES)
    .map(({ address }) => checkTcp({ host: address, port }, CONNECT_MS));
  return (await Promise.all(attempts)).includes(undefined);
}

/** Returns a directory in /proc for each other network namespace that has a process. */
function otherNetworks(): string[] {
  const found = new Map<string, string>();
  for (const pid of listPids())
    found.set(
      unlessGone(() => readlinkSync(`/proc/${pid}/ns/net`)),
      `/proc/${pid}/net`,
    );
  for (const own of ['', readlinkSync('/proc/self/ns/net')]) found.delete(own);
  return [...found.values()];
}

function unlessGone(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}

function countSockets(directory: string, port: number, states: readonly string[]): number {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return [`${directory}/tcp`, `${directory}/tcp6`]
    .flatMap((path) => (unlessAbsent(() => readFileSync(path, 'utf8')) ?? '').split('\n'))
    .filter((line) => line.includes(wanted))
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local = '', , state = '']) => local.endsWith(wanted) && states.includes(state)).length;
}
