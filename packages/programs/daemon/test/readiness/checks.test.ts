import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readUnits, type UnitProperties } from '@holdfast/executor';
import { readConfiguration } from '@holdfast/formats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HostProcessRunner } from '../../../../adapters/executor/src/programs/host-process-runner.ts';
import { SpawnerClient } from '../../../../adapters/executor/src/spawner/spawner-client.ts';
import { type AbsentStorage, unready } from '../../src/readiness/check-result.ts';
import {
  type CheckRunners,
  checkByAgent,
  checkByCommand,
  checkConfiguration,
} from '../../src/readiness/program-checks.ts';
import { RecurringCheck } from '../../src/readiness/recurring-check.ts';
import { SameFiles } from '../../src/readiness/same-files.ts';
import { subjectsOf } from '../../src/readiness/subjects.ts';
import { Accounts, checkUnitFiles } from '../../src/readiness/unit-files-check.ts';

// A missing file below /tmp is never a finding, and the checkout may be there too.
const directory = mkdtempSync(join(homedir(), '.holdfast-test-'));
const at = (name: string) => join(directory, name);
afterAll(() => rmSync(directory, { recursive: true }));

const NO_STORAGE: AbsentStorage = { directories: [], isAny: false, isAnywhere: false };
const MOVING: AbsentStorage = { directories: ['/srv/moving'], isAny: true, isAnywhere: false };

const spawner = new SpawnerClient({
  baseEnvironment: { PATH: process.env.PATH ?? '' },
  logger: { log: () => {} },
});
const runner = new HostProcessRunner({ spawner });
beforeAll(() => runner.start());
afterAll(() => runner.stop());

const subjectOf = (rest: string) => subjectsOf(readConfiguration(`primitive web ${rest}`)).subjects[0]!;

describe('the files of a unit', () => {
  const command = (words: string) =>
    `ExecStart={ path=${words.split(' ')[0]} ; argv[]=${words} ; ignore_errors=no }`;

  async function check(properties: string, storage = NO_STORAGE) {
    const units = await readUnits(async () => `ActiveState=inactive\n${properties}`, ['systemd:web']);
    return checkUnitFiles([units?.get('web.service') as UnitProperties], storage, new Accounts(runner));
  }

  test.each([
    [command('/opt/absent/run'), 'the program /opt/absent/run does not exist'],
    [command('/bin/sh /opt/absent/run.sh --fast'), 'the script /opt/absent/run.sh does not exist'],
    [
      'EnvironmentFiles=/etc/absent env (ignore_errors=no)',
      'the environment file /etc/absent env does not exist',
    ],
    ['User=no-such-user', 'the user no-such-user does not exist'],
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
    storage = NO_STORAGE,
    agent = 'ocf:acme:web',
    action = 'validate-all',
  ) {
    const runners: CheckRunners = {
      runner,
      isClusterAddress: () => false,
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
    expect(await validate(2, 'usage', NO_STORAGE, 'ocf:acme:web', 'start')).toBe('unchecked');
    expect(await validate(5, 'no device', NO_STORAGE, 'ocf:heartbeat:Filesystem')).toBe('unchecked');
  });

  test('beside absent storage is a finding only if it names another missing file', async () => {
    expect(await validate(5, 'cannot read /opt/absent/key.', MOVING)).toBe('unready');
    expect(await validate(5, 'cannot read /srv/moving/key', MOVING)).toBe('unchecked');
    expect(await validate(5, 'no data', MOVING)).toBe('unchecked');
  });

  test('is replaced by the command of the operation', async () => {
    const subject = subjectOf(
      'systemd:web op validate-all command="echo no licence for $HOLDFAST_RESOURCE; false"',
    );
    expect(await checkByCommand(subject, NO_STORAGE, { runner })).toEqual(
      unready('its test fails: no licence for web'),
    );
  });

  test('has no result if its command is killed, whatever that has printed', async () => {
    const subject = subjectOf('systemd:web op validate-all command="echo exit code 1; kill -9 $$"');
    const result = await checkByCommand(subject, NO_STORAGE, { runner });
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
  const runners = {
    ...({} as CheckRunners),
    runner,
    isClusterAddress: (address: string) => address === '192.0.2.10',
  };
  expect((await checkConfiguration(subjectOf('systemd:web'), units, NO_STORAGE, runners))?.reason).toEqual(
    reason,
  );
});

describe('equal files', () => {
  /** Both nodes read the same path, so the active node's state is made between the two readings. */
  async function compare(meta: string, onActiveNode: () => void) {
    const set = { ...subjectOf(`systemd:web meta same-files="${meta}"`), units: [] };
    const results = await new SameFiles().compare([set], { node: 'm1', storage: NO_STORAGE }, (request) => {
      onActiveNode();
      return new SameFiles().answer(request, () => set);
    });
    return results.get('web');
  }
  const write = (name: string, text: string, seconds: number) => {
    writeFileSync(at(name), text);
    utimesSync(at(name), seconds, seconds);
  };

  test('meta same-files takes effect', async () => {
    mkdirSync(at('tls'));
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
  });

  test('are not checked beyond a limit, with a wildcard, or without an answer', async () => {
    mkdirSync(at('loop'));
    symlinkSync('.', at('loop/again'));
    for (const meta of [at('loop'), '/etc/*.conf', at('mistyped')])
      expect(await compare(meta, () => undefined), meta).toMatchObject({ state: 'unchecked' });
    const set = { id: 'web', sameFiles: [at('absent')], units: [] };
    const results = await new SameFiles().compare(
      [set],
      { node: 'm1', storage: NO_STORAGE },
      async () => undefined,
    );
    expect(results.get('web')).toMatchObject({ state: 'unchecked' });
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
