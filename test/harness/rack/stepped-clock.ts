import { join } from 'node:path';
import { run } from '../run-command.ts';

/** Compiles the library that, when preloaded, adds the seconds in a host's `offsetFile` to its wall clock. */
export async function buildSteppedClock(
  library: string,
  offsetFile: string,
  { stepsMonotonic = false } = {},
): Promise<void> {
  const flags = [
    '-D_GNU_SOURCE',
    `-DOFFSET_FILE="${offsetFile}"`,
    `-DSTEPS_MONOTONIC=${Number(stepsMonotonic)}`,
    '-O2',
    '-shared',
    '-fPIC',
  ];
  await run('gcc', [...flags, '-o', library, join(import.meta.dirname, 'stepped_clock.c')], 60_000);
}
