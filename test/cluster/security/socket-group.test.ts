// @module-tag soak

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { until } from '../../harness/timing.ts';

describe.runIf(CAN_RUN_AS_UNIT)("the operators' Unix group", () => {
  let daemon: UnitDaemon;
  afterEach(async () => {
    daemon.holdfast(['cluster', 'stop', '--all']);
    await daemon.destroy();
  });

  test.each([
    ['the current unit', undefined],
    ['an older unit that sets Group=haclient', 'haclient'],
  ])('with %s owns the control socket and is not inherited by services', async (_, group) => {
    daemon = new UnitDaemon(group === undefined ? {} : { group });
    await daemon.initCluster();
    // The program drops its user but keeps its groups, as careless services do.
    const seen = join(daemon.folder, 'seen');
    const command = `command=exec setpriv --reuid nobody --keep-groups sh -c 'id -G; exec sleep 1000' > ${seen}`;
    const made = daemon.holdfast(['configure', 'primitive', 's', 'ocf:holdfast:service', 'params', command]);
    expect(made).toMatchObject({ code: 0 });
    expect(await until('the service', 20_000, () => readFileSync(seen, 'utf8').trim() || undefined)).toBe(
      '0',
    );
    expect(daemon.holdfast(['status'], { user: 'games' })).toMatchObject({ code: 0 });
    expect(daemon.holdfast(['status'], { user: 'games', groups: 'games' }).code).not.toBe(0);
  });
});
