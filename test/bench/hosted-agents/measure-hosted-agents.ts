// Compares the CPU time of an SDK agent's monitors with one process per monitor and with one long-lived host process.
// It runs only the daemon's executor, and needs neither root nor a cluster. Usage, after `npm run build`:
//   node --conditions=source test/bench/hosted-agents/measure-hosted-agents.ts
//     [--monitors 1000] [--seconds 10] [--rounds 3]
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { createHostExecutor, type HostExecutor } from '../../../packages/adapters/executor/src/index.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '');
/** The unit of the times in /proc/PID/stat. */
const TICKS_PER_SECOND = 100;
/** Number of monitors after which the executor starts a long-lived host process. */
const FIRST = 65;
const { values: flags } = parseArgs({
  options: {
    monitors: { type: 'string', default: '1000' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
  },
});
const monitors = Number(flags.monitors);
const directory = mkdtempSync(join(tmpdir(), 'holdfast-hosted-'));
const waiting = new Map<number, (rcCode: number) => void>();
let nextRunId = 1;

/** Runs one monitor. Every service's PID file names this process, since only the monitors matter. */
function monitor({ agentRunner }: HostExecutor, resource: string, hosted: boolean): Promise<number> {
  const runId = nextRunId++;
  const pidfile = join(directory, 'service.pid');
  agentRunner.run({
    runId,
    class: 'ocf',
    provider: 'holdfast',
    type: 'service',
    resource,
    operation: 'monitor',
    // Only recurring operations are hosted.
    intervalMs: hosted ? 10_000 : 0,
    timeoutMs: 60_000,
    attributes: { command: 'true', pidfile },
  });
  return new Promise((resolve) => waiting.set(runId, resolve));
}

/** Returns the CPU seconds of the spawner and all its descendants, including those that have exited. */
function spentSeconds(): number {
  const stats = readdirSync('/proc').flatMap((pid) => {
    try {
      const fields = readFileSync(`/proc/${pid}/stat`, 'latin1')
        .replace(/^.*\) /, '')
        .split(' ');
      return /^\d+$/.test(pid) ? [{ pid, parent: fields[1]!, ticks: fields.slice(11, 15).map(Number) }] : [];
    } catch {
      return [];
    }
  });
  const ours = new Set([String(process.pid)]);
  for (let before = 0; before !== ours.size; ) {
    before = ours.size;
    for (const { pid, parent } of stats) if (ours.has(parent)) ours.add(pid);
  }
  ours.delete(String(process.pid));
  const ticks = stats.filter(({ pid }) => ours.has(pid)).flatMap((each) => each.ticks);
  return ticks.reduce((sum, each) => sum + each, 0) / TICKS_PER_SECOND;
}

/** Runs every monitor once, spread over the interval. Returns the CPU seconds used. */
async function measure(executor: HostExecutor, hosted: boolean): Promise<number> {
  const own = process.cpuUsage();
  const before = spentSeconds();
  const beganMs = performance.now();
  const codes: Promise<number>[] = [];
  for (let each = 0; each < monitors; each++) {
    const dueMs = beganMs + (each * Number(flags.seconds) * 1000) / monitors;
    if (dueMs > performance.now()) await sleep(dueMs - performance.now());
    codes.push(monitor(executor, `service${each}`, hosted));
  }
  const failed = (await Promise.all(codes)).filter((code) => code !== 0).length;
  const tookSeconds = (performance.now() - beganMs) / 1000;
  const { user, system } = process.cpuUsage(own);
  const seconds = spentSeconds() - before + (user + system) / 1e6;
  const each = ((seconds * 1000) / monitors).toFixed(2);
  const name = hosted ? 'hosted:            ' : 'a process for each:';
  const end = `took ${tookSeconds.toFixed(1)} s, ${failed} failed, load ${loadavg()[0]?.toFixed(0)}`;
  console.log(`${name} ${seconds.toFixed(2)} s of processor time, ${each} ms each; ${end}`);
  return seconds;
}

const executor = createHostExecutor({
  logger: { log: () => {} },
  ocfDirectories: [join(ROOT, 'resource-agents/dist/ocf')],
  runFolder: join(directory, 'run'),
  spawnerPath: join(ROOT, 'packages/daemon/dist/bundle/spawner.mjs'),
});
try {
  const start = readFileSync('/proc/self/stat', 'latin1')
    .replace(/^.*\) /, '')
    .split(' ')[19];
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
  writeFileSync(join(directory, 'service.pid'), `${process.pid}\n${start} ${boot}`);
  await executor.agentRunner.start(
    ({ runId, rcCode }) => waiting.get(runId)?.(rcCode),
    () => undefined,
  );
  console.log(`${monitors} monitors of ocf:holdfast:service, due within ${flags.seconds} s`);
  const sums = { hosted: 0, forked: 0 };
  for (let round = 0; round < Number(flags.rounds); round++) {
    // This many monitors within a minute make the executor start the host process.
    for (let each = 0; each < FIRST; each++) await monitor(executor, 'first', true);
    await sleep(2000);
    sums.hosted += await measure(executor, true);
    sums.forked += await measure(executor, false);
  }
  console.log(`hosted ones take ${((100 * sums.hosted) / sums.forked).toFixed(1)} % of the others' time`);
} finally {
  await executor.agentRunner.stop();
  rmSync(directory, { recursive: true, force: true });
}
