import { readlinkSync } from 'node:fs';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { REPLACED_PROGRAM } from '@holdfast/replication';
import { DENIED } from '../processes/server-processes.ts';

/** Returns the path of a server's program if the file has been replaced since its start, as by a package upgrade. */
export function replacedProgram(pid: number | undefined): string | undefined {
  const link = pid === undefined ? undefined : unlessAbsent(() => readlinkSync(`/proc/${pid}/exe`), DENIED);
  return /^(.*) \(deleted\)$/s.exec(link ?? '')?.[1];
}

/** Returns the entries that such a server adds to `pendingRestart`. */
export function pendingProgram(pid: number | undefined): string[] {
  return replacedProgram(pid) === undefined ? [] : [REPLACED_PROGRAM];
}
