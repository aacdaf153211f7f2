import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { HostedAgents } from '../../src/spawner/hosted-agents.ts';
import type { SpawnReport } from '../../src/spawner/spawn-protocol.ts';

const directory = mkdtempSync(join(tmpdir(), 'hosted-life-'));
const file = join(directory, 'agent');
afterAll(() => {
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true, force: true });
});

/** An agent host that includes its pid in each response. */
const AGENT = `#!/bin/sh
echo '{"id":0,"code":0,"errorOutput":""}' >&3
while read -r question; do
  id=\${question#*:}
  echo "{\\"id\\":\${id%%,*},\\"code\\":0,\\"errorOutput\\":\\"$$\\"}" >&3
done
`;

test('a long-lived agent host process is replaced after an hour', async () => {
  writeFileSync(file, AGENT);
  chmodSync(file, 0o755);
  const done = { type: 'done', code: 0, execTimeMs: 1, stdout: '', stderr: '' } as const;
  const agents = new HostedAgents({
    baseEnvironment: { PATH: process.env.PATH ?? '' },
    fork: ({ id }, onDone) => {
      onDone({ ...done, id });
      return { cancel: () => undefined, abandon: () => undefined };
    },
  });
  let id = 0;
  const monitor = () =>
    new Promise<SpawnReport>((resolve) => {
      const limits = { timeoutMs: 20_000, graceMs: 100, killWaitMs: 100, maxOutputBytes: 1000 };
      const env = { OCF_RESOURCE_INSTANCE: 'a' };
      agents.run({ type: 'run', id: ++id, mark: `m${id}`, file, args: ['monitor'], env, ...limits }, resolve);
    });
  /** Runs monitors until a host process serves one, and returns its pid. */
  const hostPid = async (): Promise<string> => {
    for (;;) {
      const { stderr } = await monitor();
      if (stderr !== '') return stderr;
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  };
  const first = await hostPid();
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now() + aheadMs);
  // Advances the clock with 40 monitors per minute, because no host process is kept for infrequent monitors.
  const advance = async (minutes: number) => {
    for (let quarter = 0; quarter < 4 * minutes; quarter++) {
      aheadMs += 15_000;
      for (let each = 0; each < 10; each++) await monitor();
    }
    return hostPid();
  };
  expect(await advance(50)).toBe(first);
  const second = await advance(11);
  expect(second).not.toBe(first);
  await expect.poll(() => isAlive(first)).toBe(false);
  process.kill(-Number(second), 'SIGKILL');
});

function isAlive(pid: string): boolean {
  try {
    return process.kill(Number(pid), 0);
  } catch {
    return false;
  }
}
