// @module-tag soak
// @module-tag exclusive

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { installedMachinesSkipReason } from '../../harness/containers/systemd-cluster.ts';
import { GENEROUS_TIMING } from '../../harness/timing.ts';
import { UnitPair } from './unit-pair.ts';

const UNIT = `printf '[Service]\\nUser=nobody\\nExecStart=/bin/sleep infinity\\n' > /etc/systemd/system/app.service
systemctl daemon-reload; install -m 666 /dev/null /mnt/shared/user`;

describe.skipIf(installedMachinesSkipReason())('the check of a unit', { timeout: 600_000 }, () => {
  const pair = new UnitPair();

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    for (const machine of pair.machines) await machine.type(UNIT);
  }, 600_000);

  afterAll(() => pair.close());

  test.each([
    ['nobody', ''],
    ['root', 'ready_user=root'],
  ])('runs as %s with "%s"', async (user, parameter) => {
    await pair.load(`primitive app systemd:app params ready_command="id -un > /mnt/shared/user" ${parameter}
      group service app`);
    await pair.machine('m1').type('holdfast resource start service');
    await pair.unmanage();
    expect(readFileSync(join(pair.shared, 'user'), 'utf8')).toBe(`${user}\n`);
  });
});
