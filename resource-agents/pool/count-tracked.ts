import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { type PoolServer, serverKey } from '@holdfast/model';
import { canonicalAddress } from '../vip/network.ts';

/** The kernel's connection tracking table. Some kernels are built without this file. */
const TRACKED = '/proc/net/nf_conntrack';
/** Matches a conntrack entry: protocol, TCP state, then the original and the reply direction. */
const LINE = /^ipv\d\s+\d+ (\w+)\s+\d+ \d+ (?:([A-Z_]+) )?src=\S+ dst=(\S+) sport=\d+ dport=(\d+) (.*)$/;
const ANSWER = /\bsrc=(\S+) dst=\S+ sport=(\d+)/;

/**
 * Counts a service's established connections per server (by `serverKey`) from the conntrack table. Returns undefined if
 * the kernel does not provide it.
 */
export async function countTracked(
  service: { readonly address: string; readonly protocol: string; readonly ports: readonly number[] },
  servers: readonly PoolServer[],
  path = TRACKED,
): Promise<ReadonlyMap<string, number> | undefined> {
  const address = canonicalAddress(service.address);
  const byPlace = new Map(servers.map((each) => [placeOf(each.address, each.port), each]));
  const counts = new Map(servers.map((each) => [serverKey(each), 0]));
  try {
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const [, protocol, state = 'ESTABLISHED', asked = '', port, rest = ''] = LINE.exec(line) ?? [];
      if (protocol !== service.protocol || state !== 'ESTABLISHED') continue;
      if (!service.ports.includes(Number(port)) || canonicalAddress(asked) !== address) continue;
      const [, from = '', fromPort] = ANSWER.exec(rest) ?? [];
      const server = byPlace.get(placeOf(from, Number(fromPort))) ?? byPlace.get(placeOf(from, undefined));
      if (server) counts.set(serverKey(server), counts.get(serverKey(server))! + 1);
    }
    return counts;
  } catch {
    return undefined;
  }
}

function placeOf(address: string, port: number | undefined): string {
  return `${canonicalAddress(address)} ${port ?? ''}`;
}
