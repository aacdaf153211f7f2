// @module-tag soak

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`the state disk: skipped, ${reason}`);

const SOCKET = '/run/holdfast/holdfast.sock';
const ADDRESS = addressOf('public', 100);
const CONFIGURATION = `property fencing-enabled=false
primitive ip ocf:holdfast:vip params ip=${ADDRESS} nic=eth2 op monitor interval=1s
primitive web ocf:holdfast:service op monitor interval=1s \
  params command="while :; do head -c 400000 /dev/zero; sleep 0.1; done" ready_command="crm_node -n"
`;

/** Mounts a new ext4 image on $0, and makes /run noexec, as on Debian. The socket $1 is a link to the one in /run. */
const EQUIP = `mkfs.ext4 -q -N 256 -E lazy_itable_init=0,lazy_journal_init=0 "$0.img" 64M && mount -o loop "$0.img" "$0" &&
mount -o remount,noexec /run && ln -s /proc/$2/root${SOCKET} "$1"`;

describe.skipIf(reason)('a node with its socket in /run', () => {
  const cluster = new NamespaceCluster();
  const state = () => join(cluster.machine('m1').options.directory, 'state');
  const sh = (script: string) => cluster.machine('m1').script(script, state());
  const failures = async () => (await cluster.status()).failures;

  beforeAll(async () => {
    cluster.equip = async (machine) => {
      const directory = join(machine.options.directory, 'state');
      mkdirSync(directory, { recursive: true });
      await machine.script(EQUIP, directory, machine.socket, String(machine.pid));
    };
    await cluster.open(1, { socket: SOCKET });
    await cluster.configure(CONFIGURATION);
    await until('the service', 30_000, () => cluster.holderOf('web'));
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  test('writes nothing to its state disk while monitors run, and limits the log of a service', async () => {
    const sectors = async () =>
      Number(await sh(`sync -f "$0"; awk '{ print $7 }' /sys/dev/block/$(mountpoint -d "$0")/stat`));
    await pause(10_000);
    const before = await sectors();
    await pause(20_000);
    expect(await sectors()).toBe(before);
    // The service has written about 100 MB.
    expect(Number(await sh('du -sm /run | cut -f 1'))).toBeLessThan(10);
    expect(await sh('"$0/commands/crm_node" -n')).toBe('m1\n');
    expect(await failures()).toEqual([]);
  });

  test('monitors, stops and starts an address and a service when that disk has no inodes', async () => {
    await sh('mkdir "$0/junk"; i=0; while true > "$0/junk/$i"; do i=$((i + 1)); done 2> /dev/null');
    await pause(2500);
    for (const name of ['ip', 'web'])
      await cluster.machine('m1').holdfast(`resource restart ${name} --yes --socket ${SOCKET}`);
    expect(await sh('ip address')).toContain(ADDRESS);
    expect(await failures()).toEqual([]);
  });
});
