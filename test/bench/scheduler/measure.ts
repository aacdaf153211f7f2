import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { youngGenerationMb } from '../../../packages/programs/daemon/src/policy/policy-thread.ts';
import type { Size } from './clusters.ts';

export interface Measured {
  /** User plus system time. */
  readonly cpuSeconds: number;
  /** Peak resident memory. */
  readonly memoryMb: number;
}

/** A Python program that runs a command and prints its resource usage from `getrusage`. */
const COUNTER = `
import json, resource, subprocess, sys
limit = int(sys.argv[1])
bound = lambda: resource.setrlimit(resource.RLIMIT_CPU, (limit, limit))
silent = subprocess.DEVNULL
code = subprocess.run(sys.argv[2:], stdout=silent, stderr=silent, preexec_fn=bound).returncode
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(json.dumps({"code": code, "cpu": used.ru_utime + used.ru_stime, "kb": used.ru_maxrss}))
`;

/** Measures a whole process. Returns undefined if it fails or exceeds the CPU time limit. */
export function measureCommand(command: readonly string[], limitSeconds: number): Measured | undefined {
  const result = spawnSync('python3', ['-c', COUNTER, String(limitSeconds), ...command], {
    encoding: 'utf8',
  });
  if (result.status !== 0) return undefined;
  const { code, cpu, kb } = JSON.parse(result.stdout) as { code: number; cpu: number; kb: number };
  return code === 0 ? { cpuSeconds: cpu, memoryMb: kb / 1024 } : undefined;
}

/** A short command is repeated until it has used this much CPU time. */
const REPEATED_SECONDS = 6;
const MAX_RUNS = 6;

/** Returns the fastest of several runs, as for warm rounds. One short run on a busy host may take twice as long. */
export function measureRepeated(command: readonly string[], limitSeconds: number): Measured | undefined {
  let best: Measured | undefined;
  for (let run = 0, spent = 0; run < MAX_RUNS && spent < REPEATED_SECONDS; run++) {
    const measured = measureCommand(command, limitSeconds);
    if (measured === undefined) return best;
    spent += measured.cpuSeconds;
    if (best === undefined || measured.cpuSeconds < best.cpuSeconds) best = measured;
  }
  return best;
}

/** The heap size of the daemon's policy thread (`POLICY_MEMORY_MB`). */
const HEAP_MB = 512;

/** Measures parsing and computing in a warmed-up process with the memory limits of the policy thread. */
export function measureWarm(file: string, { nodes, resources }: Size): Measured {
  const script = join(import.meta.dirname, 'warm-worker.ts');
  // V8's young generation is three times the semi-space size that the flag sets.
  const partMb = Math.floor(youngGenerationMb(resources, nodes) / 3);
  const memory = [`--max-old-space-size=${HEAP_MB}`, `--max-semi-space-size=${partMb}`];
  const args = [...memory, '--no-warnings', '--conditions=source', script, file];
  const result = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (result.status !== 0) throw new Error(`the measurement failed: ${result.stderr}`);
  return JSON.parse(result.stdout) as Measured;
}
