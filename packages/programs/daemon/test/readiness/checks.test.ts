import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readUnits, type UnitProperties } from '@holdfast/executor';
import { readConfiguration } from '@holdfast/formats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HostProcessRunner } from '../../../../adapters/executor/src/programs/host-process-runner.ts';
import { SpawnerClient } from '../../../../adapters/executor/src/spawner/spawner-client.ts';
import { unready } from '../../src/readiness/check-result.ts';
import { untestedFiles } from '../../src/readiness/configuration-files.ts';
import { Controls } from '../../src/readiness/controls.ts';
import { HostChecks, type HostChecksOptions } from '../../src/readiness/host-checks.ts';
import {
  type CheckRunners,
  checkByAgent,
  checkByCommand,
  checkConfiguration,
} from '../../src/readiness/program-checks.ts';
import { RecurringCheck } from '../../src/readiness/recurring-check.ts';
import { SameFiles } from '../../src/readiness/same-files.ts';
import { type Subjects, subjectsOf } from '../../src/readiness/subjects.ts';
import { NO_SUPPLIES, type Supplies } from '../../src/readiness/supplies.ts';
import { Accounts, checkUnitFiles } from '../../src/readiness/unit-files-check.ts';
import { ConnectedServices } from '../peers/connected-services.ts';

// A missing file below /tmp is never a finding, and the checkout may be there too.
const directory = mkdtempSync(join(homedir(), '.holdfast-test-'));
const at = (name: string) => join(directory, name);
afterAll(() => rmSync(directory, { recursive: true }));

const MOVING: Supplies = { ...NO_SUPPLIES, paths: ['/srv/moving'], hasStorage: true };

const spawner = new SpawnerClient({
  baseEnvironment: { PATH: process.env.PATH ?? '' },
  logger: { log: () => {} },
});
const runner = new HostProcessRunner({ spawner });
beforeAll(() => runner.start());
afterAll(() => runner.stop());

const subjectOf = (rest: string) =>
  subjectsOf(readConfiguration(`primitive web ${rest}`)).subjects.get('web')!;

describe('the files of a unit', () => {
  const command = (words: string) =>
    `ExecStart={ path=${words.split(' ')[0]} ; argv[]=${words} ; ignore_errors=no }`;

  const required = async () => 'Id=keys.service\nActiveState=inactive\nLoadState=not-found';

  async function check(properties: string, storage = NO_SUPPLIES) {
    const units = await readUnits(async () => `ActiveState=inactive\n${properties}`, ['systemd:web']);
    return checkUnitFiles(
      [units?.get('web.service') as UnitProperties],
      storage,
      new Accounts(runner),
      () => required,
    );
  }

  test.each([
    [command('/opt/absent/run'), 'the program /opt/absent/run does not exist'],
    [command('/bin/sh /opt/absent/run.sh --fast'), 'the script /opt/absent/run.sh does not exist'],
    [
      'EnvironmentFiles=/etc/absent env (ignore_errors=no)',
      'the environment file /etc/absent env does not exist',
    ],
    [
      command('/bin/sh -c set -f; exec /opt/absent/run $OPTIONS'),
      'the program /opt/absent/run does not exist',
    ],
    ['User=no-such-user', 'the user no-such-user does not exist'],
    ['Requires=sysinit.target keys.service', 'the required unit keys.service does not exist'],
    ['LoadState=masked', 'the unit web.service is masked'],
  ])('are missed with %s', async (properties, reason) => {
    expect(await check(properties)).toEqual({ state: 'unready', reason });
  });

  test.each([
    command('sh -c /opt/absent/run'),
    'EnvironmentFiles=/etc/absent (ignore_errors=yes)',
    'User=no-such-user\nDynamicUser=yes',
    'WorkingDirectory=!/opt/absent',
    'ExecStartPre={ path=/opt/absent ; argv[]=/opt/absent ; ignore_errors=yes }',
  ])('need not exist with %s', async (properties) => {
    expect(await check(properties)).toBeUndefined();
  });

  test('are not checked where only a start makes them appear', async () => {
    symlinkSync('/srv/moving/current', at('release'));
    for (const properties of [
      command('/srv/moving/run'),
      command(at('release/run')),
      'EnvironmentFiles=/run/absent/env (ignore_errors=no)',
      'WorkingDirectory=/var/lib/absent\nStateDirectory=absent',
      `${command('/opt/absent/run')}\nRootDirectory=/srv/root`,
    ])
      expect(await check(properties, MOVING), properties).toMatchObject({ state: 'unchecked' });
  });
});

describe('validate-all', () => {
  function validate(
    rcCode: number,
    exitReason: string,
    storage = NO_SUPPLIES,
    agent = 'ocf:acme:web',
    action = 'validate-all',
  ) {
    const runners: CheckRunners = {
      runner,
      metadataOf: async () => `<action name="${action}"/>`,
      runAgent: async () => ({ runId: 0, rcCode, opStatus: 0, execTimeMs: 0, queueTimeMs: 0, exitReason }),
    };
    return checkByAgent(subjectOf(agent), storage, runners).then((result) => result?.state);
  }

  test('is a finding only with a certain exit code of an agent that has the action', async () => {
    expect([await validate(0, ''), await validate(5, 'no'), await validate(1, 'no')]).toEqual([
      undefined,
      'unready',
      'unchecked',
    ]);
    expect(await validate(2, 'usage', NO_SUPPLIES, 'ocf:acme:web', 'start')).toBe('unchecked');
    expect(await validate(5, 'no device', NO_SUPPLIES, 'ocf:heartbeat:Filesystem')).toBe('unchecked');
  });

  test('beside absent storage is a finding only if it names another missing file', async () => {
    expect(await validate(5, 'cannot read /opt/absent/key.', MOVING)).toBe('unready');
    expect(await validate(5, 'cannot read /srv/moving/key', MOVING)).toBe('unchecked');
    expect(await validate(5, 'no data', MOVING)).toBe('unchecked');
  });

  test('beside absent storage is a finding if it names an unknown account', async () => {
    expect(await validate(5, 'parameter mail_owner: unknown user name value: mail2', MOVING)).toBe('unready');
  });

  test('beside an absent address is a finding only if the host lacks something', async () => {
    const address = { ...NO_SUPPLIES, addresses: ['192.0.2.10'] };
    expect(await validate(6, 'the test has failed', address)).toBe('unchecked');
    expect(await validate(5, 'no such command: web', address)).toBe('unready');
  });

  test('is replaced by the command of the operation', async () => {
    const subject = subjectOf(
      'systemd:web op validate-all command="echo no licence for $HOLDFAST_RESOURCE; false"',
    );
    expect(await checkByCommand(subject, [], NO_SUPPLIES, { runner })).toEqual(
      unready('its test fails: no licence for web'),
    );
  });

  test('has no result if its command is killed, whatever that has printed', async () => {
    const subject = subjectOf('systemd:web op validate-all command="echo exit code 1; kill -9 $$"');
    const result = await checkByCommand(subject, [], NO_SUPPLIES, { runner });
    expect(result?.state).toBe('unchecked');
  });
});

test.each([
  ['bind() to 192.0.2.10:443 failed (99: Cannot assign requested address)', undefined],
  ['bind() to 0.0.0.0:443 failed (13: Permission denied)', undefined],
  [
    'bind() to 192.0.2.1:443 failed (99: Cannot assign requested address)',
    expect.stringContaining('192.0.2.1:443'),
  ],
  ['unknown directive $PASSWORD', 'its configuration test fails: unknown directive ***'],
])('a configuration test that prints "%s" is judged by that', async (message, reason) => {
  writeFileSync(at('nginx'), `#!/bin/sh\necho "${message}"; exit 1`, { mode: 0o755 });
  const shown = `ActiveState=inactive\nEnvironment=PASSWORD=it's-secret
ExecStart={ path=${at('nginx')} ; argv[]=nginx ; ignore_errors=no }`;
  const units = [...((await readUnits(async () => shown, ['systemd:web']))?.values() ?? [])];
  const supplies = { ...NO_SUPPLIES, addresses: message.includes('bind') ? ['192.0.2.10'] : [] };
  const result = await checkConfiguration(subjectOf('systemd:web'), units, supplies, { runner });
  expect(result?.reason).toEqual(reason);
});

test('a test runs in the directory and with the variables of its unit', async () => {
  writeFileSync(at('relative.cfg'), '');
  const shown = `ActiveState=inactive\nWorkingDirectory=!${directory}\nEnvironment=NAME=relative`;
  const units = [...((await readUnits(async () => shown, ['systemd:web']))?.values() ?? [])];
  const subject = subjectOf('systemd:web op validate-all command="cat $NAME.cfg"');
  expect(await checkByCommand(subject, units, NO_SUPPLIES, { runner })).toBeUndefined();
});

/** Runs the test of `web` on a host that has the resources `here`. */
async function runProgram(subjects: Subjects, here: readonly string[] = []) {
  const options = { runner, units: { unitsOf: () => [] } } as unknown as HostChecksOptions;
  const checks = await HostChecks.of(options, subjects, new Set(here));
  return checks.runProgram(subjects.subjects.get('web')!);
}

describe('what starts earlier', () => {
  const WEB = 'primitive web ocf:acme:web op validate-all command="cat /opt/absent/tls/key"';
  const LINK = 'primitive first ocf:heartbeat:symlink params target=/srv/tls link=/opt/absent';
  const UNKNOWN = 'primitive first ocf:acme:render';

  async function stateOf(lines: readonly string[], here: readonly string[] = []) {
    const subjects = subjectsOf(readConfiguration([WEB, ...lines].join('\n')));
    return (await runProgram(subjects, here))?.state;
  }

  test.each([
    [[`${LINK}/tls`, 'group site first web']],
    [[UNKNOWN, 'group site first web']],
    [[UNKNOWN, 'group one first', 'group two web', 'order o Mandatory: one two']],
    [[UNKNOWN, 'primitive mid ocf:heartbeat:Dummy', 'order o Mandatory: first mid web']],
  ])('may supply a missing file (%#)', async (lines) => {
    expect(await stateOf(lines)).toBe('unchecked');
  });

  test('excuses nothing else', async () => {
    expect(await stateOf([`${LINK}/other`, 'group site first web'])).toBe('unready');
    expect(await stateOf([UNKNOWN, 'group site web first'])).toBe('unready');
    expect(await stateOf([UNKNOWN, 'group site first web'], ['first'])).toBe('unready');
  });
});

describe('a failed test that names no cause', () => {
  test.each([
    ['group site disk web', 'unchecked'],
    ['order o Mandatory: disk web', 'unchecked'],
    ['', 'unready'],
    ['group site web disk', 'unready'],
  ])('beside a file system with "%s" is %s', async (line, state) => {
    const subjects = subjectsOf(
      readConfiguration(`primitive web ocf:acme:web op validate-all command=false
primitive disk ocf:heartbeat:Filesystem params device=/dev/vdb directory=/srv/disk fstype=ext4\n${line}`),
    );
    expect((await runProgram(subjects))?.state).toBe(state);
  });
});

test('rsyncd is tested as its agent starts it, whose own validation rejects the default program', async () => {
  const rsyncd = subjectsOf(
    readConfiguration(`primitive web ocf:heartbeat:rsyncd params binpath=sh conffile=${at('rsyncd.conf')}`),
  );
  expect((await runProgram(rsyncd))?.reason).toContain(`${at('rsyncd.conf')} does not exist`);
  writeFileSync(at('rsyncd.conf'), '# pid file = /run/rsyncd.pid\n');
  expect(await runProgram(rsyncd)).toMatchObject({ state: 'unready' });
  writeFileSync(at('rsyncd.conf'), 'pid file = /run/rsyncd.pid\n');
  expect(await runProgram(rsyncd)).toBeUndefined();
});

describe('a failed check', () => {
  function connected(passes: () => boolean | undefined) {
    const network = new ConnectedServices();
    new Controls(network.of('m1'), async (_, ids) => ({
      passed: passes() ? ids : [],
      failed: passes() === false ? ids : [],
    }));
    const standby = new Controls(network.of('m2'), () => Promise.reject(new Error('it runs nothing')));
    const judge = async (nowMs: number, activeNode: string | undefined, reason = 'no key') => {
      const run = { id: 'web', activeNode, timeoutMs: 1000, result: unready(reason) };
      return (await standby.judge('program', [run], nowMs)).get('web')?.state;
    };
    return { judge, asked: network.asked };
  }

  test.each([
    [true, 'm1', 'unready'],
    [false, 'm1', 'unchecked'],
    [undefined, 'm1', 'unchecked'],
    [true, 'absent', 'unchecked'],
    [true, undefined, 'unchecked'],
  ])('whose control is %s on %s is %s', async (passes, node, state) => {
    expect(await connected(() => passes).judge(0, node)).toBe(state);
  });

  test('has its control repeated once a minute', async () => {
    let passes = true;
    const { judge, asked } = connected(() => passes);
    await judge(0, 'm1');
    passes = false;
    expect([await judge(10_000, 'm1'), asked.length, await judge(70_000, 'm1')]).toEqual([
      'unready',
      1,
      'unchecked',
    ]);
  });

  test('still counts when the active node is lost, unless it fails in another way', async () => {
    const { judge } = connected(() => true);
    await judge(0, 'm1');
    expect([await judge(70_000, 'lost'), await judge(80_000, undefined, 'no port')]).toEqual([
      'unready',
      'unchecked',
    ]);
  });
});

describe('equal files', () => {
  /** Both nodes read the same path, so the active node's state is made between the two readings. */
  async function compareFor(rest: string, onActiveNode: () => void, isPrepared = false) {
    const subject = subjectOf(rest);
    const set = { ...subject, units: [], ...untestedFiles(subject, []) };
    const comparison = { node: 'm1', skipped: [], isPrepared: async () => isPrepared };
    const results = await new SameFiles().compare([set], comparison, (request) => {
      onActiveNode();
      return new SameFiles().answer(request, () => set);
    });
    return results?.get('web');
  }
  const compare = (meta: string, onActiveNode: () => void, isPrepared = false) =>
    compareFor(`systemd:web meta same-files="${meta}"`, onActiveNode, isPrepared);
  const write = (name: string, text = 'x', seconds = 100) => {
    mkdirSync(join(at(name), '..'), { recursive: true });
    writeFileSync(at(name), text);
    utimesSync(at(name), seconds, seconds);
  };

  test('meta same-files takes effect', async () => {
    write('tls/key', 'one', 100);
    expect(await compare(at('tls/'), () => write('tls/key', 'one', 150))).toBeUndefined();
    expect(await compare(at('tls'), () => write('tls/key', 'two', 200))).toEqual(
      unready(`${at('tls/key')} differs from the file on m1`),
    );
    expect(await compare(at('tls'), () => write('tls/key', 'old', 50))).toMatchObject({ state: 'ahead' });
    expect(await compare(at('tls'), () => write('tls/new', 'x', 50))).toEqual(
      unready(`it lacks ${at('tls/new')}, which m1 has`),
    );
    expect(
      await compare(`${at('tls')} !${at('tls/key')}`, () => write('tls/key', 'own', 300)),
    ).toBeUndefined();
    expect(await compare(at('tls'), () => write('tls/made'), true)).toMatchObject({ state: 'unchecked' });
  });

  test('leave out caches and copies, unless they are named', async () => {
    write('app/main.py');
    for (const name of ['__pycache__/a.pyc', 'a.bak', 'a~', '.a.swp', '#a#', 'a.dpkg-old', 'a.orig'])
      expect(await compare(at('app'), () => write(`app/${name}`)), name).toBeUndefined();
    expect(await compare(at('app/b.bak'), () => write('app/b.bak'))).toMatchObject({ state: 'unready' });
  });

  test('are found through a link that a pattern matches', async () => {
    write('sites/plain/a.conf');
    write('deployed/a.conf');
    symlinkSync(at('deployed'), at('sites/current'));
    expect(await compare(at('sites/*/*.conf'), () => write('deployed/b.conf'))).toMatchObject({
      state: 'unready',
    });
  });

  test('are chosen and left out by patterns', async () => {
    write('site/a.conf');
    expect(await compare(at('site/*.conf'), () => write('site/a.log'))).toBeUndefined();
    expect(await compare(at('site/**/*.conf'), () => write('site/d/b.conf'))).toMatchObject({
      state: 'unready',
    });
    expect(await compare(`${at('site')} !*.log`, () => write('site/d/b.log'))).toBeUndefined();
    expect(await compare(`${at('site')} !${at('site/*.tmp')}`, () => write('site/a.tmp'))).toBeUndefined();
    expect(await compare(`${at('site')} !*.log`, () => write('site/a.login'))).toMatchObject({
      state: 'unready',
    });
  });

  test.each([
    ['keys/pin', 0o600, 0o644, 'unready'],
    ['keys/pin', 0o644, 0o600, 'ahead'],
    ['keys', 0o700, 0o755, 'unready'],
  ])('%s with mode %i here and %i there is %s', async (name, here, there, state) => {
    write('keys/pin');
    chmodSync(at(name), here);
    expect(await compare(at('keys'), () => chmodSync(at(name), there))).toMatchObject({ state });
  });

  test.runIf(process.getuid?.() === 0).each([
    [0o600, 'ahead'],
    [0o640, 'unready'],
  ])('a file of mode %i with another group there is %s', async (mode, state) => {
    write('keys/pin');
    chmodSync(at('keys/pin'), mode);
    chownSync(at('keys/pin'), 0, 0);
    expect(await compare(at('keys'), () => chownSync(at('keys/pin'), 0, 1))).toMatchObject({ state });
  });

  test('are the evidence for a configuration that has no test', async () => {
    const redis = `ocf:heartbeat:redis params config=${at('redis.conf')}`;
    write('redis.conf', `aclfile ${at('users.acl')}\n# include ${at('unused.conf')}`);
    expect(await compareFor(redis, () => write('unused.conf'))).toBeUndefined();
    for (const name of ['users.acl', 'redis.conf'])
      expect(await compareFor(redis, () => write(name))).toEqual({
        state: 'unchecked',
        reason: expect.stringContaining(name),
      });
  });

  test('include those that the agent `anything` passes to its program', () => {
    const options = 'binfile=/usr/sbin/haproxy cmdline_options="-db -f /etc/haproxy/haproxy.cfg"';
    expect(untestedFiles(subjectOf(`ocf:heartbeat:anything params ${options}`), []).configuration).toContain(
      '/etc/haproxy/haproxy.cfg',
    );
  });

  test('include those that the command of ocf:holdfast:service names', () => {
    const subject = subjectOf('ocf:holdfast:service params command="exec webd --config=/etc/shop/web.yml"');
    expect(untestedFiles(subject, []).configuration).toEqual(
      expect.arrayContaining(['/etc/webd.conf', '/etc/shop/web.yml']),
    );
  });

  test('include the configuration files of the package of a unit', async () => {
    const shown = `ActiveState=inactive\nFragmentPath=/lib/systemd/system/web.service
ExecStart={ path=/usr/bin/webd ; argv[]=/usr/bin/webd ; ignore_errors=no }`;
    const units = await readUnits(async () => shown, ['systemd:web']);
    const files = untestedFiles(subjectOf('systemd:web'), [units?.get('web.service') as UnitProperties]);
    expect(files.packageLists).toEqual(['/var/lib/dpkg/info/web.conffiles']);
    const names = ['etc/shop/web.yml', 'etc/logrotate.d/web'];
    write('web.conffiles', names.map(at).join('\n'));
    const set = { id: 'web', sameFiles: [], units: [], ...files, packageLists: [at('web.conffiles')] };
    const comparison = { node: 'm1', skipped: [], isPrepared: async () => false };
    const states = [];
    for (const name of names) {
      const results = await new SameFiles().compare([set], comparison, (request) => {
        write(name);
        return new SameFiles().answer(request, () => set);
      });
      states.push(results?.get('web')?.state);
    }
    expect(states).toEqual(['unchecked', undefined]);
  });

  test('are not called missing if only the unit of the active node reads them', async () => {
    write('instance.conf');
    const set = { id: 'web', sameFiles: [], units: [], ...untestedFiles(subjectOf('systemd:web'), []) };
    const comparison = { node: 'm1', skipped: [], isPrepared: async () => false };
    const results = await new SameFiles().compare([set], comparison, (request) =>
      new SameFiles().answer(request, () => ({ ...set, configuration: [at('instance.conf')] })),
    );
    expect(results?.get('web')).toEqual({
      state: 'unchecked',
      reason: `no test covers its configuration, and it does not use ${at('instance.conf')}, which m1 does`,
    });
  });

  test('include the programs that run on the active node', async () => {
    const set = {
      id: 'web',
      sameFiles: [],
      units: [],
      configuration: [],
      packageLists: [],
      needed: [],
      processes: [process.pid],
    };
    const comparison = { node: 'm1', skipped: [], isPrepared: async () => false };
    const response = await new SameFiles().answer({ skipped: [], digests: [['web', '']] }, () => set);
    expect(response.programs).toEqual([['web', [process.execPath]]]);
    const results = await new SameFiles().compare([set], comparison, async () => ({
      ...response,
      programs: [['web', ['/opt/absent/server']]],
    }));
    expect(results?.get('web')?.reason).toBe('it lacks the program /opt/absent/server, which it runs on m1');
  });

  test('are not checked beyond a limit, or if a pattern matches nothing', async () => {
    mkdirSync(at('loop'));
    symlinkSync('.', at('loop/again'));
    for (const meta of [at('loop'), at('*.none'), 'relative', at('mistyped')])
      expect(await compare(meta, () => undefined), meta).toMatchObject({ state: 'unchecked' });
  });
});

test('a finding is reported once it has lasted, and keeps its text if only numbers change', () => {
  const check = new RecurringCheck(30_000);
  const results = [
    [0, undefined],
    [10_000, unready('pid 1')],
    [20_000, undefined],
    [30_000, unready('pid 2')],
    [60_000, unready('pid 3')],
    [70_000, unready('pid 4')],
    [80_000, undefined],
  ] as const;
  const shown = results.map(([nowMs, result]) => {
    check.record(result, nowMs, 10_000);
    return check.result?.reason;
  });
  expect(shown).toEqual([undefined, undefined, undefined, undefined, 'pid 3', 'pid 3', undefined]);
});
