// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executeAction, SupervisedProcess } from '@holdfast/agent-sdk';
import { REPLACED_PROGRAM, replicaReportFromText, replicaReportToText } from '@holdfast/replication';
import { MongoClient } from 'mongodb';
import { afterAll, afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { OWN_PORT } from '../../test/harness/loopback/loopback-addresses.ts';
import { mongodb } from '../ocf/mongodb/mongodb.ts';
import { isMissing } from './built-agents.ts';
import { MONGODB_DIRECTORY } from './installed-mongodb.ts';

const directory = mkdtempSync(join(tmpdir(), 'mongodb-agent-'));
const file = (name: string, text: string, mode = 0o600) => {
  writeFileSync(join(directory, name), text);
  chmodSync(join(directory, name), mode);
  return join(directory, name);
};
const dbpath = join(directory, 'data');
// There is no cluster here. These stubs save the last report, and serve the record and the report of n2.
const print = (name: string) => `[ -e ${directory}/${name} ] || exit 105; /bin/cat ${directory}/${name}`;
file(
  'attrd_updater',
  `#!/bin/sh\n[ "$3" != --update ] || echo "$4" > ${directory}/report\n[ "$3" = --query ] || exit 0\n${print('peer')}`,
  0o755,
);
file('crm_attribute', `#!/bin/sh\n${print('record')}`, 0o755);
file('crm_node', '#!/bin/sh\necho n1 n2', 0o755);
const PRIMARY = `host="n2" value="${replicaReportToText({ node: 'n2', role: 'primary', atMs: 1 })}"`;
const RECURRING = { CRM_meta_interval: '5000' };
const PATIENCE = { timeout: 60_000, interval: 300 };
const report = () => replicaReportFromText('n1', readFileSync(join(directory, 'report'), 'utf8').trim());

function act(action: string, parameters: Record<string, string | undefined> = {}, instance = 'mongo') {
  const all = {
    keyfile: 'none',
    dbpath,
    port: String(OWN_PORT),
    listen: '127.0.0.1',
    bindir: MONGODB_DIRECTORY,
    user: String(process.getuid?.()),
    CRM_meta_on_node: 'n1',
    CRM_meta_clone_max: '3',
    CRM_meta_timeout: '60000',
    ...parameters,
  };
  const environment = {
    PATH: directory,
    OCF_RESOURCE_INSTANCE: instance,
    HA_RSCTMP: join(directory, 'run'),
    ...Object.fromEntries(Object.entries(all).map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
  };
  return executeAction(mongodb, { action, environment, log: () => undefined });
}

async function monitoredState(): Promise<string | undefined> {
  expect(await act('monitor', RECURRING)).toEqual({ code: 0 });
  return report()?.replicaSet?.state;
}

const server = new SupervisedProcess({ pidFile: join(directory, 'run/mongodb-mongo.pid') });
afterEach(async () => {
  await server.stop({ signal: 'SIGKILL', graceMs: 0 });
  for (const name of ['data', 'run', 'record', 'peer'])
    rmSync(join(directory, name), { recursive: true, force: true });
});
afterAll(() => {
  rmSync(directory, { recursive: true });
  rmSync(`/tmp/mongodb-${OWN_PORT}.sock`, { force: true });
});

test.each([
  [{ keyfile: undefined }, 'parameter keyfile is required'],
  [{ keyfile: 'key' }, 'is not an absolute path'],
  [{ tls_ca: '/ca.pem' }, 'must be set together'],
  [{ replica_set: 'rs0/other' }, 'may contain only'],
])('rejects the parameters %j', async (parameters, reason) => {
  expect(await act('start', parameters)).toEqual({ code: 6, reason: expect.stringContaining(reason) });
});

describe.skipIf(isMissing({ mongod: MONGODB_DIRECTORY !== undefined }, 'the MongoDB agent'))(
  'with a real mongod',
  () => {
    test.each([
      [{ CRM_meta_clone_max: undefined }, '', 'must be in a clone'],
      [
        {},
        'processManagement: { fork: true }\nsystemLog: { destination: syslog }',
        'remove processManagement.fork',
      ],
      [{}, 'security: { authorization: enabled }', 'requires the parameter keyfile'],
      [{}, 'security: { clusterAuthMode: x509 }', 'only keyFile is supported'],
      [{}, 'net: { tls: { mode: requireTLS } }', 'TLS requires the parameters'],
      [{}, 'sharding: { clusterRole: shardsvr }', 'not supported'],
      [{}, 'nonsense: 1', 'Unrecognized option: nonsense'],
    ])('rejects a start with %j and the settings %j', async (parameters, settings, reason) => {
      const result = await act('start', { ...parameters, config: file('mongod.conf', settings) });
      expect(result).toEqual({ code: 2, reason: expect.stringContaining(reason) });
    });

    test('a failed start reports the reason from the server log', async () => {
      const { reason } = await act('start', { keyfile: file('key', 'abcdefgh', 0o644) });
      expect(reason).toContain('are too open');
    });

    test('a replaced program is a pending restart', async () => {
      const bindir = join(directory, 'programs/bin');
      const install = () => {
        copyFileSync(join(MONGODB_DIRECTORY ?? '', 'mongod'), join(bindir, 'mongod.dpkg-new'));
        renameSync(join(bindir, 'mongod.dpkg-new'), join(bindir, 'mongod'));
      };
      mkdirSync(bindir, { recursive: true });
      symlinkSync(join(MONGODB_DIRECTORY ?? '', '../lib'), join(bindir, '../lib'));
      install();
      expect(await act('start', { bindir })).toEqual({ code: 0 });
      expect(report()?.pendingRestart).toBeUndefined();
      install();
      expect(await act('monitor', { bindir })).toEqual({ code: 0 });
      expect(report()?.pendingRestart).toEqual([REPLACED_PROGRAM]);
    });

    test('a server that rejects the key causes a warning, not a failure, and is not started twice', async () => {
      const keyfile = file('key', '# Rotation\n- "abcd efgh"\n- ijklmnop\n');
      expect(await act('start', { keyfile })).toEqual({ code: 0 });
      expect(report()).toMatchObject({ role: 'empty', replicaSet: { state: 'uninitiated' } });
      expect(await act('start', { keyfile }, 'other')).toEqual({ code: 0 });
      expect(existsSync(join(directory, 'run/mongodb-other.pid'))).toBe(false);
      file('key', 'anotherkey');
      expect(await act('monitor', { keyfile })).toEqual({ code: 0 });
      expect(report()?.trouble).toContain('Authentication failed');
    });

    test('the data directory of a standalone server does not count as empty', async () => {
      mkdirSync(dbpath);
      const args = [`--dbpath=${dbpath}`, `--port=${OWN_PORT}`, '--nounixsocket'];
      await server.start({ command: `${MONGODB_DIRECTORY}/mongod`, args, env: {}, logFile: `${dbpath}.log` });
      const client = new MongoClient(`mongodb://127.0.0.1:${OWN_PORT}`);
      await client.connect().catch((cause) => {
        throw new Error(`mongod did not start:\n${readFileSync(`${dbpath}.log`, 'utf8')}`, { cause });
      });
      await client.db('shop').collection('orders').insertOne({});
      await client.close();
      await server.stop({ graceMs: 30_000 });
      // A member would drop it.
      file('record', 'initiated=true');
      file('peer', PRIMARY);
      expect(await act('start')).toEqual({ code: 0 });
      expect(report()?.trouble).toMatch(/not started: .* standalone server/);
      expect(await act('stop')).toEqual({ code: 0 });
      for (const name of ['record', 'peer']) rmSync(join(directory, name));
      expect(await act('start')).toEqual({ code: 0 });
      expect(report()).toMatchObject({ role: 'stopped', replicaSet: { state: 'uninitiated' } });
    });

    test('a member without its data starts only beside a primary, until it has synchronized', async () => {
      file('record', 'initiated=true');
      expect([await act('start'), await act('monitor', RECURRING)]).toEqual([{ code: 0 }, { code: 0 }]);
      expect([existsSync(dbpath), report()?.trouble]).toEqual([false, expect.stringContaining('no primary')]);
      file('peer', PRIMARY);
      await expect.poll(monitoredState, PATIENCE).toBe('uninitiated');
      await server.stop({ signal: 'SIGKILL', graceMs: 0 });
      rmSync(join(directory, 'peer'));
      expect([await act('start'), server.find()]).toEqual([{ code: 0 }, undefined]);
    });

    test('a slow recovery continues after the start has returned', async () => {
      const gate = join(directory, 'recovered');
      file(
        'mongod',
        `#!/bin/sh\nuntil [ -e ${gate} ]; do /bin/sleep 0.1; done\nexec ${MONGODB_DIRECTORY}/mongod "$@"`,
        0o755,
      );
      expect(await act('start', { bindir: directory, CRM_meta_timeout: '6000' })).toEqual({ code: 0 });
      expect(await monitoredState()).toBe('starting');
      file('recovered', '');
      await expect.poll(monitoredState, PATIENCE).toBe('uninitiated');
    });

    test('a member that was started by hand is monitored and stopped, and starts again only with its journal', async () => {
      mkdirSync(dbpath);
      const args = [`--dbpath=${dbpath}`, `--port=${OWN_PORT}`, '--nounixsocket', '--replSet=rs0'];
      const child = spawn(
        `${MONGODB_DIRECTORY}/mongod`,
        [...args, '--setParameter=shutdownTimeoutMillisForSignaledShutdown=0'],
        { stdio: 'ignore' },
      );
      onTestFinished(() => void child.kill('SIGKILL'));
      const exited = once(child, 'exit');
      await using client = new MongoClient(`mongodb://127.0.0.1:${OWN_PORT}`, { directConnection: true });
      const admin = client.db('admin');
      await admin.command({
        replSetInitiate: {
          _id: 'rs0',
          writeConcernMajorityJournalDefault: false,
          members: [{ _id: 0, host: `127.0.0.1:${OWN_PORT}` }],
        },
      });
      file('record', 'initiated=true');
      await expect.poll(monitoredState, PATIENCE).toBe('primary');
      // A new primary accepts writes only a moment after its election.
      await expect
        .poll(async () => (await admin.command({ hello: 1 })).isWritablePrimary, PATIENCE)
        .toBe(true);
      await client.db('shop').collection('orders').insertOne({});
      expect(report()?.warnings?.join()).toContain('writeConcernMajorityJournalDefault');

      await admin.command({ fsync: 1, lock: true });
      const blocked = client.db('shop').collection('orders').insertOne({});
      expect(await monitoredState()).toBe('primary');
      expect(report()?.trouble).toMatch(/commits do not complete.*fsyncUnlock/);
      await admin.command({ fsyncUnlock: 1 });
      await blocked;

      expect(await act('stop')).toEqual({ code: 0 });
      expect(await exited).toEqual([0, null]);
      // An earlier version has left no mark.
      rmSync(join(dbpath, 'holdfast-member'));
      const journal = join(dbpath, 'journal');
      renameSync(journal, `${journal}.away`);
      mkdirSync(journal);
      expect(await act('start')).toEqual({ code: 0 });
      expect(report()?.trouble).toContain('journal is empty');
      renameSync(`${journal}.away`, journal);
      await expect.poll(monitoredState, PATIENCE).toBe('primary');
    }, 120_000);
  },
);
