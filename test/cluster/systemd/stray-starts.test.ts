// @module-tag soak
// @module-tag exclusive

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import {
  installedMachinesSkipReason,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { UnitPair } from './unit-pair.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`stray starts: skipped, ${reason}`);

const NOTE = (what: string) => `echo %H ${what} >> /mnt/shared/log`;
const LOGS = `[Service]\nExecStartPre=/bin/sh -c '${NOTE('started')}'\nExecStart=/bin/sleep infinity\n`;
const AT_BOOT = '[Install]\nWantedBy=multi-user.target\n';
const UNITS = {
  'store.service': `${LOGS}${AT_BOOT}Alias=oldstore.service`,
  'store.socket': '[Socket]\nListenStream=8080',
  'wants.service': `[Unit]\nWants=store.service\nAfter=store.service\n[Service]\nExecStart=/bin/sleep infinity\n${AT_BOOT}`,
  'needs.service': `[Unit]\nRequires=oldstore.service\nAfter=oldstore.service\n[Service]\nExecStart=/bin/sleep infinity`,
  'whole.service':
    '[Unit]\nWants=whole@main.service\n[Service]\nType=oneshot\nExecStart=/bin/true\nRemainAfterExit=on',
  'whole@.service': `[Unit]\nPartOf=whole.service\nBefore=whole.service\n${LOGS}`,
  'job.timer': '[Timer]\nOnCalendar=2099-01-01',
  'job.service': `[Service]\nType=oneshot\nEnvironment="TEXT=a\\n\\nb"
ExecStart=/bin/sh -c ': "a\\n\\nActiveState=failed"; until [ -e /root/go ]; do sleep 0.2; done; ${NOTE('ended')}'`,
};
/** An init script. One that reads the LSB functions hands its actions to systemctl. */
const script = (name: string, functions = '') => `#!/bin/sh
### BEGIN INIT INFO
# Provides: ${name}
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
${functions}
case $1 in
start) echo $(hostname) started >> /mnt/shared/${name}.log
  start-stop-daemon -Sobmp /run/${name}.pid -x /bin/sleep infinity ;;
stop) start-stop-daemon -Kop /run/${name}.pid --remove-pidfile ;;
status) [ -e /run/${name}.pid ] || exit 3 ;;
esac`;
const REDIRECT = '. /lib/lsb/init-functions';
const SCRIPTS = {
  plain: script('plain'),
  'redirects.sh': script('redirects', REDIRECT),
  oldstore: script('oldstore', REDIRECT),
};
/** A package whose script restarts its service, as Debian's do for an enabled unit. */
const PACKAGE = `mkdir -p /root/p/DEBIAN; cd /root/p
printf 'Package: store\\nVersion: 1\\nArchitecture: all\\nMaintainer: none\\nDescription: a test\\n' > DEBIAN/control
printf '#!/bin/sh -e\\nsystemctl daemon-reload; deb-systemd-invoke restart store.service\\n' > DEBIAN/postinst
chmod 755 DEBIAN DEBIAN/postinst; dpkg-deb -b . /root/store.deb; rm -f /usr/sbin/policy-rc.d`;
/** The commands that docs/systemd-services.md gives for an emergency. */
const EMERGENCY = 'rm /etc/systemd/system/*.d/zz-holdfast-guard.conf; systemctl daemon-reload';

describe.skipIf(reason)('a unit of the cluster', { timeout: 600_000 }, () => {
  const pair = new UnitPair();
  const [m1, m2] = pair.machines as [SystemdContainer, SystemdContainer];
  const log = (file = 'log') => readFileSync(join(pair.shared, file), 'utf8').split('\n').filter(Boolean);
  const clearLog = () => writeFileSync(join(pair.shared, 'log'), '');
  const runsOn = ({ name }: SystemdContainer) =>
    until(`the service on ${name}`, 90_000, async () => {
      const { resources, transition } = await pair.status();
      const { nodes, role } = resources.find(({ id }) => id === 'server') ?? {};
      return nodes?.join() === name && role === 'Started' && transition?.state === 'idle';
    });
  const isGuarded = (machine: SystemdContainer, unit: string) =>
    machine.type(`systemctl show -P DropInPaths ${unit}`).then((paths) => paths.includes('holdfast-guard'));
  const expectUndisturbed = async () =>
    expect([(await pair.status()).failures, pair.power.executed]).toEqual([[], []]);

  /** Lets the cluster run a unit on m1, with every parameter at its default. */
  async function run(unit: string, before = ''): Promise<void> {
    const helper = before && `primitive helper systemd:${before}`;
    await pair.load(`${helper}\nprimitive server systemd:${unit} op monitor interval=10s
      group service ${before && 'helper'} server\nlocation home service 1: m1`);
    await runsOn(m1);
    for (const machine of pair.machines) await until('the guard', 10_000, () => isGuarded(machine, unit));
    clearLog();
  }

  /** `store` is enabled, so a boot starts it while it is no resource. */
  async function unmanageAfterBoot(): Promise<void> {
    await pair.unmanage();
    await pair.onBoth('systemctl stop store');
  }

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    for (const [name, text] of Object.entries(UNITS)) writeFileSync(join(pair.shared, name), `${text}\n`);
    await pair.onBoth(`cd /mnt/shared; cp *.service *.socket *.timer /etc/systemd/system/
      systemctl daemon-reload; systemctl enable store wants\n${PACKAGE}`);
  }, 600_000);

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
  });

  describe('that is enabled, wanted by others and named by an alias', () => {
    beforeAll(() => run('oldstore'), 600_000);

    test('is not started on the standby by a person, who finds the reason', async () => {
      await m2.type(
        'for name in store oldstore; do for n in $(seq 10); do systemctl start $name; done; done',
      );
      expect(await m2.type('systemctl status store --no-pager --full; true')).toMatch(
        /only the Holdfast cluster may start.* was skipped/,
      );
      expect(log()).toEqual([]);
    });

    test('is not started there by other units, which do not fail', async () => {
      await pair.onBoth(
        'systemctl restart wants needs && systemctl is-active wants && systemctl is-active needs',
      );
      await m2.type(
        `systemctl start store.socket; curl --noproxy '*' -sm 1 127.0.0.1:8080; systemctl stop store.socket`,
      );
      expect(log()).toEqual([]);
    });

    test('is restarted only in place by a deployment and by the upgrade of its package', async () => {
      await pair.onBoth('systemctl restart store');
      await pair.onBoth('dpkg -i /root/store.deb');
      expect(log()).toEqual(['m1 started', 'm1 started']);
      await expectUndisturbed();
      clearLog();
    });

    test('is not started by a reboot or a power cut of the standby', async () => {
      await pair.shutDown(m2);
      await pair.settle();
      await m2.type('systemctl is-active wants');
      await pair.powerOff(m2);
      await until('the fencing', 60_000, () => pair.power.executed.length > 0 && m2.poweredOn);
      await pair.settle();
      pair.power.executed.length = 0;
      expect(log()).toEqual([]);
    });

    test('keeps running through a crash of the daemon, and can be restarted without it', async () => {
      const before = pair.processesOf(m1, 'store');
      await m1.type('systemctl kill --kill-whom=main --signal=KILL holdfastd');
      await pair.settle();
      expect(pair.processesOf(m1, 'store')).toEqual(before);
      await pair.onBoth('systemctl restart store');
      expect(log()).toEqual(['m1 started']);
      await expectUndisturbed();
      clearLog();
    });

    test('moves in a reboot of its node, and does not start there again', async () => {
      await pair.shutDown(m1);
      await pair.settle();
      await runsOn(m2);
      await pair.move(m1, () => runsOn(m1));
      await m2.type('systemctl restart store');
      expect(log()).toEqual(['m2 started', 'm1 started']);
      clearLog();
    });

    test('can be started by hand in maintenance, after which the cluster stops the second instance', async () => {
      await m2.type('holdfast maintenance on --yes && systemctl start store');
      expect(log()).toEqual(['m2 started']);
      await m2.type('holdfast maintenance off --yes');
      await until('the end of the second instance', 30_000, () => pair.hostsOf('store').length === 1);
      await runsOn(m1);
      await m2.type('systemctl start store');
      expect(log()).toEqual(['m2 started']);
      await pair.settle();
      clearLog();
    });

    test('can be started in an emergency, and the cluster takes it back', async () => {
      await m1.type('holdfast cluster stop --all --yes');
      await m2.type('systemctl start store');
      expect(log()).toEqual([]);
      await m2.type(`${EMERGENCY}; systemctl start store`);
      await pair.onBoth('systemctl restart holdfastd');
      await pair.settle();
      await runsOn(m2);
      await until('the guard', 10_000, () => isGuarded(m2, 'store'));
      await pair.onBoth('systemctl restart store');
      expect(log()).toEqual(['m2 started', 'm2 started']);
    });

    test('is an ordinary unit once its resource is deleted', async () => {
      await pair.unmanage();
      for (const each of pair.machines)
        await until('no guard', 10_000, async () => !(await isGuarded(each, 'store')));
      await pair.onBoth('systemctl start store && systemctl is-active store && systemctl stop store');
      await pair.onBoth('test ! -e /etc/systemd/system/store.service.d');
    });
  });

  test('that is a wrapper has its parts guarded', async () => {
    await run('whole');
    await m2.type('systemctl start whole whole@main');
    await pair.move(m2, () => runsOn(m2));
    await m1.type('systemctl start whole@main');
    expect(log()).toEqual(['m2 started']);
    await pair.unmanage();
  });

  test('is started by its socket only where the cluster has started that', async () => {
    await run('store', 'store.socket');
    await pair.move(m2, () => runsOn(m2));
    await m1.type('systemctl start store.socket store; ! systemctl is-active store.socket');
    expect(log()).toEqual(['m2 started']);
    await expectUndisturbed();
    await pair.unmanage();
  });

  test('that is a timer lets a job finish that a person has started on the standby', async () => {
    await run('job.timer');
    await m2.type(
      'systemctl start --no-block job; systemctl start job.timer; ! systemctl is-active job.timer',
    );
    await m2.type('holdfast resource refresh server');
    // Longer than the interval at which a node reads its units.
    await pause(20_000);
    await runsOn(m1);
    await m2.type('touch /root/go');
    await until('the end of the job', 10_000, () => log().includes('m2 ended'));
    expect((await pair.status()).warnings.join()).not.toContain('more than one node');
    await expectUndisturbed();
    await pair.unmanage();
  });

  test.each([
    ['works by itself', 'lsb:plain', 'plain', 'plain.log'],
    ['calls systemctl', 'service:redirects.sh', 'redirects', 'redirects.log'],
    ['stands for the alias of a native unit', 'lsb:oldstore', 'store', 'log'],
  ])('whose init script %s is started only by the cluster', async (_, agent, unit, file) => {
    const name = agent.split(':')[1] as keyof typeof SCRIPTS;
    writeFileSync(join(pair.shared, name), `${SCRIPTS[name]}\n`);
    await pair.onBoth(
      `install /mnt/shared/${name} /etc/init.d/; ln -s ../init.d/${name} /etc/rc3.d/S01${name}; systemctl daemon-reload`,
    );
    onTestFinished(async () => {
      await unmanageAfterBoot();
      await pair.onBoth(`rm /etc/init.d/${name} /etc/rc3.d/S01${name}; systemctl daemon-reload`);
    }, 300_000);
    clearLog();
    await pair.load(`primitive server ${agent} op monitor interval=10s
      group service server\nlocation home service 1: m1`);
    await runsOn(m1);
    for (const machine of pair.machines) await until('the guard', 10_000, () => isGuarded(machine, unit));
    await pair.shutDown(m2);
    await pair.settle();
    expect(await m2.type(`systemctl show -P WantedBy ${unit}`)).toContain('multi-user.target');
    await m2.type(`service ${unit} start`);
    expect(log(file)).toEqual(['m1 started']);
    await pair.move(m2, () => runsOn(m2));
    await m1.type(`systemctl restart ${unit}`);
    expect(log(file)).toEqual(['m1 started', 'm2 started']);
    await m2.type(`/etc/init.d/${name} status`);
    await expectUndisturbed();
  });

  test('is not added while a node is down, whose next boot would start it', async () => {
    await pair.shutDown(m2);
    onTestFinished(unmanageAfterBoot, 300_000);
    await expect(pair.load('primitive server systemd:store\ngroup service server')).rejects.toThrow(
      /m2 is offline/,
    );
  });

  test('is an ordinary unit once the package of the cluster is removed', async () => {
    await run('store');
    await m2.type('dpkg --remove holdfast && systemctl start store');
    expect(log()).toEqual(['m2 started']);
  });
});
