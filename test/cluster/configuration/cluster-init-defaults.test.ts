// @module-tag system

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';

const DEFAULTS = ['resource-stickiness=1', 'start-retry-interval=10s', 'monitor-retries=1'];

describe.runIf(CAN_RUN_AS_UNIT)('a cluster created by cluster init', () => {
  let daemon: UnitDaemon;
  beforeAll(async () => {
    daemon = new UnitDaemon();
    await daemon.initCluster();
  });
  afterAll(() => daemon?.destroy());
  const shown = () => daemon.holdfast(['configure', 'show']).stdout;

  test('has default stickiness, start retries and monitor retries', () => {
    for (const each of DEFAULTS) expect(shown()).toContain(each);
  });

  test('drops these defaults when an imported configuration replaces its own', () => {
    const file = join(daemon.folder, 'imported.crm');
    writeFileSync(file, 'primitive web ocf:pacemaker:Dummy op monitor interval=10s\n');
    const loaded = daemon.holdfast(['configure', 'load', 'replace', file, '--yes']);
    expect(loaded).toMatchObject({ code: 0 });
    for (const each of DEFAULTS) expect(shown()).not.toContain(each);
  });
});
