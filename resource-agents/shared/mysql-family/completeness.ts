import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync, syncDirectorySync } from '@holdfast/store/files';
import { type Context, runFile, type SqlClient } from './flavor.ts';
import { drainRelayLog } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';

/*
 * A semi-synchronous replica acknowledges a commit once it is in the relay log. With GTIDs, MariaDB deletes the
 * relay log whenever replication starts with both threads stopped. MySQL deletes it when the source changes, and loses
 * its end in a power failure. A replica therefore needs a proof to count as *complete*, meaning that it still has every
 * commit it ever acknowledged.
 *
 * The proof is recorded once the replica has received all that the primary had written. It consists of the ids of the
 * replication threads, and is valid while one of them still runs. Any node can check it against the live server.
 */

/** Completeness proof of a server whose replication has not been started since it was last complete. */
const IDLE = 'idle';
/** File in the data directory that holds the GTID position from a clean stop until the next start. */
const STOPPED_COMPLETE = 'holdfast-complete';

/** Returns true if a reported completeness proof is still valid for the server's current state. */
export function isProofValid(proof: string | undefined, { threads: { io, sql } }: ReplicationState): boolean {
  if (proof === IDLE) return io === undefined && sql === undefined;
  const [provenIo, provenSql] = proof?.split(',') ?? [];
  return (io !== undefined && io === provenIo) || (sql !== undefined && sql === provenSql);
}

/** Returns the local server's completeness proof, if it is still valid. */
export function proofOf(context: Context, state: ReplicationState): string | undefined {
  const proof = existsSync(proofFile(context)) ? readFileSync(proofFile(context), 'utf8') : undefined;
  return isProofValid(proof, state) ? proof : undefined;
}

export function hasProof(context: Context, state: ReplicationState): boolean {
  return proofOf(context, state) !== undefined;
}

/** Records that the server is complete in this state. Returns the proof. */
export function recordProof(context: Context, { threads: { io, sql } }: ReplicationState): string {
  const proof = io === undefined && sql === undefined ? IDLE : `${io ?? ''},${sql ?? ''}`;
  writeFileSync(proofFile(context), proof);
  return proof;
}

/** Deletes the completeness proof. Required at each start, because a new server reuses thread ids. */
export function deleteProof(context: Context): void {
  rmSync(proofFile(context), { force: true });
}

/** Saves the proof of a complete and disconnected replica before a shutdown, with what it has yet to apply. */
export function saveProofForRestart({ parameters, flavor }: Context, state: ReplicationState): void {
  if (state.unapplied > 0n && !flavor.keepsRelayLog) return;
  const lines = state.unapplied > 0n ? [state.gtid, state.upstream?.received] : [state.gtid];
  replaceFileSync(join(parameters.datadir, STOPPED_COMPLETE), lines.join('\n'));
}

/**
 * Consumes the proof saved at the last stop. Its removal is synced before the replica acknowledges again.
 * @param hasPrimary whether a primary has the acknowledged transactions, so that the relay log is not needed
 */
export async function consumeSavedProof(
  context: Context,
  sql: SqlClient,
  { state, hasPrimary }: { readonly state: ReplicationState; readonly hasPrimary: boolean },
): Promise<void> {
  const { datadir } = context.parameters;
  const path = join(datadir, STOPPED_COMPLETE);
  if (!existsSync(path)) return;
  const saved = readFileSync(path, 'utf8').split('\n');
  rmSync(path);
  syncDirectorySync(datadir);
  if (!isProofValid(IDLE, state)) return;
  const present = [state.gtid, state.upstream?.received ?? ''];
  if (saved.length === 1 && saved[0] === state.gtid) recordProof(context, state);
  else if (saved[1] && !hasPrimary && saved.every((each) => context.flavor.includes(present, each)))
    recordProof(context, await drainRelayLog(sql, 0));
}

function proofFile(context: Context): string {
  return runFile(context, '.complete');
}
