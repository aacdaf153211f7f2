import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type replication, unlessAbsent } from '@holdfast/agent-sdk';
import { titleOf } from '../../shared/database/stuck-archiver.ts';
import { serverProcesses } from '../../shared/processes/server-processes.ts';
import type { Context } from './parameters.ts';

/** A recovery that reaches no new WAL segment within this time may be waiting for WAL that only a primary has. */
const STALL_MS = 60_000;

/** Builds the part of a report that makes a promotion wait for a starting server, as long as it makes progress. */
export function recoveryOf(context: Context): Pick<replication.CopyReport, 'recovering'> {
  const marker = progressMarker(context);
  // A server that accepts no connections shows its progress only in the title of its startup process.
  const titles = serverProcesses(context.parameters.pgdata).map(titleOf).join('\n');
  const segment = /startup +recovering [0-9A-F]{8}([0-9A-F]{16})/.exec(titles)?.[1] ?? '';
  const reached = unlessAbsent(() => readFileSync(marker, 'utf8'));
  if (reached === undefined || segment > reached) writeFileSync(marker, segment);
  return Date.now() - statSync(marker).mtimeMs < STALL_MS ? { recovering: true } : {};
}

/** Forgets the progress of the previous start. */
export function resetRecoveryProgress(context: Context): void {
  rmSync(progressMarker(context), { force: true });
}

function progressMarker({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.recovery`);
}
