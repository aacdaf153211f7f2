// @module-tag system
// @module-tag scalable

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { OCF } from '@holdfast/model';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentLocator } from '../../src/agents/agent-locator.ts';
import { invocationFor } from '../../src/agents/build-invocation.ts';
import type { Invocation } from '../../src/agents/invocation.ts';
import { TestExecutor } from './test-executor.ts';

const MONITORS = Number(process.env.HOLDFAST_MONITORS ?? 300);

const directory = mkdtempSync(join(tmpdir(), 'holdfast-unknown-'));
const at = (name: string) => join(directory, name);
const host = new TestExecutor({ systemctl: at('systemctl'), unitDirectory: directory, runFolder: at('run') });
const script = (name: string, text: string) =>
  writeFileSync(at(name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });

beforeAll(() => host.start());
afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

test.each(['', 'LoadState=not-found', 'LoadState=loaded\nActiveState=act', 'Running in chroot'])(
  'the monitor of a unit fails if systemctl prints %j',
  async (output) => {
    script('systemctl', `printf '${output}'`);
    expect((await host.run('systemd:web', 'monitor', { timeoutMs: 1000 })).rcCode).toBe(OCF.error);
  },
);

test('the stop of a service whose init script is gone does not succeed through systemd', async () => {
  script('systemctl', '[ "$1" = show ] || exit 5; echo LoadState=not-found; echo ActiveState=inactive');
  expect((await host.run('service:holdfast-test-gone', 'stop')).rcCode).toBe(OCF.notInstalled);
});

test.each([
  [2, '', 'web: 3: Syntax error', OCF.error],
  [1, '', 'cat: /etc/web: Input/output error', OCF.error],
  [1, 'web is dead, but its pid file exists', 'warning', OCF.notRunning],
  [1, '', '', OCF.notRunning],
  [3, '', 'web is not running', OCF.notRunning],
])('an LSB status of %i with the output %j and the error %j gives %i', (code, stdout, stderr, rcCode) => {
  script('web', '');
  const locator = new AgentLocator({ ocfRoot: directory, lsbDirectory: directory });
  const run = { runId: 1, class: 'lsb', type: 'web', resource: 'web', operation: 'monitor', attributes: {} };
  const invocation = invocationFor(
    { ...run, intervalMs: 0, timeoutMs: 1 },
    { locator, systemctl: undefined },
  );
  const report = { type: 'done', id: 1, execTimeMs: 0, stdout, stderr } as const;
  expect((invocation as Invocation).exitCode(code, report)).toBe(rcCode);
});

test(`${MONITORS} monitors find their units active on an overloaded host`, {
  timeout: 60_000 + 200 * MONITORS,
}, async () => {
  script('systemctl', 'echo LoadState=loaded; echo ActiveState=active');
  await host.run('systemd:first', 'monitor');
  const { spawner } = host;
  const counts: Record<number, number> = {};
  let left = MONITORS;
  const starveSpawner = async () => {
    while (left > 0) {
      process.kill(spawner, 'SIGSTOP');
      await sleep(30);
      process.kill(spawner, 'SIGCONT');
      await sleep(1 + Math.random() * 8);
    }
  };
  const monitor = async (resource: string) => {
    while (left-- > 0) {
      const { rcCode } = await host.run(`systemd:${resource}`, 'monitor', {
        resource,
        intervalMs: 10_000,
        timeoutMs: 60_000,
      });
      counts[rcCode] = (counts[rcCode] ?? 0) + 1;
      await sleep(Math.random() * 100);
    }
  };
  await Promise.all([starveSpawner(), ...Array.from({ length: 12 }, (_, unit) => monitor(`unit${unit}`))]);
  expect(counts).toEqual({ [OCF.ok]: MONITORS });
});
