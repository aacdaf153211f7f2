import { closeSync, existsSync, fsyncSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CopyState } from './copy-state.ts';
import type { Context } from './parameters.ts';

/*
 * A replica acknowledges a commit when the commit is in its relay log. With GTIDs the server deletes that log whenever
 * replication starts with both threads stopped: after a restart, CHANGE MASTER, or STOP SLAVE and START SLAVE. So a
 * replica is *complete*, which means that it still has everything that it ever acknowledged, only with a proof.
 *
 * The proof is made when the replica has received all that the primary had written. It names the replication threads
 * of that moment, and holds as long as one of them still runs. Any node can check that against the live server.
 */

/** The proof of a server whose replication has not been started since it had everything. */
const IDLE = 'idle';
/** In the data directory between a clean stop and the next start; it holds the position at the stop. */
const STOPPED_COMPLETE = 'holdfast-complete';

/** True if a proof, as a report carries it, holds for the present state of that server. */
export function holdsFor(proof: string | undefined, { threads: { io, sql } }: CopyState): boolean {
  if (proof === IDLE) return io === undefined && sql === undefined;
  const [provenIo, provenSql] = proof?.split(',') ?? [];
  return (io !== undefined && io === provenIo) || (sql !== undefined && sql === provenSql);
}

/** The proof of this node's server, if it holds. */
export function proofOf(context: Context, state: CopyState): string | undefined {
  const proof = existsSync(proofFile(context)) ? readFileSync(proofFile(context), 'utf8') : undefined;
  return holdsFor(proof, state) ? proof : undefined;
}

export function hasProof(context: Context, state: CopyState): boolean {
  return proofOf(context, state) !== undefined;
}

/** Records that the server is complete in this state. Returns the proof. */
export function recordProof(context: Context, { threads: { io, sql } }: CopyState): string {
  const proof = io === undefined && sql === undefined ? IDLE : `${io ?? ''},${sql ?? ''}`;
  writeFileSync(proofFile(context), proof);
  return proof;
}

/** A new server numbers its threads from the beginning, so no older proof may outlive a start. */
export function forgetProof(context: Context): void {
  rmSync(proofFile(context), { force: true });
}

/** For a complete replica that receives nothing, has applied its relay log, and is about to be shut down. */
export function keepProofOverRestart({ parameters }: Context, { gtid }: CopyState): void {
  writeFileSync(join(parameters.datadir, STOPPED_COMPLETE), gtid);
}

/** Uses up the proof of the last stop. Its removal must be on disk before the replica acknowledges anything again. */
export function takeProofOfLastStop(context: Context, state: CopyState): void {
  const { datadir } = context.parameters;
  const path = join(datadir, STOPPED_COMPLETE);
  if (!existsSync(path)) return;
  const isUnchanged = readFileSync(path, 'utf8') === state.gtid && holdsFor(IDLE, state);
  rmSync(path);
  const directory = openSync(datadir, 'r');
  fsyncSync(directory);
  closeSync(directory);
  if (isUnchanged) recordProof(context, state);
}

function proofFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.complete`);
}
