import type { replication } from '@holdfast/agent-sdk';

type DataPosition = replication.DataPosition;
type HistoryBranch = DataPosition[string]['branches'][number];

/** The `server_id` of the first primary. Each later promotion has a higher one. */
export const FIRST_SERVER_ID = 1_000_001;
/** Upper bound of the server IDs of primaries. It leaves a gap below the IDs of replicas. */
const END_SERVER_ID = 2 ** 30;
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
 */
export function positionOf(state: string, newest: string): DataPosition {
  const last = readGtids(newest);
  // Without any GTID, the data was written before GTIDs were in use, and has no history.
  if (last.length === 0) return { 0: { at: 0n, branches: [] } };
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
  const own = readGtids(position);
  return readGtids(other).every(({ domain, number }) =>
    own.some((each) => each.domain === domain && each.number >= number),
  );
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
  const used = [record?.since, ...positions]
    .flatMap((position) => Object.values(position ?? {}))
    .flatMap(({ branches }) => branches.map(({ name }) => Number(name)))
    .filter((id) => id >= FIRST_SERVER_ID && id < END_SERVER_ID);
  const skipped = record ? 0 : Math.floor(SKIPPED_IDS * (1 + random));
  return Math.max(FIRST_SERVER_ID + (record?.term ?? 0), ...used.map((id) => id + 1 + skipped));
}

/** Returns the position after the first transaction that a new primary writes in domain 0. */
export function positionAfterPromotion(position: DataPosition, server: number): DataPosition {
  const { at, branches } = position[0] ?? { at: 0n, branches: [] };
  return { ...position, 0: { at: at + 1n, branches: [...branches, { name: String(server), from: at }] } };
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
