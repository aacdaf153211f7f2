// @module-tag soak
// @module-tag exclusive

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { UnitPair } from './unit-pair.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`whole stops: skipped, ${reason}`);

const service = (unit = '', settings = '') =>
  `[Unit]\n${unit}\n[Service]\nExecStart=/bin/sleep infinity\n${settings}`;
/** Longer than the default timeout of other operations. */
const SLOW = 'ExecStop=/bin/sleep 25';
const UNITS = {
  'lone.socket': '[Socket]\nListenStream=7001',
  'lone.service': service(),
  'each.socket': '[Socket]\nListenStream=7002\nAccept=yes',
  'each@.service': service(),
  'inbox.path': '[Path]\nPathChanged=/srv/inbox\nMakeDirectory=yes',
  'inbox.service': service(),
  'duo.socket': '[Socket]\nListenStream=7003',
  'duo.service': service('Wants=duo.socket'),
  'app.target':
    '[Unit]\nRequires=front.service\nWants=back.service host.service own.service lone.socket inner.target fails.service systemd-hostnamed.service',
  'inner.target': '[Unit]\nWants=deep.service',
  'deep.service': service(),
  'fails.service': '[Service]\nType=oneshot\nExecStart=/bin/false',
  'never-ready.service': service('', 'Type=notify\nTimeoutStartSec=infinity'),
  'front.service': service('Requires=back.service'),
  'back.service': service(),
  'host.service': service('', '[Install]\nWantedBy=multi-user.target'),
  'own.service': service(),
  'refuses.service': service('RefuseManualStop=yes'),
  'base.service': service('', 'TimeoutStopSec=2'),
  'shipper.service': service('Requires=base.service\nAfter=base.service', SLOW),
  'native.service': service('', SLOW),
  'scripted.service': service('RefuseManualStop=yes', SLOW),
  'steps.service': service('', `TimeoutStopSec=6\n${'ExecStop=/bin/sleep 3\n'.repeat(9)}`),
  'extends.service': service(
    '',
    `TimeoutStopSec=5\nNotifyAccess=all\nExecStop=/bin/sh -c 'systemd-notify EXTEND_TIMEOUT_USEC=60000000; sleep 25'`,
  ),
  'stuck.service': `[Service]\nExecStart=/bin/sh -c 'trap "" TERM; exec sleep infinity'\nTimeoutStopSec=1\nSendSIGKILL=no`,
};
/** With the LSB functions, a script hands its actions to systemctl. */
const SCRIPT = '#!/bin/sh\n. /lib/lsb/init-functions\nsystemctl is-active scripted';

describe.skipIf(reason)('with default settings', { timeout: 600_000 }, () => {
  const pair = new UnitPair();
  const [m1, m2] = pair.machines as [SystemdContainer, SystemdContainer];
  const running = (machine: SystemdContainer, ...units: string[]) =>
    units.filter((each) => pair.processesOf(machine, each).length > 0);
  const started = (machine: SystemdContainer, ...units: string[]) =>
    until(`the start of ${units}`, 30_000, () => running(machine, ...units).length === units.length);
  const connect = (port: number) => `bash -c ': > /dev/tcp/127.0.0.1/${port}'`;
  const guarded = (unit: string) =>
    until(`the guard of ${unit}`, 30_000, () =>
      pair.onBoth(`systemctl show -P DropInPaths ${unit} | grep holdfast-guard`),
    );

  /** Runs the resources `r0`, `r1` and so on in a group on m1. */
  async function run(agents: readonly string[], meta = ''): Promise<void> {
    const ids = agents.map((_, at) => `r${at}`);
    await pair.load(`${agents.map((agent, at) => `primitive r${at} ${agent} op monitor interval=10s`).join('\n')}
      group service ${ids.join(' ')} ${meta}\nlocation home service 1000: m1`);
    await m1.type('holdfast resource start service');
  }

  const expectUndisturbed = async () =>
    expect([(await pair.status()).failures, pair.power.executed]).toEqual([[], []]);

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    for (const [name, text] of Object.entries({ ...UNITS, scripted: SCRIPT }))
      writeFileSync(join(pair.shared, name), `${text}\n`);
    await pair.onBoth(`cd /mnt/shared; cp *.service *.socket *.path *.target /etc/systemd/system/
      install scripted /etc/init.d/; systemctl daemon-reload; systemctl enable --now host`);
  }, 600_000);

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    await pair.unmanage();
    pair.power.executed.length = 0;
  }, 600_000);

  test('what a socket or a path has started stops with it, and is guarded', async () => {
    const units = ['lone', 'inbox'];
    const connections = () => m1.type('systemctl list-units --no-legend --state=active "each@*"');
    const trigger = `${connect(7001)}; ${connect(7002)}; touch /srv/inbox/a`;
    await m2.type('systemctl start inbox');
    await run(['systemd:lone.socket', 'systemd:each.socket', 'systemd:inbox.path']);
    await until('the end of the first instance', 60_000, () => running(m2, 'inbox').length === 0);
    await pair.settle();
    for (const unit of units) await guarded(unit);
    await m1.type(`${trigger}; systemctl daemon-reload`);
    await started(m1, ...units);
    expect(await connections()).toContain('each@');
    await m1.type('holdfast resource move service m2 --yes; systemctl start lone inbox');
    expect([running(m1, ...units), await connections()]).toEqual([[], '']);
    await m2.type(trigger);
    await started(m2, ...units);
    await expectUndisturbed();
  });

  test.each([
    ['duo.socket', 'duo', 'inbox.path', 'inbox'],
    ['duo', 'duo.socket', 'inbox', 'inbox.path'],
  ])('a group of %s, %s, %s and %s moves, and its last member stops alone', async (...units) => {
    await run(units.map((each) => `systemd:${each}`));
    await guarded('duo.socket');
    await m1.type('holdfast resource move service m2 --yes');
    expect([running(m1, 'duo', 'inbox'), running(m2, 'duo', 'inbox')]).toEqual([[], ['duo', 'inbox']]);
    await m1.type('holdfast resource stop r3 --yes');
    expect(running(m2, 'inbox')).toEqual(units[3] === 'inbox' ? [] : ['inbox']);
    await expectUndisturbed();
  });

  test('a target stops the services that only it wants', async () => {
    const units = ['front', 'back', 'lone', 'host', 'own'];
    await run(['systemd:own', 'systemd:app.target']);
    await m1.type(connect(7001));
    await started(m1, ...units);
    await m1.type('holdfast resource stop r1 --yes');
    expect(running(m1, ...units)).toEqual(['host', 'own']);
    await expectUndisturbed();
  });

  test('what only a target wants is guarded and moves with it, but may fail and leaves the host alone', async () => {
    const units = ['front', 'back', 'deep'];
    await pair.onBoth('systemctl start --no-block never-ready');
    await run(['systemd:app.target']);
    for (const unit of units) await guarded(unit);
    await m2.type('systemctl start front back deep app.target && hostnamectl');
    expect(running(m2, ...units, 'host')).toEqual(['host']);
    await m1.type('systemctl restart deep');
    await started(m1, ...units);
    await m1.type('holdfast resource move service m2 --yes');
    expect([running(m1, ...units), running(m2, ...units)]).toEqual([[], units]);
    await pair.onBoth('systemctl stop never-ready');
    await expectUndisturbed();
  });

  test('a stop waits for other units, also under another class and if the unit refuses it', async () => {
    await m1.type('systemctl start refuses');
    await run(['systemd:base', 'systemd:refuses', 'service:native', 'lsb:scripted'], 'meta ordered=false');
    await m1.type('systemctl start shipper');
    expect(await m1.type('holdfast resource stop service --yes 2>&1')).not.toContain('warning');
    expect(running(m1, 'base', 'refuses', 'native', 'scripted')).toEqual([]);
    await m1.type('! systemctl stop refuses && ! systemctl stop scripted');
    await expectUndisturbed();
  });

  test('a stop may outlast TimeoutStopSec where systemd allows that', async () => {
    await run(['systemd:steps', 'systemd:extends']);
    expect(await m1.type('holdfast resource stop service --yes --wait 3min 2>&1')).not.toContain('warning');
    await expectUndisturbed();
  });

  test('a stop keeps the time that it has gained while other units stop, start and get guards', async () => {
    await m1.type('systemctl start refuses');
    await run(
      ['systemd:steps', 'systemd:extends', 'systemd:refuses', 'systemd:native'],
      'meta ordered=false',
    );
    const stopped = m1.type('holdfast resource stop service --yes --wait 3min 2>&1');
    await pause(8000);
    await m1.type('holdfast configure primitive late systemd:base');
    expect(await stopped).not.toContain('warning');
    await guarded('base');
    await until('the reload', 30_000, () =>
      m1.type('test ! -e /run/systemd/system/holdfast-reload-due').then(() => true),
    );
    await expectUndisturbed();
  });

  test('a daemon that leaves during maintenance permits only what runs on its host', async () => {
    await run(['systemd:base', 'systemd:own']);
    await guarded('own');
    await m2.type('holdfast maintenance on --yes && systemctl start own && systemctl stop holdfastd');
    await m2.type('systemctl restart own && systemctl is-active own && systemctl stop own');
    await m1.type('holdfast maintenance off --yes');
    await m2.type('systemctl start base');
    const found = running(m2, 'base');
    await m2.type('systemctl start holdfastd');
    expect(found).toEqual([]);
  });

  test('a stop that times out names the unit that it has waited for, and the fencing', async () => {
    await run(['systemd:base op stop timeout=5s']);
    await m1.type('systemctl start shipper');
    const output = await m2.type('holdfast resource stop service --yes 2>&1');
    expect(output).toMatch(/m1 was fenced: .*base.service is still active, while systemd stops shipper/);
  });

  test('a stop that systemd has given up ends', async () => {
    await run(['systemd:stuck']);
    expect(await m2.type('holdfast resource stop service --yes --wait 4min 2>&1')).toMatch(
      /m1 was fenced: .*stop did not finish within \d+ ms: stuck.service is failed, but still has processes/,
    );
  });
});
