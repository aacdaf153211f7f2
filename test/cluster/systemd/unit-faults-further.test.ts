// @module-tag soak
// @module-tag exclusive

import { describe, expect, test } from 'vitest';
import { until } from '../../harness/timing.ts';
import { reason, useAwkwardUnits } from './awkward-units.ts';

describe.skipIf(reason)('a systemd unit', () => {
  const { pair, log, run } = useAwkwardUnits();

  test('that has left a process is not probed as stopped, and a stop ends that process', async () => {
    const m2 = pair.machine('m2');
    await m2.type('systemctl start parent');
    await until('the child', 10_000, () => pair.processesOf(m2, 'parent').length > 1);
    await m2.type('systemctl stop parent');
    const ranTwice = pair.watchInstances('parent');
    await pair.manage(['parent'], 4000);
    await until(
      'the end of the leftover',
      30_000,
      () =>
        log()
          .slice(-2)
          .join()
          .match(/^m2 stopped,m. started$/) !== null,
    );
    expect([ranTwice(), pair.power.executed]).toEqual([false, []]);
  });

  test('that wraps another one loses its server in a kill drill', async () => {
    const [active] = await run('shop');
    await active.type('holdfast drill server --kind kill --yes');
    expect(log()).toEqual([`${active.name} started`]);
  });
});
