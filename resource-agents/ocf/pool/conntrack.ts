import { createReadStream } from 'node:fs';
import { isIP } from 'node:net';
import { createInterface } from 'node:readline';
import { type PoolServer, serverKey } from '@holdfast/pool';
import { canonicalAddress } from '../../shared/network/network.ts';
import { deleteUdpEntries, type UdpFlow } from './conntrack-netlink.ts';

/** The kernel's connection tracking table. Some kernels are built without this file. */
const CONNTRACK_FILE = '/proc/net/nf_conntrack';
/** Matches a conntrack entry: protocol, TCP state, then the original and the reply direction. */
const LINE = /^ipv\d\s+\d+ (\w+)\s+\d+ \d+ (?:([A-Z_]+) )?src=\S+ dst=(\S+) sport=\d+ dport=(\d+) (.*)$/;
const REPLY_TUPLE = /\bsrc=(\S+) dst=\S+ sport=(\d+)/;

interface Service {
  readonly address: string;
  readonly protocol: string;
  readonly ports: readonly number[];
}

/** An established connection or a UDP flow of a service. */
type Flow = Omit<UdpFlow, 'destination'>;

/** Counts established connections per server (by `serverKey`). Undefined if there is no conntrack table. */
export async function countTrackedConnections(
  service: Service,
  servers: readonly PoolServer[],
  path = CONNTRACK_FILE,
): Promise<ReadonlyMap<string, number> | undefined> {
  const flowOf = flowParser(service);
  const serverOf = serverFinder(servers);
  const counts = new Map(servers.map((each) => [serverKey(each), 0]));
  try {
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const flow = flowOf(line);
      const server = flow && serverOf(flow);
      if (server) counts.set(serverKey(server), counts.get(serverKey(server))! + 1);
    }
    return counts;
  } catch {
    return undefined;
  }
}

/**
 * Deletes the conntrack entries of a UDP service, except those of the `kept` servers. NAT rules see only the first
 * datagram of a flow, and each later one renews the entry, so a client that keeps its port would never get another
 * server. This also holds for a flow that began while the pool had no server. @throws Error
 */
export async function deleteUdpFlows(service: Service, kept: readonly PoolServer[]): Promise<void> {
  const address = canonicalAddress(service.address);
  const serverOf = serverFinder(kept);
  await deleteUdpEntries(
    isIP(service.address) === 6 ? 6 : 4,
    (flow) =>
      service.ports.includes(flow.port) && canonicalAddress(flow.destination) === address && !serverOf(flow),
  );
}

/** Returns a function that parses a conntrack entry, and ignores the entries of other services. */
function flowParser(service: Service): (line: string) => Flow | undefined {
  const address = canonicalAddress(service.address);
  return (line) => {
    const [, protocol, state = 'ESTABLISHED', destination = '', port, rest = ''] = LINE.exec(line) ?? [];
    if (protocol !== service.protocol || state !== 'ESTABLISHED') return undefined;
    if (!service.ports.includes(Number(port)) || canonicalAddress(destination) !== address) return undefined;
    const [, replyAddress = '', replyPort] = REPLY_TUPLE.exec(rest) ?? [];
    return { port: Number(port), replyAddress, replyPort: Number(replyPort) };
  };
}

/** Returns a function that finds the server of a flow. A server without a port uses the client's. */
function serverFinder(servers: readonly PoolServer[]): (flow: Flow) => PoolServer | undefined {
  const byEndpoint = new Map(servers.map((each) => [endpointKey(each.address, each.port), each]));
  return ({ port, replyAddress, replyPort }) =>
    byEndpoint.get(endpointKey(replyAddress, replyPort)) ??
    (replyPort === port ? byEndpoint.get(endpointKey(replyAddress, undefined)) : undefined);
}

function endpointKey(address: string, port: number | undefined): string {
  return `${canonicalAddress(address)} ${port ?? ''}`;
}
