import type { replication } from '@holdfast/agent-sdk';

type DataPosition = replication.DataPosition;
type HistoryBranch = DataPosition[string]['branches'][number];

/** The lowest `server_id` of a primary. Each promotion uses the next higher one than the promotion before. */
const FIRST_SERVER_ID = 1_000_001;
/** Upper bound of the server IDs of primaries. It leaves a gap below the IDs of replicas. */
const END_SERVER_ID = 2 ** 30;
/** The first primary draws its server ID from this many, so that two databases do not share a history. */
const FIRST_IDS = 2 ** 29;
/** More promotions than a database has had that began with the first server ID. */
const COUNTED_IDS = 10_000;
/** If the replication record was lost, the next primary skips between one and two times this many server IDs. */
const SKIPPED_IDS = 500_000;

/** A global transaction ID, `DOMAIN-SERVER-SEQUENCE`. */
interface Gtid {
  readonly domain: string;
  readonly server: string;
  readonly number: bigint;
}

/**
 * Converts a server's GTID state to a position. Each primary writes under a new server ID, so the server IDs in a
 * domain identify the branches of its history.
 *
 * @param state the last GTID of each server in each domain, as in `gtid_binlog_state`
 * @param newest the last GTID of each domain
 * @param ownDomain the domain in which the server would write
 */
export function positionOf(state: string, newest: string, ownDomain = '0'): DataPosition {
  const last = readGtids(newest);
  // Without any GTID, the data was written before GTIDs were in use, and has no history.
  if (last.length === 0) return { [ownDomain]: { at: 0n, branches: [] } };
  const written = readGtids(state);
  return Object.fromEntries(
    last.map((end) => {
      const before = written.filter(({ domain, number }) => domain === end.domain && number < end.number);
      return [end.domain, { at: end.number, branches: branchesOf([...before, end]) }];
    }),
  );
}

/** Merges two GTID positions, keeping the later GTID of each domain. */
export function newestOf(one: string, other: string): string {
  const newest = new Map<string, Gtid>();
  for (const each of [...readGtids(one), ...readGtids(other)])
    if (each.number > (newest.get(each.domain)?.number ?? -1n)) newest.set(each.domain, each);
  return toText([...newest.values()]);
}

/** Returns true if `position` is at or beyond `other` in every domain. */
export function includes(position: string, other: string): boolean {
  return countBehind(position, other) === 0n;
}

/** Returns by how many sequence numbers `position` is behind `other`, summed over the domains. */
export function countBehind(position: string, other: string): bigint {
  const own = readGtids(newestOf(position, ''));
  return readGtids(other).reduce((sum, { domain, number }) => {
    const reached = own.find((each) => each.domain === domain)?.number ?? 0n;
    return number > reached ? sum + number - reached : sum;
  }, 0n);
}

/**
 * Returns the `server_id` of the next primary. Reusing an ID would give different transactions the same GTID. Without
 * the replication record, an offline server may have used IDs that no position shows, so a random number of them is
 * skipped.
 *
 * @param random between 0 and 1
 */
export function primaryServerId(
  record: Pick<replication.ReplicationRecord, 'term' | 'since'> | undefined,
  positions: readonly (DataPosition | undefined)[],
  random: number,
): number {
  const used = [record?.since, ...positions].flatMap(primaryIdsIn);
  if (!record && used.length === 0) return FIRST_SERVER_ID + Math.floor(FIRST_IDS * random);
  const skipped = record ? 0 : Math.floor(SKIPPED_IDS * (1 + random));
  return Math.max(FIRST_SERVER_ID + (record?.term ?? 0), ...used.map((id) => id + 1 + skipped));
}

/** Returns true if other databases may have the same GTIDs. Earlier versions gave every first primary the same ID. */
export function isAmbiguous(position: string): boolean {
  return readGtids(position).every(({ server }) => Number(server) < FIRST_SERVER_ID + COUNTED_IDS);
}

/** Returns the server IDs in a history that belong to primaries which this agent has promoted. */
export function primaryIdsIn(position: DataPosition = {}): number[] {
  return Object.values(position)
    .flatMap(({ branches }) => branches.map(({ name }) => Number(name)))
    .filter((id) => id >= FIRST_SERVER_ID && id < END_SERVER_ID);
}

/**
 * Returns true if a server wrote its data itself, outside the cluster.
 * @param applied the last GTID of each domain that arrived by replication (`gtid_slave_pos`)
 */
export function isOriginal(position: DataPosition, gtid: string, applied: string): boolean {
  return primaryIdsIn(position).length === 0 && (gtid === '' || !includes(applied, gtid));
}

/** Returns the position after the first transaction that a new primary writes in its domain. */
export function positionAfterPromotion(position: DataPosition, server: number, domain = '0'): DataPosition {
  const { at, branches } = position[domain] ?? { at: 0n, branches: [] };
  const branch = { name: String(server), from: at };
  return { ...position, [domain]: { at: at + 1n, branches: [...branches, branch] } };
}

/**
 * Version 0.10.0 recorded each promotion in domain 0. Returns the corrected position if `data` shows that the primary
 * wrote in another domain instead.
 */
export function withActualDomain(since: DataPosition, data: DataPosition): DataPosition | undefined {
  const branches = since[0]?.branches ?? [];
  const last = branches.at(-1);
  const domainsIn = (position: DataPosition) =>
    Object.keys(position).filter((each) => position[each]?.branches.some(({ name }) => name === last?.name));
  const [domain] = domainsIn(data);
  if (!last || domain === undefined || domain === '0' || domainsIn(since).length > 1) return undefined;
  if (Number(last.name) !== Math.max(...primaryIdsIn(since))) return undefined;
  const before = { ...since, 0: { at: last.from, branches: branches.slice(0, -1) } };
  return positionAfterPromotion(before, Number(last.name), domain);
}

/** Derives `gtid_binlog_state` for a backup taken at `position` from the source's later `state`. */
export function binlogStateAt(state: string, position: string): string {
  const last = readGtids(position);
  const before = readGtids(state).filter(({ domain, server, number }) => {
    const end = last.find((each) => each.domain === domain);
    return end !== undefined && server !== end.server && number < end.number;
  });
  return toText([...before, ...last]);
}

function branchesOf(gtids: readonly Gtid[]): HistoryBranch[] {
  const sorted = gtids.toSorted((one, other) => (one.number < other.number ? -1 : 1));
  return sorted.map(({ server }, index) => ({ name: server, from: sorted[index - 1]?.number ?? 0n }));
}

function toText(gtids: readonly Gtid[]): string {
  return gtids.map(({ domain, server, number }) => `${domain}-${server}-${number}`).join(',');
}

function readGtids(text: string): Gtid[] {
  return text.split(',').flatMap((each) => {
    const [, domain, server, number] = /^\s*(\d+)-(\d+)-(\d+)\s*$/.exec(each) ?? [];
    return domain && server && number ? [{ domain, server, number: BigInt(number) }] : [];
  });
}
