// @module-tag system

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AgentResult } from '@holdfast/ports';
import { expect, test } from 'vitest';
import { createHostExecutor } from '../../src/index.ts';

const AGENT = `#!/bin/sh
case "$OCF_RESKEY_way" in
  quick) exit 0;;
  slow) sleep 0.3; exit 7;;
  hang) trap "" TERM; while :; do sleep 0.1; done;;
  away) setsid sh -c 'trap "" TERM; while :; do sleep 0.1; done' & sleep 30;;
  loud) head -c 300000 /dev/zero | tr '\\0' x >&2; exit 1;;
  crash) kill -SEGV $$;;
esac
`;
const WAYS = ['quick', 'slow', 'hang', 'away', 'loud', 'crash', 'missing'];
const RUNS = 210;

/** Returns the pids of live processes that have `mark` in their environment. */
function survivors(mark: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      const isZombie = /^State:\s+[ZX]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
      return /^\d+$/.test(pid) && !isZombie && readFileSync(`/proc/${pid}/environ`, 'latin1').includes(mark);
    } catch {
      return false;
    }
  });
}

test('every operation gets exactly one result and leaves no process, despite agent faults, cancellations and spawner crashes', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'one-result-'));
  mkdirSync(join(directory, 'ocf/test'), { recursive: true });
  writeFileSync(join(directory, 'ocf/test/agent'), AGENT, { mode: 0o755 });
  const mark = `TEST_RUN=${process.pid}-${directory}`;
  const { agentRunner } = createHostExecutor({
    logger: { log: () => {} },
    ocfDirectories: [join(directory, 'ocf')],
    runFolder: join(directory, 'run'),
    environment: { TEST_RUN: `${process.pid}-${directory}` },
    graceMs: 50,
  });
  const results = new Map<number, AgentResult[]>();
  await agentRunner.start((result) =>
    results.set(result.runId, [...(results.get(result.runId) ?? []), result]),
  );
  // The spawner is found among the children of this process by its command line. One that is still starting is spared.
  const spawner = () =>
    readdirSync('/proc').filter((pid) => {
      try {
        return (
          readFileSync(`/proc/${pid}/status`, 'latin1').includes(`\nPPid:\t${process.pid}\n`) &&
          isSpawner(pid)
        );
      } catch {
        return false;
      }
    });
  const isSpawner = (pid: string) =>
    readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes('spawner-main') &&
    readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1') !== '';

  for (let runId = 0; runId < RUNS; runId += 1) {
    const way = WAYS[runId % WAYS.length]!;
    agentRunner.run({
      runId,
      class: 'ocf',
      provider: 'test',
      type: way === 'missing' ? 'nothing' : 'agent',
      resource: `r${runId % 50}`,
      // Monitors are read-only, so they are retried if the spawner dies.
      operation: runId % 2 === 0 ? 'start' : 'monitor',
      intervalMs: runId % 3 === 0 ? 1000 : 0,
      timeoutMs: 100 + (runId % 5) * 150,
      attributes: { way },
    });
    if (runId % 11 === 0) setTimeout(() => agentRunner.cancel(runId), (runId * 37) % 1500);
  }
  const isCutShort = ({ exitReason }: AgentResult) => exitReason?.endsWith('died during the operation');
  const deaths = setInterval(() => {
    if ([...results.values()].flat().some(isCutShort)) clearInterval(deaths);
    for (const pid of spawner()) process.kill(Number(pid), 'SIGKILL');
  }, 1000);
  await expect.poll(() => results.size, { timeout: 60_000 }).toBe(RUNS);
  clearInterval(deaths);
  await agentRunner.stop();
  expect([...results.values()].every((each) => each.length === 1)).toBe(true);
  const all = [...results.values()].map(([result]) => result!);
  expect(new Set(all.map((result) => result.opStatus))).toEqual(new Set([0, 1, 2, 4, 7]));
  expect(all.some(isCutShort)).toBe(true);
  await expect.poll(() => survivors(mark)).toEqual([]);
  rmSync(directory, { recursive: true, force: true });
}, 90_000);
