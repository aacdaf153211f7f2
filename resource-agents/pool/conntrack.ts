import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { type PoolServer, serverKey } from '@holdfast/model';
import { canonicalAddress } from '../vip/network.ts';

/** The kernel's connection tracking table. Some kernels are built without this file. */
const CONNTRACK_FILE = '/proc/net/nf_conntrack';
/** Matches a conntrack entry: protocol, TCP state, then the original and the reply direction. */
const LINE = /^ipv\d\s+\d+ (\w+)\s+\d+ \d+ (?:([A-Z_]+) )?src=\S+ dst=(\S+) sport=\d+ dport=(\d+) (.*)$/;
const REPLY_TUPLE = /\bsrc=(\S+) dst=\S+ sport=(\d+)/;

/** Counts established connections per server (by `serverKey`). Undefined if there is no conntrack table. */
export async function countTrackedConnections(
  service: { readonly address: string; readonly protocol: string; readonly ports: readonly number[] },
  servers: readonly PoolServer[],
  path = CONNTRACK_FILE,
): Promise<ReadonlyMap<string, number> | undefined> {
  const address = canonicalAddress(service.address);
  const byEndpoint = new Map(servers.map((each) => [endpointKey(each.address, each.port), each]));
  const counts = new Map(servers.map((each) => [serverKey(each), 0]));
  try {
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const [, protocol, state = 'ESTABLISHED', destination = '', port, rest = ''] = LINE.exec(line) ?? [];
      if (protocol !== service.protocol || state !== 'ESTABLISHED') continue;
      if (!service.ports.includes(Number(port)) || canonicalAddress(destination) !== address) continue;
      const [, from = '', fromPort] = REPLY_TUPLE.exec(rest) ?? [];
      const server =
        byEndpoint.get(endpointKey(from, Number(fromPort))) ?? byEndpoint.get(endpointKey(from, undefined));
      if (server) counts.set(serverKey(server), counts.get(serverKey(server))! + 1);
    }
    return counts;
  } catch {
    return undefined;
  }
}

function endpointKey(address: string, port: number | undefined): string {
  return `${canonicalAddress(address)} ${port ?? ''}`;
}
