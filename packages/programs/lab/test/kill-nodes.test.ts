import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { DevNode } from '../../../libraries/admin/src/dev-cluster/dev-layout.ts';
import {
  listMarkedProcesses,
  signalProcess,
} from '../../../libraries/admin/src/dev-cluster/marked-processes.ts';
import { killNodes } from '../src/dev-supervisor.ts';

test('processes that a node spawns while it is being killed do not survive it', async () => {
  const marker = `test-${randomUUID()}`;
  const member = { marker } as DevNode;
  for (let round = 0; round < 3; round++) {
    // Start a bounded number of processes in quick succession, like a spawner that retries its alerts.
    const starts = 'for each in $(seq 200); do sleep 30 & done; wait';
    spawn('sh', ['-c', starts], { env: { ...process.env, HOLDFAST_DEV_NODE: marker }, stdio: 'ignore' });
    while (listMarkedProcesses([marker]).length < 20) await sleep(1);
    killNodes([member]);
    await sleep(50);
    expect(listMarkedProcesses([marker])).toEqual([]);
  }
}, 30_000);

test("an empty pid file does not cause a signal to the caller's process group", () => {
  expect(signalProcess(Number(''), 'SIGCONT')).toBe(false);
});
