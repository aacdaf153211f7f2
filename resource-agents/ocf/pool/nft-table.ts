import { isIP } from 'node:net';
import { healthCheckPort, type PoolServer, serverKey } from '@holdfast/pool';
import type { ServerCheck } from './check-server.ts';
import type { Method } from './pool-settings.ts';
import type { Share } from './server-shares.ts';

/** The desired nftables table: a virtual IP and how its new connections are distributed. */
export interface WantedTable {
  /** Name of the resource. */
  readonly pool: string;
  readonly address: string;
  readonly protocol: 'tcp' | 'udp';
  readonly ports: readonly number[];
  readonly method: Method;
  /** How long a client stays pinned to its server after its last new connection. 0 disables persistence. */
  readonly stickyMs: number;
  /** Whether to masquerade clients, so that replies return through this node regardless of the servers' routes. */
  readonly masquerade: boolean;
  /** Whether this node must drop all forwarded traffic that does not belong to a pool. */
  readonly forwardsOnlyPools: boolean;
  readonly check: Pick<ServerCheck, 'kind'>;
  readonly shares: readonly Share[];
}

/** Names of the per-server chains and sets in an existing table. */
export interface PresentParts {
  readonly chains: readonly string[];
  readonly sets: readonly string[];
}

/** Fixed seed, so that hashes are the same on every node. */
const SEED = '0x68666673';
/** Maximum number of pinned clients per server. Further clients must wait for entries to expire. */
const MAX_STICKY = 262_144;

/** Derives the table name from a resource name. `nft` accepts only letters, digits, dots and underscores. */
export function tableName(pool: string): string {
  return `holdfast_pool_${identifier(pool)}`;
}

export function familyOf(address: string): 'ip' | 'ip6' {
  return isIP(address) === 6 ? 'ip6' : 'ip';
}

/** Builds an atomic `nft -f` script that keeps existing connections and the remaining servers' pinned clients. */
export function tableScript(wanted: WantedTable, present: PresentParts | undefined): string {
  const family = familyOf(wanted.address);
  const table = `${family} ${tableName(wanted.pool)}`;
  const servers = wanted.shares.map(({ server }) => server);
  const kept = new Set(
    servers.flatMap((server) => [chainOf(server), ...(wanted.stickyMs > 0 ? [setOf(wanted, server)] : [])]),
  );
  const gone = (names: readonly string[] = []) => names.filter((name) => !kept.has(name));
  return [
    `add table ${table}`,
    `add chain ${table} incoming { type nat hook prerouting priority -100; policy accept; }`,
    `add chain ${table} own { type nat hook output priority -100; policy accept; }`,
    `add chain ${table} leaving { type nat hook postrouting priority 100; policy accept; }`,
    `add chain ${table} passing { type filter hook forward priority 0; policy accept; }`,
    `add chain ${table} refusing { type filter hook postrouting priority 0; policy accept; }`,
    `add chain ${table} choose`,
    `flush table ${table}`,
    ...gone(present?.chains).map((name) => `delete chain ${table} ${name}`),
    ...gone(present?.sets).map((name) => `delete set ${table} ${name}`),
    ...servers.flatMap((server) => serverLines(wanted, table, server)),
    ...['incoming', 'own'].map((chain) => `add rule ${table} ${chain} ${serviceMatch(wanted)} goto choose`),
    ...choiceLines(wanted).map((rule) => `add rule ${table} choose ${rule}`),
    ...(wanted.masquerade
      ? [`add rule ${table} leaving ${connectionMatch(wanted)} oifname != "lo" masquerade`]
      : []),
    ...(wanted.forwardsOnlyPools ? ['ct status dnat accept', 'drop'] : []).map(
      (rule) => `add rule ${table} passing ${rule}`,
    ),
    ...refusalRules(wanted).map((rule) => `add rule ${table} refusing ${rule}`),
    '',
  ].join('\n');
}

/** Builds an idempotent script that deletes the table. */
export function removalScript(pool: string, address: string): string {
  const table = `${familyOf(address)} ${tableName(pool)}`;
  return `add table ${table}\ndelete table ${table}\n`;
}

/** Extracts the per-server chains and sets from the output of `nft -j list table`. */
export function presentParts(json: string): PresentParts {
  const { nftables = [] } = JSON.parse(json) as {
    nftables?: readonly Readonly<Record<string, { readonly name?: string }>>[];
  };
  const names = (kind: string, prefix: string) =>
    nftables.flatMap((each) => each[kind]?.name ?? []).filter((name) => name.startsWith(prefix));
  return { chains: names('chain', 'to_'), sets: names('set', 'at_') };
}

function serverLines(
  { stickyMs, address, protocol }: WantedTable,
  table: string,
  server: PoolServer,
): string[] {
  const family = familyOf(address);
  const target = server.port === undefined ? server.address : `${bracketed(server.address)}:${server.port}`;
  const chain = `${table} ${chainOf(server)}`;
  const set = setOf({ stickyMs }, server);
  const type = family === 'ip6' ? 'ipv6_addr' : 'ipv4_addr';
  const options = `type ${type}; flags dynamic,timeout; timeout ${Math.ceil(stickyMs / 1000)}s; size ${MAX_STICKY};`;
  return [
    ...(stickyMs > 0 ? [`add set ${table} ${set} { ${options} }`] : []),
    `add chain ${chain}`,
    ...(stickyMs > 0 ? [`add rule ${chain} update @${set} { ${family} saddr }`] : []),
    `add rule ${chain} meta l4proto ${protocol} dnat to ${target}`,
  ];
}

function choiceLines(wanted: WantedTable): string[] {
  const { method, stickyMs, address, protocol } = wanted;
  if (wanted.shares.length === 0) return [];
  // Sort the servers, or the same hash would select different servers on different nodes.
  const shares = wanted.shares.toSorted((a, b) => (serverKey(a.server) < serverKey(b.server) ? -1 : 1));
  const family = familyOf(address);
  const remembered = shares.map(
    ({ server }) => `${family} saddr @${setOf({ stickyMs }, server)} goto ${chainOf(server)}`,
  );
  const total = shares.reduce((sum, { parts }) => sum + parts, 0);
  const hashed = method === 'source-hash' ? `${family} saddr` : `${family} saddr . ${protocol} sport`;
  const number =
    method === 'round-robin' ? `numgen inc mod ${total}` : `jhash ${hashed} mod ${total} seed ${SEED}`;
  let from = 0;
  const ranges = shares.map(({ server, parts }) => {
    const range = parts === 1 ? `${from}` : `${from}-${from + parts - 1}`;
    from += parts;
    return `${range} : goto ${chainOf(server)}`;
  });
  const choice =
    shares.length === 1 ? `goto ${chainOf(shares[0]!.server)}` : `${number} vmap { ${ranges.join(', ')} }`;
  return [...(stickyMs > 0 ? remembered : []), choice];
}

/**
 * Builds the rule that drops a server's connection refusal. Conntrack forgets the refused connection, so the client's
 * SYN retransmission a second later goes to another server. The rule covers only health-checked ports; otherwise a
 * client would hang on a port that is closed on every server.
 */
function refusalRules(wanted: WantedTable): string[] {
  const { address, protocol, ports, check, shares } = wanted;
  if (protocol === 'udp' || shares.length < 2 || !['tcp', 'http', 'https'].includes(check.kind)) return [];
  const family = familyOf(address);
  const places = shares.map(({ server }) => `${server.address} . ${healthCheckPort(server, ports)}`);
  // A connection refusal is a reset with sequence number 0, because the SYN has no ACK (RFC 9293, 3.5.2).
  const refusal = 'tcp flags & (rst | ack) == (rst | ack) tcp sequence 0';
  const sender = `${family} saddr . tcp sport { ${places.join(', ')} }`;
  return [`${connectionMatch(wanted)} ${refusal} ${sender} drop`];
}

/** Builds the match for the connections that this pool has translated. Other pools may have the same address. */
function connectionMatch({ address, protocol, ports }: WantedTable): string {
  const port = `meta l4proto ${protocol} ct original proto-dst { ${ports.join(', ')} }`;
  return `ct status dnat ct original ${familyOf(address)} daddr ${address} ${port}`;
}

/**
 * Builds the match for packets to be balanced, normally only those that open a connection. Other untracked packets
 * belong to a connection of another node or backend, which a server can continue only if it sees the client's address.
 */
function serviceMatch({ address, protocol, ports, method, masquerade }: WantedTable): string {
  const goesOn = protocol === 'udp' || (method === 'flow-hash' && !masquerade);
  const first = goesOn ? '' : ' tcp flags & (syn | ack) == syn';
  return `${familyOf(address)} daddr ${address} ${protocol} dport { ${ports.join(', ')} }${first}`;
}

function chainOf(server: PoolServer): string {
  return `to_${identifier(serverKey(server))}`;
}

/** Names a server's persistence set. The name includes the timeout, because a set's timeout cannot be changed. */
function setOf({ stickyMs }: Pick<WantedTable, 'stickyMs'>, server: PoolServer): string {
  return `at_${Math.ceil(stickyMs / 1000)}_${identifier(serverKey(server))}`;
}

function bracketed(address: string): string {
  return isIP(address) === 6 ? `[${address}]` : address;
}

/** Escapes a string as an nftables identifier, so that different strings remain different. */
function identifier(text: string): string {
  return text.replace(/[^A-Za-z0-9.]/g, (char) => `_${char.codePointAt(0)!.toString(16)}_`);
}
