import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectorySync } from '@holdfast/store/files';
import { type Context, runFile } from './flavor.ts';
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

/** Saves the proof before a shutdown. The replica must be complete, disconnected and fully applied. */
export function saveProofForRestart({ parameters }: Context, { gtid }: ReplicationState): void {
  writeFileSync(join(parameters.datadir, STOPPED_COMPLETE), gtid);
}

/** Consumes the proof saved at the last stop. Its removal is synced before the replica acknowledges again. */
export function consumeSavedProof(context: Context, state: ReplicationState): void {
  const { datadir } = context.parameters;
  const path = join(datadir, STOPPED_COMPLETE);
  if (!existsSync(path)) return;
  const isUnchanged = readFileSync(path, 'utf8') === state.gtid && isProofValid(IDLE, state);
  rmSync(path);
  syncDirectorySync(datadir);
  if (isUnchanged) recordProof(context, state);
}

function proofFile(context: Context): string {
  return runFile(context, '.complete');
}
