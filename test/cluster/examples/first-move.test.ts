// @module-tag soak

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { readRunnableExample } from '../../../packages/programs/lab/src/machines/example-commands.ts';
import {
  activeMachine,
  canBeLost,
  statusOf,
} from '../../../packages/programs/lab/src/machines/machine-status.ts';
import { runArgv } from '../../../packages/programs/lab/src/machines/run-program.ts';
import { containerPrefix } from '../../../packages/programs/lab/src/machines/start-containers.ts';
import { startExample } from '../../../packages/programs/lab/src/machines/start-example.ts';
import { whyNoContainers } from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

const reason = whyNoContainers();
if (reason) console.warn(`examples on machines: skipped, ${reason}`);

describe.skipIf(reason)('the hosts of an example cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-examples-'));

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test('mariadb keeps all writes when its first primary is put in standby before the replicas have data', async () => {
    const place = join(directory, 'first-move');
    const design = readRunnableExample(join(ROOT, 'examples/mariadb'))!;
    const { record, stop } = await startExample({ ...design, directory: place, root: ROOT });
    try {
      const on = (machine: string, ...command: string[]): Promise<string> =>
        runArgv([...containerPrefix(record.machinesPid, place, machine), ...command], 60_000);
      const active = async () => activeMachine(await statusOf(record), design.trial);
      const first = (await active())!;
      await on(first, 'mariadb', '-e', 'insert into shop.asked values (), (), ()');
      expect(canBeLost(await statusOf(record), first, design.trial)).toBe(false);
      await on(first, 'holdfast', 'node', 'standby', first);
      await until('another active machine', 60_000, async () => ![undefined, first].includes(await active()));
      const next = (await active())!;
      expect((await on(next, 'mariadb', '-sNe', 'select count(*) from shop.asked')).trim()).toBe('3');
    } finally {
      await stop();
    }
  });
});
