// @module-tag soak
// @module-tag exclusive

import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { buildPackage } from '../../harness/built-package.ts';
import {
  FIND_LEFTOVERS,
  installedMachinesSkipReason,
  SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';
import { hasReleased, LAST_RELEASE, packageReleased } from '../upgrade/released-version.ts';

const { version: VERSION } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const HOME = '/usr/lib/holdfast';
/** Each node uses another kind of package: its ending, and the command that installs it. */
const KINDS = {
  m1: ['.deb', 'dpkg -i'],
  m2: ['.rpm', 'rpm --upgrade --oldpackage --nodeps'],
  m3: ['.tar.gz', 'tar -C / -xzf'],
} as const;
const CONFIGURATION = `primitive power stonith:fence_rack meta provides=power params socket=/mnt/shared/power.sock pcmk_host_list="m1 m2 m3"
primitive web ocf:holdfast:service params command="echo >> /root/starts; exec sleep 9999" op monitor interval=2s
clone webs web
primitive dummy ocf:heartbeat:Dummy op monitor interval=2s
clone dummies dummy`;

const reason =
  installedMachinesSkipReason() ??
  (hasReleased(LAST_RELEASE) ? undefined : `the history does not go back to ${LAST_RELEASE}`) ??
  (existsSync('/usr/bin/rpmbuild') ? undefined : 'rpmbuild is missing');
if (reason) console.warn(`package upgrades: skipped, ${reason}`);

describe.skipIf(reason)('installing another version under running daemons', () => {
  const cluster = new SystemdCluster();
  const { machines, power, shared } = cluster;
  const [m1, m2, m3] = machines as [SystemdContainer, SystemdContainer, SystemdContainer];
  const onAll = (line: string) => Promise.all(machines.map((machine) => machine.type(line)));
  const status = async (at = m1) => JSON.parse(await at.type('holdfast status --json'));
  const pids = () => onAll('systemctl show -P MainPID holdfastd');
  let leftovers = '';

  async function install(machine: SystemdContainer, version: 'old' | 'new'): Promise<void> {
    const [ending, command] = KINDS[machine.name as keyof typeof KINDS];
    await machine.type(
      `${command} /mnt/shared/${version}${ending} && systemd-sysusers && systemctl daemon-reload`,
    );
  }

  /** Kills the spawner, and returns the real path of the script that its successor runs. */
  async function nextSpawner(machine: SystemdContainer): Promise<string> {
    await machine.type("kill -KILL $(pgrep -f 'spawne[r].mjs')");
    const script = "readlink -e $(pgrep -af 'spawne[r].mjs' | awk '{ print $NF }')";
    return (await until('a spawner', 10_000, () => machine.type(script))).trim();
  }

  async function restart(machine: SystemdContainer): Promise<void> {
    await machine.type('systemctl restart holdfastd');
    await until('its return', 60_000, () => machine.type(`holdfast status --wait ${machine.name}=online`));
  }

  beforeAll(async () => {
    const old = packageReleased(LAST_RELEASE);
    await cluster.open({ install: false });
    const { archive, debian = '', rpm = '' } = buildPackage();
    const paths = { old, new: [archive, debian, rpm] };
    for (const [version, all] of Object.entries(paths))
      for (const [ending] of Object.values(KINDS))
        copyFileSync(all.find((path) => path.endsWith(ending))!, join(shared, `${version}${ending}`));
    await onAll('install /mnt/shared/fence_rack /usr/sbin/');
    leftovers = await m1.type(FIND_LEFTOVERS);
    for (const machine of machines) await install(machine, 'old');
    const made = await m1.type('holdfast cluster init --name shop --detection-timeout 5s');
    for (const machine of [m2, m3]) await machine.type(/^holdfast cluster join \S+$/m.exec(made)![0]);
    await m1.type(`cat > shop.crm << 'END'\n${CONFIGURATION}\nEND\nholdfast configure load shop.crm --yes`);
    await until('the services', 60_000, () => onAll('cat starts'));
    await m1.type('holdfast status --wait idle');
  });

  afterAll(() => cluster.close());

  afterEach(async (context) => {
    if (context.task.result?.state !== 'fail') return;
    for (const machine of machines.filter(({ poweredOn }) => poweredOn))
      console.error(machine.name, await machine.type('journalctl -u holdfastd -n 20 -o cat').catch(String));
  });

  test('daemons of the last release keep starting their own helpers, and one that never led takes over', async () => {
    const bundle = 'packages/daemon/dist/bundle';
    const own = "$(readlink /proc/$(systemctl show -P MainPID holdfastd)/exe | sed 's,/node_modules/.*,,')";
    const digests = `cd ${own} && sha256sum ${bundle}/spawner.mjs ${bundle}/alert.mjs ${bundle}/*-worker.mjs packages/dashboard/dist/bundle/network.mjs`;
    const before = { pids: await pids(), digests: await onAll(digests) };
    for (const machine of machines) await install(machine, 'new');
    expect(await onAll(digests)).toEqual(before.digests);
    for (const machine of machines) expect(await nextSpawner(machine)).not.toContain(VERSION);
    expect((await status()).leader).toBe('m1');
    await cluster.powerOff(m1);
    await until('the fencing', 60_000, () => power.executed.length > 0 && m1.poweredOn);
    await until('its return', 90_000, () =>
      m1.type('holdfast status --wait m1=online && [ $(wc -l < starts) = 2 ]'),
    );
    expect((await pids()).slice(1)).toEqual(before.pids.slice(1));
    expect((await status(m2)).failures).toEqual([]);
    // The rebooted node runs the new version, without the old one's files. It can still be downgraded.
    await m1.type(
      `ls /run/holdfast-node/agents/service-web.pid && ! ls -d ${HOME}/[0-9]*-* | grep -vF /${VERSION}-`,
    );
  });

  test('a daemon of this version keeps its own helpers and agents after a downgrade', async () => {
    await install(m1, 'old');
    expect(await nextSpawner(m1)).toMatch(new RegExp(`holdfast/${VERSION}\\S+\\.kept/`));
    await m1.type('holdfast resource restart webs --yes && /var/lib/holdfast/commands/crm_node -n');
    expect((await status()).failures).toEqual([]);
    await install(m1, 'new');
  });

  test('running services are found after an upgrade and a downgrade in maintenance, and can be stopped', async () => {
    const starts = await onAll('cat starts');
    await m1.type('holdfast maintenance on');
    for (const version of ['new', 'old', 'new'] as const) {
      if ((await m2.type('holdfastd --version')).includes(VERSION) !== (version === 'new'))
        await install(m2, version);
      await restart(m2);
    }
    for (const machine of [m3, m1]) await restart(machine);
    await m1.type('holdfast status --wait idle && holdfast maintenance off && holdfast status --wait idle');
    expect(await onAll('cat starts')).toEqual(starts);
    await m1.type('holdfast resource stop webs --yes && holdfast resource stop dummies --yes');
    await onAll("! pgrep -f 'slee[p] 9999' && ! ls /run/holdfast-node/agents/Dummy* 2>&1 | grep state");
    expect(power.executed.map(({ machine }) => machine).filter((name) => name !== 'm1')).toEqual([]);
  });

  test('removing the packages leaves no files', async () => {
    await m1.type('dpkg --purge holdfast');
    await m2.type(/^ *(rm -r .*)$/m.exec(await m2.type('rpm --erase holdfast'))![1]!);
    for (const machine of [m1, m2]) expect(await machine.type(FIND_LEFTOVERS)).toBe(leftovers);
  });
});
