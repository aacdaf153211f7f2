import { formatEndpoint, type PoolServer } from '@holdfast/pool';
import { canonicalAddress } from '../../shared/network/network.ts';
import type { DesiredService } from './balancer.ts';

export interface IpvsServer {
  /** `-m`, `-g` or `-i`. The kernel reports none for a local address. */
  readonly forwarding: string;
  readonly weight: number;
}

/** A virtual service in the IPVS table: its `ipvsadm` options and its real servers by `ADDRESS:PORT`. */
export interface IpvsService {
  /** Service options, as in `-s wrr -p 300`. */
  readonly options: string;
  readonly servers: ReadonlyMap<string, IpvsServer>;
}

/** Virtual services by their `ipvsadm` name, as in `-t 10.0.0.100:80`. */
export type IpvsTable = ReadonlyMap<string, IpvsService>;

const SCHEDULERS = {
  'round-robin': 'wrr',
  'least-connections': 'wlc',
  'source-hash': 'sh',
  'flow-hash': 'sh',
} as const;
/** The schedulers that have the flags `NAME-fallback` and `NAME-port`. */
const HASH_SCHEDULERS = ['sh', 'mh'];
const FORWARDINGS = { nat: '-m', direct: '-g', tunnel: '-i' } as const;

/** Builds the desired IPVS table of a pool, with one virtual service per port. */
export function wantedTable(wanted: DesiredService): IpvsTable {
  const { address, ports, protocol, method, stickyMs, ipvs, shares, resting, displaced } = wanted;
  const scheduler = ipvs.scheduler ?? SCHEDULERS[method];
  const persistence = stickyMs > 0 ? ` -p ${Math.ceil(stickyMs / 1000)}` : '';
  const hashesPort = method === 'flow-hash' ? `,${scheduler}-port` : '';
  // Without the fallback flag, a server with weight 0 keeps its hash buckets, and their clients are refused.
  const flags = HASH_SCHEDULERS.includes(scheduler) ? ` -b ${scheduler}-fallback${hashesPort}` : '';
  // Keep the order in which ipvsadm prints the options, because this string is compared with its output.
  const options = `-s ${scheduler}${persistence}${flags}`;
  const all = [
    ...shares.map(({ server, parts }) => ({ server, weight: parts })),
    ...[...resting, ...displaced].map((server) => ({ server, weight: 0 })),
  ];
  return new Map(
    ports.map((port) => {
      const servers = new Map(
        all.map(({ server, weight }) => [
          realServerAddress(server, port, wanted),
          { forwarding: FORWARDINGS[ipvs.forwarding], weight },
        ]),
      );
      return [`-${protocol === 'udp' ? 'u' : 't'} ${spelled(address, port)}`, { options, servers }];
    }),
  );
}

/** Returns a real server's `ADDRESS:PORT` for a service port. Only NAT can change the port. */
export function realServerAddress(server: PoolServer, port: number, { ipvs }: DesiredService): string {
  return spelled(server.address, ipvs.forwarding === 'nat' ? (server.port ?? port) : port);
}

/** Formats an address and port as `ipvsadm` prints them, normalizing IPv6 addresses. */
function spelled(address: string, port: number): string {
  return formatEndpoint({ address: canonicalAddress(address) ?? address, port });
}

/** Formats a table as `ipvsadm --save` prints it and `ipvsadm --restore` reads it. */
export function tableText(table: IpvsTable): string {
  return [...table]
    .flatMap(([service, { options, servers }]) => [
      `-A ${service} ${options}`,
      ...[...servers].map(
        ([place, { forwarding, weight }]) => `-a ${service} -r ${place} ${forwarding} -w ${weight}`,
      ),
    ])
    .map((line) => `${line}\n`)
    .join('');
}

/** Parses the output of `ipvsadm --save --numeric`. */
export function readTable(text: string): IpvsTable {
  const table = new Map<string, { options: string; servers: Map<string, IpvsServer> }>();
  for (const line of text.split('\n')) {
    const [, what, service = '', rest = ''] = /^-([Aa]) (-[tuf] \S+) (.*)$/.exec(line.trim()) ?? [];
    if (what === 'A') table.set(service, { options: rest.trim(), servers: new Map() });
    const [, place, forwarding, weight] = /^-r (\S+) +(?:(-[gim]) )?.*?-w (\d+)/.exec(rest) ?? [];
    if (what === 'a' && place !== undefined)
      table.get(service)?.servers.set(place, { forwarding: forwarding ?? '', weight: Number(weight) });
  }
  return table;
}

/**
 * Returns the `ipvsadm --restore` lines that turn a pool's services in `present` into those in `wanted`. Deleting a
 * server would drop its connections, so a removed server gets weight 0 until `isIdle` is true for `SERVICE SERVER`.
 * A UDP flow has no end to wait for, so a UDP server is deleted at once, and the kernel reschedules its flows.
 */
export function changes(
  present: IpvsTable,
  wanted: IpvsTable,
  isIdle: (server: string) => boolean,
): string[] {
  return [...wanted].flatMap(([service, { options, servers }]) => {
    const found = present.get(service);
    const lines = found?.options === options ? [] : [`-${found ? 'E' : 'A'} ${service} ${options}`];
    for (const [place, { forwarding, weight }] of servers) {
      const there = found?.servers.get(place);
      const isRight = there?.weight === weight && ['', forwarding].includes(there.forwarding);
      if (!isRight) lines.push(`-${there ? 'e' : 'a'} ${service} -r ${place} ${forwarding} -w ${weight}`);
    }
    for (const [place, { forwarding, weight }] of found?.servers ?? []) {
      if (servers.has(place)) continue;
      if (service.startsWith('-u') || isIdle(`${service} ${place}`)) lines.push(`-d ${service} -r ${place}`);
      else if (weight > 0) lines.push(`-e ${service} -r ${place} ${forwarding || '-m'} -w 0`);
    }
    return lines;
  });
}

/** Parses `ipvsadm --list --numeric` into active connection counts by `SERVICE SERVER`. */
export function openConnections(text: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  let service = '';
  for (const line of text.split('\n')) {
    const [, protocol, address] = /^(TCP|UDP) +(\S+)/.exec(line) ?? [];
    if (address !== undefined) service = `-${protocol === 'UDP' ? 'u' : 't'} ${address}`;
    const [, server, active] = /^ +-> (\S+) +\S+ +\d+ +(\d+) +\d+/.exec(line) ?? [];
    if (server !== undefined) counts.set(`${service} ${server}`, Number(active));
  }
  return counts;
}
