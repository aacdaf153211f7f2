import { type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import type { Addresses } from './addresses.ts';
import { type CopyState, reaches, readCopy } from './copy-state.ts';
import type { Context } from './parameters.ts';
import { Sql } from './sql.ts';

/** Steps in one monitor; what is left comes with the next one. */
const MOST_STEPS = 6;
/** Time that a replica which has lost its connection has to return before commits go on without it. Milliseconds. */
const RETURN_MS = 1500;
/** Time for a replica to get everything that was written before it had to acknowledge. Seconds. */
const SETTLE_SECONDS = 3;
/** One group of commits waits for its acknowledgement, and a second one is in the binary log behind it. */
const STUCK_GROUPS = 2;
/** `ER_NO_SUCH_QUERY` */
const NO_SUCH_QUERY = 1957;

/** Parts of the agent that the promoted copy works with. */
export interface PrimaryParts {
  readonly board: ReplicationBoard;
  readonly addresses: Addresses;
  readonly sql: Sql;
}

/**
 * The promoted copy's care for who has to have a commit before a client is told of it. Any replica that acknowledges
 * counts for the server, and a replica acknowledges only while the record names it. So the record names each replica
 * that runs, and forgets it only when it has stopped, and another one has all that it had.
 */
export async function protect(context: Context, parts: PrimaryParts, own: CopyState): Promise<void> {
  const { board, sql } = parts;
  const self = context.nodeName;
  const reports = await board.reports();
  // A replica that cannot vouch for its commits would block every failover while the record names it.
  const running = reports.filter(
    ({ node, role, incomplete, sync }) =>
      role === 'replica' && node !== self && (!incomplete || sync === 'waits'),
  );
  const replicas = running.map(({ node }) => node).sort();
  const mode = context.parameters.synchronous;
  let state = own;
  const hasReplica = !(await isAlone(context, sql, state));
  const isBlocked = hasReplica && (await isStuck(parts, context, state, running));
  // With `on`, the steps below release the commit, since they switch the wait off.
  if (isBlocked && mode === 'strict') await releaseCommits(parts, context, running);
  // Strict commits wait either way, and a replica that returns acknowledges only after the record has named it.
  const following = mode === 'strict' || (hasReplica && !isBlocked) ? replicas : [];
  for (let step = 0; step < MOST_STEPS; step++) {
    const record = await board.readRecord();
    if (!record || record.primary !== self) return;
    const { acknowledgement: recorded } = record;
    const write = (acknowledgement: replication.Acknowledgement) =>
      board.writeRecord(record, { ...record, revision: record.revision + 1, acknowledgement });
    const isNamed = (node: string) => recorded.among.includes(node);
    if (mode !== 'off' && recorded.count === 0 && !replicas.every(isNamed)) {
      // They begin to acknowledge now; until one does, nothing depends on them.
      if (!(await write({ count: 0, among: replicas }))) return;
      continue;
    }
    const database = { count: state.waits ? 1 : 0, among: state.waits ? replicas.filter(isNamed) : [] };
    const wanted = replication.wantedAcknowledgement({ mode, count: 1, following, present: database });
    const situation = { record: recorded, database, wanted };
    let next = replication.nextAcknowledgementStep({ ...situation, isSettled: false });
    if (next.kind === 'wait' && (await isSettled(parts, context, wanted.among)))
      next = replication.nextAcknowledgementStep({ ...situation, isSettled: true });
    if (next.kind === 'done' || next.kind === 'wait') return;
    if (next.kind === 'record') {
      if (!(await write(next.to))) return;
    } else await sql.ask(`set global rpl_semi_sync_master_enabled=${next.to.count > 0 ? 'on' : 'off'}`);
    state = await readCopy(sql);
  }
}

/** True if no replica is connected that acknowledges. While commits wait for one, it gets some time to return. */
async function isAlone(context: Context, sql: Sql, { acknowledging, waits }: CopyState): Promise<boolean> {
  if (acknowledging > 0 || !waits) return acknowledging === 0;
  return !(await context.waitUntil(async () => (await readCopy(sql)).acknowledging > 0, RETURN_MS));
}

/**
 * True if a commit keeps waiting although a replica has it. A replica never acknowledges what it received before it
 * reconnected, and all later commits queue up behind that one. Only ending the wait releases them.
 */
async function isStuck(
  parts: PrimaryParts,
  context: Context,
  { waiting, gtid, position }: CopyState,
  replicas: readonly replication.CopyReport[],
): Promise<boolean> {
  const hasMoved = async () => {
    const now = await readCopy(parts.sql);
    return now.waiting === 0 || now.gtid !== gtid;
  };
  if (waiting === 0 || (await context.waitUntil(hasMoved, RETURN_MS))) return false;
  // A replica that has no free connection can still report its position.
  const isReported = replicas.some(
    (each) => replication.compareData(each.position ?? {}, position) === 'same',
  );
  const names = replicas.map(({ node }) => node);
  return (isReported || (await isSettled(parts, context, names))) && !(await hasMoved());
}

/**
 * Ends the wait of stuck commits while semi-synchronous replication stays on, so that no later commit passes without a
 * replica. An interrupted wait commits, together with the rest of its group. That is safe once a replica which the
 * record names has applied the group. The query id ensures that no later statement of that session is interrupted.
 */
async function releaseCommits(
  parts: PrimaryParts,
  context: Context,
  replicas: readonly replication.CopyReport[],
): Promise<void> {
  const { board, sql } = parts;
  const among = (await board.readRecord())?.acknowledgement.among ?? [];
  const named = replicas.flatMap(({ node, incomplete }) =>
    !incomplete && among.includes(node) ? [node] : [],
  );
  for (let group = 0; group < STUCK_GROUPS; group++) {
    const { id = 'NULL' } = await sql.ask(`select min(query_id) as id from information_schema.processlist
      where state = 'Waiting for semi-sync ACK from slave'`);
    if (id === 'NULL' || !(await isSettled(parts, context, named))) return;
    const ignoreEnded = `declare continue handler for ${NO_SUCH_QUERY} begin end`;
    await sql.ask(`delimiter //\nbegin not atomic ${ignoreEnded}; kill query id ${BigInt(id)}; end//`);
  }
}

/** True if one of these replicas gets everything that has been written by now. */
async function isSettled(
  { addresses, sql }: PrimaryParts,
  context: Context,
  replicas: readonly string[],
): Promise<boolean> {
  const { gtid } = await readCopy(sql);
  const asked = replicas.map(async (node) => {
    const address = await addresses.of(node);
    return address !== undefined && (await reaches(new Sql(context, address), gtid, SETTLE_SECONDS));
  });
  return (await Promise.all(asked)).includes(true);
}
