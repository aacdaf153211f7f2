import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { DENIED, postmasterPid } from '../../shared/processes/server-processes.ts';
import type { Context } from './parameters.ts';

/** The state of a listening socket in /proc/net/tcp. */
const LISTENING = '0A';

/**
 * Returns the addresses on which the server accepts TCP connections. `listen_addresses` does not show them, because a
 * server starts without an address that its host did not have at the time.
 */
export function listeningAddresses({ parameters }: Context): string[] {
  const pid = postmasterPid(parameters.pgdata);
  if (pid === undefined) return [];
  const files = unlessAbsent(() => readdirSync(`/proc/${pid}/fd`), DENIED) ?? [];
  const own = new Set(
    files.map((each) => unlessAbsent(() => readlinkSync(`/proc/${pid}/fd/${each}`), DENIED)),
  );
  return ['tcp', 'tcp6']
    .flatMap(
      (table) => unlessAbsent(() => readFileSync(`/proc/${pid}/net/${table}`, 'latin1'))?.split('\n') ?? [],
    )
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === LISTENING && own.has(`socket:[${columns[9]}]`))
    .map(([, local = '']) => addressIn(local));
}

/** The kernel prints each 32 bits of an address as a number. */
function addressIn(column: string): string {
  const bytes = Buffer.from(column.split(':')[0] ?? '', 'hex');
  if (endianness() === 'LE') bytes.swap32();
  if (bytes.length === 4) return bytes.join('.');
  return new SocketAddress({ address: bytes.toString('hex').replace(/(.{4})(?!$)/g, '$1:'), family: 'ipv6' })
    .address;
}
