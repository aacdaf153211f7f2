import { createHash } from 'node:crypto';
import { formatEndpoint, type PoolServer, serverKey } from '@holdfast/pool';
import type { DesiredService } from './balancer.ts';

/** Highest weight that HAProxy accepts. */
const MAX_WEIGHT = 256;
const MAX_STICKY = '256k';

/** A server entry in HAProxy's backend. */
export interface HaproxyServer {
  /** Derived from address and port, because configured server names need not be unique. */
  readonly name: string;
  /** `ADDRESS:PORT`, or `ADDRESS` to use the port that the client connected to. */
  readonly place: string;
  /** With weight 0, the server gets only the clients that are already pinned to it. */
  readonly weight: number;
}

/** The socket paths and user of one HAProxy process. */
export interface HaproxyRuntime {
  /** Path of the stats socket. */
  readonly socket: string;
  /** Path of the peers socket, which carries the stick table over to the new process on a reload. */
  readonly peers: string;
  /** User and group to switch to after binding. If absent, HAProxy keeps its privileges. */
  readonly user?: string;
}

/** Returns the servers that may get clients, with their weights scaled to HAProxy's range. */
export function haproxyServers({ shares, resting }: DesiredService): HaproxyServer[] {
  const scale = Math.min(1, MAX_WEIGHT / Math.max(1, ...shares.map(({ parts }) => parts)));
  const described = (server: PoolServer, weight: number) => {
    return { name: haproxyName(server), place: formatEndpoint(server), weight };
  };
  return [
    ...shares.map(({ server, parts }) => described(server, Math.max(1, Math.round(parts * scale)))),
    ...resting.map((server) => described(server, 0)),
  ];
}

export function haproxyName(server: PoolServer): string {
  return serverKey(server).replace(' ', '-');
}

/**
 * Builds haproxy.cfg. Its `description`, which a running HAProxy reports, is a hash of everything except the servers.
 * Servers are changed at runtime, and are in the file only for the next start.
 */
export function haproxyConfiguration(
  wanted: DesiredService,
  runtime: HaproxyRuntime,
): { readonly mark: string; readonly text: string } {
  const lines = [...headLines(wanted, runtime), ...frontendLines(wanted), ...backendLines(wanted)];
  const mark = createHash('sha256').update(lines.join('\n')).digest('hex').slice(0, 16);
  const servers = haproxyServers(wanted).map((each) => `  server ${serverArguments(each)}`);
  const [first, ...others] = lines;
  return { mark, text: [first, `  description ${mark}`, ...others, ...servers, ''].join('\n') };
}

/** Formats a server for the configuration file and for the stats socket. */
export function serverArguments({ name, place, weight }: HaproxyServer): string {
  return `${name} ${place} weight ${weight}`;
}

function headLines({ mode }: DesiredService, { socket, peers, user }: HaproxyRuntime): string[] {
  const owner = user === undefined ? '' : ` user ${user}`;
  return [
    'global',
    `  stats socket ${socket} mode 600 level admin expose-fd listeners`,
    ...(user === undefined ? [] : [`  user ${user}`, `  group ${user}`]),
    // After a reload, the old process exits with its last connection or after this time.
    '  hard-stop-after 1h',
    '  localpeer pool',
    'defaults',
    `  mode ${mode}`,
    '  timeout connect 3s',
    '  timeout client 1h',
    '  timeout server 1h',
    ...(mode === 'http'
      ? ['  timeout http-request 30s', '  timeout http-keep-alive 1m', '  option forwardfor']
      : []),
    // Retry on another server, so that no request is lost before a health check detects a failure.
    '  retries 3',
    '  option redispatch 1',
    'peers pool',
    `  bind unix@${peers}${owner} mode 600`,
    '  server pool',
  ];
}

function frontendLines({ address, ports }: DesiredService): string[] {
  return [
    'frontend service',
    // `transparent` allows binding while the virtual IP is on another node.
    ...ports.map((port) => `  bind ${formatEndpoint({ address, port })} transparent`),
    '  default_backend servers',
  ];
}

function backendLines({ pool, address, method, stickyMs, cookie }: DesiredService): string[] {
  const balance = { 'round-robin': 'roundrobin', 'least-connections': 'leastconn', 'source-hash': 'source' };
  const type = address.includes(':') ? 'ipv6' : 'ip';
  return [
    'backend servers',
    `  balance ${balance[method as keyof typeof balance]}`,
    ...(method === 'source-hash' ? ['  hash-type consistent'] : []),
    ...(cookie === undefined
      ? []
      : // A server has the same cookie on every node, so persistence survives a failover of the virtual IP.
        [
          `  dynamic-cookie-key ${toToken(pool)}`,
          `  cookie ${cookie} insert indirect nocache httponly dynamic`,
        ]),
    ...(stickyMs > 0
      ? [
          `  stick-table type ${type} size ${MAX_STICKY} expire ${Math.ceil(stickyMs / 1000)}s peers pool`,
          '  stick on src',
        ]
      : []),
  ];
}

function toToken(text: string): string {
  return text.replace(/[^\w.-]/g, '_');
}
