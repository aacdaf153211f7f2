// @module-tag system

import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executeAction, SupervisedProcess } from '@holdfast/agent-sdk';
import { replicaReportFromText } from '@holdfast/model';
import { MongoClient } from 'mongodb';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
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
// There is no cluster here. This stub saves the last report, and the other cluster commands are absent.
file('attrd_updater', `#!/bin/sh\n[ "$3" != --update ] || echo "$4" > ${directory}/report\n`, 0o755);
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

const server = new SupervisedProcess({ pidFile: join(directory, 'run/mongodb-mongo.pid') });
afterEach(async () => {
  await server.stop({ signal: 'SIGKILL', graceMs: 0 });
  rmSync(dbpath, { recursive: true, force: true });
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

    test('a server that rejects the key causes a warning, not a failure, and is not started twice', async () => {
      const keyfile = file('key', '# Rotation\n- "abcd efgh"\n- ijklmnop\n');
      expect(await act('start', { keyfile })).toEqual({ code: 0 });
      expect(report()).toMatchObject({ role: 'empty', replicaSet: { state: 'uninitiated' } });
      expect((await act('start', { keyfile }, 'other')).reason).toContain('which the cluster did not start');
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
      expect(await act('start')).toEqual({ code: 0 });
      expect(report()).toMatchObject({ role: 'stopped', replicaSet: { state: 'uninitiated' } });
    });
  },
);
