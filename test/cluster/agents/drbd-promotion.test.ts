// @module-tag soak

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseStatements } from '@holdfast/formats';
import { drbdSettingsCommand, isDrbdFenced } from '@holdfast/replication';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { editConfiguration } from '../../../packages/libraries/admin/src/configuration/edit-configuration.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

const reason = existsSync('/usr/sbin/drbdadm') ? undefined : 'drbd-utils is not installed';
if (reason) console.warn(`the check of DRBD's settings: skipped, ${reason}`);

/** Stands in for `ocf:linbit:drbd`, which needs the kernel module. `drbdadm` is the real one. */
const AGENT = `#!/bin/sh
state=$HA_RSCTMP/\${OCF_RESOURCE_INSTANCE%:*}
case $1 in
  meta-data) echo '<resource-agent name="drbd"><version>1.1</version><parameters>
    <parameter name="drbd_resource"><content type="string"/></parameter>
    <parameter name="drbdconf"><content type="string"/></parameter></parameters><actions/></resource-agent>' ;;
  start) echo 0 >"$state"; crm_master -l reboot -v 100 ;;
  promote) echo 8 >"$state"; touch "$OCF_RESKEY_drbdconf.promoted" ;;
  demote) echo 0 >"$state" ;;
  stop) rm -f "$state" ;;
  monitor) [ -e "$state" ] || exit 7; exit "$(cat "$state")" ;;
esac
`;

const DISK = 'device /dev/drbd0; disk /dev/vg/db; meta-disk internal;';
const HOSTS = `on ${hostname()} { address 127.0.0.1:7788; } on n2 { address 192.0.2.2:7788; }`;
const HANDLER = 'handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh"; }';
const FENCING = 'net { fencing resource-and-stonith; }';
const resource = (settings = '') => `resource r0 { ${DISK} ${HOSTS} ${settings} }`;
const THREE = `resource r0 { ${DISK} ${FENCING} ${HANDLER} on ${hostname()} { address 127.0.0.1:7788; node-id 0; }
  on n2 { address 192.0.2.2:7788; node-id 1; } on n3 { address 192.0.2.3:7788; node-id 2; }
  connection-mesh { hosts ${hostname()} n2 n3; } }`;
const EXAMPLE = readFileSync(join(ROOT, 'examples/drbd-mariadb/r0.res'), 'utf8').replace(
  'on n1 { address 192.0.2.1',
  `on ${hostname()} { address 127.0.0.1`,
);

describe.skipIf(reason)('the promotion of a DRBD resource', () => {
  let directory = '';
  let cluster: LoopbackCluster;
  let count = 0;

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode: 0o755 });
  }

  /** Adds a resource with these settings of DRBD. Returns `promoted`, or the reason of the failure. */
  async function promote(settings: string, meta = ''): Promise<string> {
    const id = `disk${++count}`;
    const client = clientOf(cluster.record.members[0]!);
    write(id, settings);
    const text = `primitive ${id} ocf:linbit:drbd params drbd_resource=r0 drbdconf=${join(directory, id)}
      \nclone ${id}s ${id} meta promotable=true ${meta}`;
    await editConfiguration(client, (draft) => draft.update(parseStatements(text)));
    return until('the promotion or its failure', 30_000, async () => {
      if (existsSync(join(directory, `${id}.promoted`))) return 'promoted';
      return (
        (await client.status()).failures.find((each) => each.resource.startsWith(id))?.exitReason ?? undefined
      );
    });
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-drbd-'));
    write('ocf/linbit/drbd', AGENT);
    write('cluster.crm', 'property batch-limit=10');
    const settings = { agentDirs: [join(directory, 'ocf')] };
    cluster = await startLoopbackCluster({ example: directory, nodes: 1, settings });
  });

  afterAll(async () => {
    await cluster?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test.each([
    ["DRBD's defaults", resource()],
    ['fencing without a handler', resource(FENCING)],
    ['a handler without fencing', resource(HANDLER)],
    ['fencing that does not suspend writes', resource(`net { fencing resource-only; } ${HANDLER}`)],
    [
      'an override of the common fencing',
      `common { ${FENCING} ${HANDLER} } ${resource('net { fencing dont-care; }')}`,
    ],
    ['quorum off', resource('options { quorum off; }')],
    ['a quorum of one', resource('options { quorum 1; }')],
  ])('is refused with %s', async (_name, settings) => {
    expect(await promote(settings)).toMatch(/old data.*resource-and-stonith/);
  });

  test('is refused if the settings cannot be read', async () => {
    expect(await promote('resource r0 { nonsense; }')).toMatch(/cannot read the settings.*Parse error/);
  });

  test.each([
    ['fencing', resource(`${FENCING} ${HANDLER}`)],
    ['fencing in the common section', `common { ${FENCING} ${HANDLER} } ${resource()}`],
    ['three nodes', THREE],
    ["DRBD's own quorum", resource('options { quorum majority; }')],
  ])('goes ahead with %s', async (_name, settings) => {
    expect(await promote(settings)).toBe('promoted');
  });

  // Without the module, drbdadm reads the syntax of version 9 unless it is told otherwise.
  test.each([
    ['the example', EXAMPLE, true],
    ['the example without its fencing', EXAMPLE.replace('resource-and-stonith', 'dont-care'), false],
    ['the example without its handler', EXAMPLE.replace(/fence-peer ".*/, ''), false],
  ])('judges %s for DRBD 8.4', (_name, settings, isFenced) => {
    write('r0.res', settings);
    const { file, args } = drbdSettingsCommand('r0', join(directory, 'r0.res'));
    const env = { PATH: '/usr/sbin:/usr/bin', DRBD_DRIVER_VERSION_OVERRIDE: '8.4.11' };
    expect(isDrbdFenced(spawnSync(file, args, { env, encoding: 'utf8' }).stdout)).toBe(isFenced);
  });

  test('meta unfenced-promotion takes effect', async () => {
    expect(await promote(resource(), 'unfenced-promotion=true')).toBe('promoted');
  });
});
