// @module-tag soak
// @module-tag exclusive

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { FURTHER_SERVICES } from './debian-services.ts';
import { UnitPair } from './unit-pair.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`the checks of standby nodes: skipped, ${reason}`);

interface Drift {
  /** The unit's lines after `[Service]`, if the test supplies it. */
  readonly unit?: string;
  readonly rest?: string;
  /** The file that is saved before the damage, and restored after it. */
  readonly file: string;
  readonly damage?: string;
  readonly finding: RegExp;
  /** @default 'unready' */
  readonly state?: 'ahead';
}

const SLEEP = 'ExecStart=/bin/sleep infinity';
const OLD = "touch -d '-1 day' $file";
const DRIFTS: Readonly<Record<string, Drift>> = {
  program: {
    unit: 'ExecStart=/opt/t/program',
    file: '/opt/t/program',
    finding: /program \/opt\/t\/program does not exist/,
  },
  mode: {
    unit: 'ExecStart=/opt/t/mode',
    file: '/opt/t/mode',
    damage: 'chmod -x $file',
    finding: /not executable/,
  },
  interpreter: {
    unit: 'ExecStart=/opt/t/interpreted',
    file: '/opt/t/dash',
    finding: /\/opt\/t\/dash does not exist/,
  },
  script: {
    unit: 'ExecStart=/bin/sh /opt/t/main.sh',
    file: '/opt/t/main.sh',
    finding: /script \/opt\/t\/main.sh/,
  },
  account: {
    unit: `${SLEEP}\nUser=shop`,
    file: '/etc/passwd',
    damage: "sed -i '/^shop:/d' $file",
    finding: /user shop does not/,
  },
  environment: {
    unit: `${SLEEP}\nEnvironmentFile=/opt/t/env`,
    file: '/opt/t/env',
    finding: /environment file \/opt\/t\/env/,
  },
  credential: {
    unit: `${SLEEP}\nLoadCredential=key:/opt/t/key`,
    file: '/opt/t/key',
    finding: /credential \/opt\/t\/key/,
  },
  directory: {
    unit: `${SLEEP}\nWorkingDirectory=/opt/t/home`,
    file: '/opt/t/home',
    finding: /working directory/,
  },
  masked: {
    unit: SLEEP,
    file: '/etc/systemd/system/masked.service',
    damage: 'ln -sf /dev/null $file',
    finding: /masked/,
  },
  edited: {
    unit: SLEEP,
    file: '/etc/systemd/system/edited.service',
    damage: `echo Nice=1 >> $file; ${OLD}`,
    finding: /edited.service differs/,
    state: 'ahead',
  },
  required: {
    unit: `${SLEEP}\n[Unit]\nRequires=helper.service`,
    file: '/etc/systemd/system/helper.service',
    finding: /required unit helper.service does not exist/,
  },
  secret: {
    unit: SLEEP,
    rest: 'meta same-files=/opt/t/secrets',
    file: '/opt/t/secrets/pin',
    damage: `echo 4711 > $file; ${OLD}`,
    finding: /secrets\/pin differs/,
  },
  tested: {
    unit: SLEEP,
    rest: 'op validate-all command="cat /opt/t/licence"',
    file: '/opt/t/licence',
    finding: /test fails.*licence/,
  },
  nginx: { file: '/opt/t/cert.pem', finding: /cannot load certificate/ },
  haproxy: {
    file: '/etc/haproxy/haproxy.cfg',
    damage: 'echo "no such setting" >> $file',
    finding: /configuration test fails/,
  },
  postgresql: {
    file: '/etc/postgresql/*/main/postgresql.conf',
    damage: 'echo shared_buffers=plenty >> $file',
    finding: /postgresql.conf. contains errors/,
  },
  'redis-server': { file: '/etc/redis/redis.conf', finding: /redis.conf does not exist/ },
};

const FILES = `mkdir -p /opt/t/home /opt/t/secrets; cd /opt/t; touch env key licence; echo 1234 > secrets/pin; cp /bin/dash .
for name in program mode main.sh; do printf '#!/bin/sh\\nexec sleep infinity\\n' > $name; done
printf '#!/opt/t/dash\\nexec sleep infinity\\n' > interpreted; chmod +x program mode interpreted; useradd -r shop
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=t \\
  -keyout key.pem -out cert.pem
echo 'server { listen ${VIRTUAL_IP}:443 ssl; ssl_certificate /opt/t/cert.pem; ssl_certificate_key /opt/t/key.pem; }' > /etc/nginx/conf.d/t.conf
cp /mnt/shared/*.service /mnt/shared/*.timer /etc/systemd/system/; systemctl disable redis-server; systemctl daemon-reload`;

const NOTE = (what: string) => `echo %H ${what} >> /mnt/shared/log`;
const UNITS = {
  'helper.service': `[Service]\n${SLEEP}`,
  'late.service': `[Unit]\nPartOf=whole.service\n[Service]\nExecStart=/bin/sh -c '${NOTE('started')}; sleep 3; exec python3 -m http.server 8080'\nExecReload=/bin/sh -c '${NOTE('reloaded')}'`,
  'whole.service':
    '[Unit]\nWants=late.service skipped.service\n[Service]\nType=oneshot\nExecStart=/bin/true\nRemainAfterExit=on',
  'skipped.service': `[Unit]\nPartOf=whole.service\nConditionPathExists=/etc/absent\n[Service]\n${SLEEP}`,
  'job.service': `[Service]\nType=oneshot\nExecStart=/bin/sh -c '${NOTE('began')}; sleep 6; ${NOTE('ended')}; test ! -e /mnt/shared/fail'`,
  'job.timer': '[Timer]\nOnCalendar=2099-01-01\nAccuracySec=1s\nPersistent=true',
};

describe.skipIf(reason)('a pair of systemd hosts', { timeout: 600_000 }, () => {
  const pair = new UnitPair();
  const [m1, m2] = pair.machines as [SystemdContainer, SystemdContainer];
  const log = () => readFileSync(join(pair.shared, 'log'), 'utf8').split('\n').filter(Boolean);
  const clearLog = () => writeFileSync(join(pair.shared, 'log'), '');
  const fetches = () => pair.network.run('curl', '--noproxy', '*', '-sfm', '2', `http://${VIRTUAL_IP}:8080/`);
  const runsOn = (id: string, { name }: SystemdContainer) =>
    until(`${id} on ${name}`, 90_000, async () => {
      const { resources, transition } = await pair.status();
      const { nodes, role } = resources.find((each) => each.id === id) ?? {};
      return nodes?.join() === name && role === 'Started' && transition?.state === 'idle';
    });
  const findings = async () => (await pair.status()).readiness ?? [];
  const allReady = () =>
    until('all checks to pass', 90_000, async () => {
      if ((await findings()).length > 0) throw new Error(JSON.stringify(await findings()));
      return (await m1.type('holdfast status')).includes('can survive');
    });

  async function run(statements: readonly string[], ids: readonly string[]): Promise<void> {
    const address = `primitive address ocf:holdfast:vip params ip=${VIRTUAL_IP} nic=eth2`;
    clearLog();
    await pair.load(
      [address, ...statements, `group service address ${ids.join(' ')}`, 'location home service 1: m1'].join(
        '\n',
      ),
    );
    await runsOn(ids.at(-1) ?? '', m1);
  }

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    const own = Object.entries(DRIFTS).flatMap(([id, { unit }]) =>
      unit ? [[`${id}.service`, `[Service]\n${unit}`]] : [],
    );
    for (const [name = '', text] of [...own, ...Object.entries(UNITS)])
      writeFileSync(join(pair.shared, name), `${text}\n`);
    await pair.onBoth(FILES);
  }, 600_000);

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    await pair.unmanage();
  }, 600_000);

  test('names each kind of drift on the standby, holds a drain, and clears after the repair', async () => {
    const drifts = Object.entries(DRIFTS);
    await run(
      drifts.map(([id, { rest = '' }]) => `primitive ${id} systemd:${id} op start timeout=90s ${rest}`),
      Object.keys(DRIFTS),
    );
    await pause(5000);
    await allReady();
    const forEach = (script: (drift: Drift, id: string) => string) =>
      m2.type(
        `${drifts.map(([id, drift]) => `file=$(echo ${drift.file}); ${script(drift, id)}`).join('\n')}\nsystemctl daemon-reload`,
      );
    await forEach(({ damage = 'rm -r $file' }, id) => `cp -a $file /root/${id}; ${damage}`);
    const sinceMs = performance.now();
    await until('every finding', 60_000, async () => {
      const found = await findings();
      const open = drifts.filter(
        ([id, { finding, state = 'unready' }]) =>
          !found.some((each) => each.resource === id && each.state === state && finding.test(each.reason)),
      );
      if (open.length > 0)
        throw new Error(`${open.map(([id]) => id)} in ${JSON.stringify(await findings())}`);
      return true;
    });
    console.log(`all findings after ${Math.round(performance.now() - sinceMs)} ms`);
    await until('the forecast', 30_000, async () =>
      /without a\s+ready\s+node/.test(await m1.type('holdfast status')),
    );
    expect(await m1.type('holdfast cluster check; true')).toMatch(
      /PROBLEM +takeover +program is not ready to run on m2/,
    );
    expect(await m1.type('holdfast node standby m1 --dry-run 2>&1')).toContain(
      'nginx will be started on m2, which is not ready',
    );
    expect(await m1.type('holdfast node drain --within 5s -- true 2>&1; true')).toContain(
      'would have no ready node',
    );
    await runsOn('redis-server', m1);
    await forEach((_, id) => `rm -rf $file; cp -a /root/${id} $file`);
    await allReady();
    await m1.type('holdfast node standby m1');
    await runsOn('redis-server', m2).finally(() => m1.type('holdfast node online m1'));
  });

  test('checks a unit as it would start, and misses nothing that an earlier step supplies', async () => {
    const haproxy = (rest: string) => `[Service]\\nExecStart=/usr/sbin/haproxy -db -f ${rest}`;
    const units = {
      grouped: haproxy('/opt/u/group.cfg\\nUser=shop\\nSupplementaryGroups=backup'),
      relative: haproxy('open.cfg\\nWorkingDirectory=/opt/u'),
      linked: `[Service]\\n${SLEEP}\\nEnvironmentFile=/etc/linked.env`,
      installed: '[Service]\\nExecStartPre=/bin/cp /bin/sleep /opt/u/sleep\\nExecStart=/opt/u/sleep infinity',
    };
    await pair.onBoth(`set -e; mkdir /opt/u; cd /opt/u; touch env
      printf 'frontend one\\n bind :8091\\n' > group.cfg; chgrp backup group.cfg; chmod 640 group.cfg
      printf 'frontend two\\n bind :8092\\n' > open.cfg
      ${Object.entries(units)
        .map(([id, text]) => `printf '${text}\\n' > /etc/systemd/system/${id}.service`)
        .join('\n')}
      systemctl daemon-reload`);
    await run(
      [
        'primitive link ocf:heartbeat:symlink params link=/etc/linked.env target=/opt/u/env',
        ...Object.keys(units).map((id) => `primitive ${id} systemd:${id}`),
      ],
      ['link', ...Object.keys(units)],
    );
    const settled = await until('the first checks', 90_000, async () => {
      const found = await findings();
      return found.length > 0 && !JSON.stringify(found).includes('first check') && found;
    });
    expect(settled.map(({ resource, state }) => `${resource} ${state}`).sort()).toEqual([
      'installed unchecked',
      'linked unchecked',
    ]);
  });

  test('finds nothing wrong with the surveyed services, and tests their configurations', async () => {
    const services = FURTHER_SERVICES.filter(({ unit }) => !Object.hasOwn(DRIFTS, unit));
    const units = services.flatMap(({ unit, before = [] }) => [...before, unit]);
    await pair.onBoth(
      `systemctl disable ${units.join(' ')}\n${services.map(({ setUp = '' }) => setUp).join('\n')}`,
    );
    await run(
      units.map((unit) => `primitive ${unit} systemd:${unit} op start timeout=90s op stop timeout=90s`),
      units,
    );
    await pause(5000);
    await allReady();
    await m2.type(services.map(({ file, damage }) => `file=${file}; ${damage}`).join('\n'));
    const tested = ['apache2', 'named', 'postfix', 'prometheus', 'rsync', 'smbd'];
    await until('every finding', 90_000, async () => {
      const found = (await findings()).flatMap(({ resource, state }) =>
        state === 'unready' ? resource : [],
      );
      if (found.sort().join() !== tested.join()) throw new Error(JSON.stringify(await findings()));
      return true;
    });
  });

  test('judges a unit by its answers, reloads it, and lets it be restarted in place', async () => {
    await run(
      [
        'primitive late systemd:late params ready_http=http://127.0.0.1:8080/ ready_timeout=2s op monitor interval=3s',
      ],
      ['late'],
    );
    await fetches();
    expect(await m2.type('holdfast resource reload service')).toBe('late is reloaded on m1\n');
    await pair.onBoth('systemctl restart late');
    await until('the restart', 30_000, fetches);
    expect([log().sort(), (await pair.status()).failures]).toEqual([
      ['m1 reloaded', 'm1 started', 'm1 started'],
      [],
    ]);
    await pause(20_000);
    await m1.type('systemctl kill --signal=STOP late');
    await until('the failure', 30_000, async () =>
      (await pair.status()).failures[0]?.exitReason?.includes('did not respond'),
    );
    await until('the recovery', 60_000, fetches);
  });

  test('moves a service that dpkg has stopped, without a failure', async () => {
    await m1.type(`mkdir -p /root/p/DEBIAN; cd /root/p
      printf 'Package: late\\nVersion: 1\\nArchitecture: all\\nMaintainer: none\\nDescription: a test\\n' > DEBIAN/control
      printf '#!/bin/sh\\nsystemctl stop late; until [ -e /root/go ]; do sleep 0.2; done\\n' > DEBIAN/preinst
      chmod 755 DEBIAN DEBIAN/preinst; dpkg-deb -b . /root/late.deb`);
    await run(['primitive late systemd:whole op monitor interval=3s'], ['late']);
    // A part that a condition has skipped is neither missed nor taken for stopped by a package manager.
    await m1.type(
      `python3 -c "import fcntl, time; fcntl.lockf(lock := open('/var/lib/dpkg/lock', 'w'), fcntl.LOCK_EX); time.sleep(8)"`,
    );
    await allReady();
    expect(log()).toEqual(['m1 started']);
    const installation = m1.type('dpkg -i /root/late.deb');
    await runsOn('late', m2).finally(() => m1.type('touch /root/go'));
    await installation;
    expect([log(), (await pair.status()).failures]).toEqual([['m1 started', 'm2 started'], []]);
    await pair.move(m1, () => runsOn('late', m1));
  });

  test('lets the job of a timer finish, repeats no run, and shows its failure', async () => {
    const due = new Date(Date.now() + 25_000).toISOString().slice(11, 19);
    await pair.onBoth(
      `sed -i 's/2099-01-01/${due} UTC/' /etc/systemd/system/job.timer; systemctl daemon-reload`,
    );
    // The standby has a time stamp from before the run.
    await m2.type('systemctl start job.timer; systemctl stop job.timer');
    await run(['primitive job systemd:job.timer op monitor interval=2s op stop timeout=60s'], ['job']);
    await until('the run', 60_000, () => log().length > 0);
    await pair.move(m2, () => runsOn('job', m2));
    await pause(3000);
    expect(log()).toEqual(['m1 began', 'm1 ended']);
    await m2.type('touch /mnt/shared/fail; systemctl start job; true');
    await until('the warning', 30_000, async () =>
      /job is degraded on m2: job.service.*last run has failed/.test((await pair.status()).warnings.join()),
    );
  });
});
