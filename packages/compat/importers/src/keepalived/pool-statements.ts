import { POOL_COUNTS } from '@holdfast/pool';
import type { ReportOutcome } from './line-outcomes.ts';
import { cloneStatement, type Parameters, parametersByNode } from './node-parameters.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { ParsedHost } from './parsed-host.ts';
import { poolOutcome } from './pool-outcomes.ts';
import { checkOf, chosenCheck, commonCheck, isCheck, type PoolCheck } from './server-check.ts';
import { keywordOf } from './statement-outcomes.ts';
import { canonicalIp } from './virtual-address.ts';

/** A `virtual_server` for one address and port. Several hosts may define the same one. */
export interface VirtualServer {
  readonly ip: string;
  readonly port: string;
  readonly host: ParsedHost;
  readonly statement: KeepalivedStatement;
}

interface RealServer {
  readonly ip: string;
  readonly port: string;
  /** Address and port. */
  readonly endpoint: string;
  /** The entry for the pool's `servers` parameter, including the weight. */
  readonly text: string;
  readonly check: PoolCheck;
  readonly statement: KeepalivedStatement;
}

/** Context for translating virtual servers to pools. */
export interface PoolContext {
  readonly hosts: readonly ParsedHost[];
  /** The meta attributes of every top-level resource. */
  readonly meta: string;
  /** Maps each virtual IP to the id of its resource. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly newId: (name: string) => string;
  readonly report: ReportOutcome;
}

/** keepalived's default `delay_loop`, in seconds. */
const DELAY_LOOP = '60';
const STICKY_S = 360;
const CONNECT_TIMEOUT = '5';
const MAX_ADDRESSES = 256;

/** Returns the definitions that the hosts have of each virtual server. */
export function findVirtualServers(hosts: readonly ParsedHost[], report: ReportOutcome): VirtualServer[][] {
  const found = new Map<string, VirtualServer[]>();
  for (const host of hosts)
    for (const statement of host.statements) {
      if (statement.words[0] !== 'virtual_server') continue;
      for (const each of addressesOf(statement, host, report)) {
        const key = `${each.ip} ${each.port} ${protocolOf(statement)}`;
        found.set(key, [...(found.get(key) ?? []), each]);
      }
    }
  return [...found.values()];
}

/** Returns the addresses of a virtual server: its `IP PORT`, or those of its group. Firewall marks are dropped. */
function addressesOf(
  statement: KeepalivedStatement,
  host: ParsedHost,
  report: ReportOutcome,
): VirtualServer[] {
  const [, first = '', second = ''] = statement.words;
  const drop = (reason: string): [] => {
    report(statement, ['dropped', reason]);
    return [];
  };
  if (first === 'fwmark')
    return drop('firewall marks are not supported: a pool requires an address and ports');
  if (protocolOf(statement) === 'sctp') return drop('SCTP is not supported: a pool balances TCP and UDP');
  if (first !== 'group') {
    if (/^[1-9]\d*$/.test(second)) return [{ ip: canonicalIp(first), port: second, host, statement }];
    return drop('a pool requires explicit port numbers (port=80,443)');
  }
  const group = host.statements.find(
    ({ words }) => words[0] === 'virtual_server_group' && words[1] === second,
  );
  if (group === undefined) return drop(`unknown virtual_server_group ${second}`);
  const found = (group.block ?? []).flatMap((line): VirtualServer[] => {
    const [endpoint = '', port = ''] = line.words;
    const ips = endpoint === 'fwmark' ? [] : rangeOf(endpoint);
    const isGood = ips.length > 0 && /^[1-9]\d*$/.test(port);
    report(
      line,
      isGood
        ? ['kept', 'converted to a pool']
        : ['dropped', 'a pool requires an address and explicit port numbers'],
    );
    return isGood ? ips.map((ip) => ({ ip: canonicalIp(ip), port, host, statement })) : [];
  });
  report(
    group,
    found.length > 0
      ? ['kept', 'converted to one pool per address']
      : ['dropped', 'has no address with a port'],
  );
  return found.length > 0 ? found : drop('its group has no address with a port');
}

/** Expands a range of the last address component, such as `10.0.0.1-5` or `fd00::1-5`. */
function rangeOf(text: string): string[] {
  const [, head = '', from = '', to = ''] = /^(.*[.:])([\da-f]+)-([\da-f]+)$/i.exec(text) ?? [];
  if (head === '') return [text];
  const base = text.includes(':') ? 16 : 10;
  const [first, last] = [Number.parseInt(from, base), Number.parseInt(to, base)];
  if (!(last >= first && last - first < MAX_ADDRESSES)) return [];
  return Array.from({ length: last - first + 1 }, (_, at) => head + (first + at).toString(base));
}

/** Returns the protocol. keepalived defaults to UDP, but TCP is assumed if the health checks use it. */
function protocolOf(statement: KeepalivedStatement): string {
  const checks = (statement.block ?? []).flatMap(({ block = [] }) =>
    block.map(({ words }) => words[0] ?? ''),
  );
  const connects = checks.some((each) => /^(TCP|SMTP)_CHECK$|_GET$/.test(each));
  return valueIn(statement, 'protocol')?.toLowerCase() ?? (connects ? 'tcp' : 'udp');
}

function valueIn({ block = [] }: KeepalivedStatement, keyword: string): string | undefined {
  return block.filter(({ words }) => keywordOf(words[0] ?? '') === keyword).at(-1)?.words[1];
}

/**
 * Translates a `virtual_server` to a pool cloned on every node, with the virtual IP colocated with one instance. Each
 * node keeps the servers and settings of its own file: merged lists would send clients to both masters of a database.
 */
export function poolStatements(parts: readonly VirtualServer[], context: PoolContext): string[] {
  const [{ ip, port, statement }] = parts as [VirtualServer];
  const { report, addresses, newId } = context;
  const protocol = protocolOf(statement);
  const id = newId(
    `pool-${ip.replace(/:+/g, '.').replace(/^\.|\.$/g, '')}-${port}${protocol === 'udp' ? '-udp' : ''}`,
  );
  const byHost = new Map<string, Parameters>();
  for (const { name } of context.hosts) {
    const own = parts.filter(({ host }) => host.name === name);
    const servers = distinct(own.flatMap((part) => realServers(part, report)));
    if (own[0] !== undefined && servers.length > 0) byHost.set(name, poolParameters(own[0], servers, report));
    else for (const part of own) report(part.statement, ['dropped', 'has no real_server']);
  }
  const [first] = byHost.values();
  if (first === undefined) return [];
  const clone = `${id}-everywhere`;
  const address = addresses.get(ip);
  const differs = new Set([...byHost.values()].map(({ servers }) => servers)).size > 1;
  for (const part of parts) {
    for (const line of part.statement.block ?? [])
      if (line.words[0] !== 'real_server') report(line, poolOutcome(line));
    const place =
      address === undefined
        ? '; no vrrp_instance has its address, so the address stays on the nodes that have it'
        : `, with ${address} colocated with one instance`;
    const own = differs ? '; each node uses only the servers of its own file' : '';
    report(part.statement, ['kept', `converted to ${clone}${place}${own}`]);
  }
  const all = new Map(context.hosts.map(({ name }) => [name, byHost.get(name) ?? first]));
  // Nodes without a file run the pool too, and need a complete set of parameters.
  const isEverywhere = (name: string) => [...all.values()].every((each) => each[name] !== undefined);
  const common = Object.fromEntries(Object.entries(first).filter(([name]) => isEverywhere(name)));
  return [
    `primitive ${id} ocf:holdfast:pool ${parametersByNode(all, common)} op monitor interval=10s timeout=20s`,
    cloneStatement(clone, id, context.meta),
    ...(address === undefined
      ? []
      : [
          `colocation ${address}-with-${id} inf: ${address} ${clone}`,
          `order ${id}-first Mandatory: ${clone} ${address}`,
        ]),
  ];
}

function poolParameters(
  { ip, port, statement }: VirtualServer,
  servers: readonly RealServer[],
  report: ReportOutcome,
): Parameters {
  const protocol = protocolOf(statement);
  const common = commonCheck(servers);
  // The fallback for UDP is no check, because a TCP check could mark a UDP-only server down permanently.
  const check = common ?? { check: protocol === 'udp' ? 'none' : 'tcp' };
  if (common === undefined)
    for (const each of servers)
      if (JSON.stringify(each.check) !== JSON.stringify(check))
        report(each.statement, [
          'changed',
          'the servers have different checks, but a pool supports only one: using ' +
            `${protocol === 'udp' ? 'no check' : 'a TCP check'}`,
        ]);
  return {
    ip,
    port,
    protocol: protocol === 'udp' ? 'udp' : undefined,
    servers: servers.map(({ text }) => text).join(' '),
    ...balancing(statement),
    ...check,
    ...timing(statement, servers),
  };
}

function realServers(part: VirtualServer, report: ReportOutcome): RealServer[] {
  const lines = (part.statement.block ?? []).filter(({ words }) => words[0] === 'real_server');
  return lines.map((real) => realServer(real, part, report));
}

/** Lists each endpoint once, with its last definition. */
function distinct(servers: readonly RealServer[]): RealServer[] {
  return [...new Map(servers.map((each) => [each.endpoint, each])).values()];
}

function realServer(
  real: KeepalivedStatement,
  { statement: virtual, host }: VirtualServer,
  report: ReportOutcome,
): RealServer {
  const [, ip = '', port = ''] = real.words;
  const weight = valueIn(real, 'weight') ?? '1';
  const endpoint = ip.includes(':') && port !== '' ? `[${ip}]:${port}` : [ip, port].filter(Boolean).join(':');
  const site = valueIn(real, 'virtualhost') ?? valueIn(virtual, 'virtualhost');
  report(real, ['kept', 'added to the parameter "servers"']);
  for (const line of real.block ?? []) if (!isCheck(line.words[0] ?? '')) report(line, poolOutcome(line));
  const checks = (real.block ?? []).filter(({ words }) => isCheck(words[0] ?? ''));
  return {
    ip,
    port,
    endpoint,
    text: weight === '1' ? endpoint : `${endpoint}*${Math.min(1000, Number(weight) || 0)}`,
    check: checkOf(checks, { ip, port, site, user: host.defaults.user }, report),
    statement: real,
  };
}

/** Returns the pool's load balancing parameters. `poolOutcome` reports any differences from keepalived. */
function balancing(statement: KeepalivedStatement): Record<string, string | undefined> {
  const lines = statement.block ?? [];
  const sticky = lines.find(({ words }) => words[0] === 'persistence_timeout');
  const sorry = lines.find(({ words }) => words[0] === 'sorry_server')?.words;
  const [, ip = '', port = ''] = sorry ?? [];
  const quorum = valueIn(statement, 'quorum');
  return {
    method: /^(sh|mh)$/.test(valueIn(statement, 'lb_algo') ?? '') ? 'source-hash' : undefined,
    sticky: sticky === undefined ? undefined : `${sticky.words[1] ?? STICKY_S}s`,
    // With NAT, replies already pass through the balancer. Direct routing and tunneling need masquerading instead.
    masquerade: /^(DR|TUN)$/i.test(valueIn(statement, 'lb_kind') ?? 'NAT') ? undefined : 'false',
    sorry_server:
      sorry && (ip.includes(':') && port ? `[${ip}]:${port}` : [ip, port].filter(Boolean).join(':')),
    minimum_weight: quorum === '1' ? undefined : quorum,
  };
}

function timing(virtual: KeepalivedStatement, servers: readonly RealServer[]): Parameters {
  const [server] = servers;
  if (server === undefined || servers.every(({ check }) => check.check === 'none')) return {};
  const { interval, timeout, fall } = checkTiming(virtual, server.statement);
  return {
    check_interval: secondsOf(interval),
    check_timeout: secondsOf(timeout),
    rise: '1',
    fall: String(fall),
  };
}

/** Returns the health check timing. Each value comes from the check, else the real server, else the virtual server. */
export function checkTiming(
  virtual: KeepalivedStatement,
  real: KeepalivedStatement,
): { readonly interval: string; readonly timeout: string; readonly fall: number } {
  const checks = (real.block ?? []).filter(({ words }) => isCheck(words[0] ?? ''));
  const value = (keyword: string) =>
    [...checks, real, virtual].map((each) => valueIn(each, keyword)).find((each) => each !== undefined);
  const interval = value('delay_loop') ?? DELAY_LOOP;
  const isCommand = /^(MISC|PING)_CHECK$/.test(chosenCheck(real)?.words[0] ?? '');
  const timeout =
    (isCommand ? (value('misc_timeout') ?? interval) : value('connect_timeout')) ?? CONNECT_TIMEOUT;
  const retries = Number(value('retry') ?? (isCommand ? 0 : 1)) || 0;
  return { interval, timeout, fall: Math.min(POOL_COUNTS.fall.max, retries + 1) };
}

/** Converts a keepalived number of seconds, which may have a fraction, to a duration. */
function secondsOf(text: string): string {
  return /^\d+$/.test(text) ? `${text}s` : `${Math.round(Number(text) * 1000) || 1000}ms`;
}
