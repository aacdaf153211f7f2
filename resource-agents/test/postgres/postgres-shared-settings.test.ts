// @module-tag system

import { chmodSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replicaReportFromText } from '@holdfast/replication';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { scaled } from '../../../test/harness/timing.ts';
import { BuiltAgents, isMissing, isRoot } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const agents = new BuiltAgents();
const { directory } = agents;
const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };

describe.skipIf(isMissing(needs, 'shared settings'))('a shared setting', { timeout: scaled(60_000) }, () => {
  const node = new PostgresNode(directory, 'n1', 5499);
  const shared = {
    options: `-p ${node.port} -h 127.0.0.1`,
    replication_user: 'replicator',
    replication_password: 'secret',
  };
  const report = () => replicaReportFromText(node.name, node.attribute());

  beforeAll(async () => {
    await agents.start();
    prepareNodes(directory, [node]);
    // The agent writes .pgpass, which must not be the one of this host.
    const getent = `#!/bin/sh\n/usr/bin/getent "$@" | sed 's#:/var/lib/postgresql:#:${directory}/socket:#'\n`;
    writeFileSync(join(directory, 'commands/getent'), getent, { mode: 0o755 });
    node.parameters = shared;
    expect([await node.run('start'), await node.run('promote'), await node.monitor()]).toEqual([
      '0',
      '0',
      '8',
    ]);
  }, scaled(120_000));

  afterAll(async () => {
    await node.run('stop');
    await agents.stop();
  });

  test('is reported as pending by the monitor that applies it', async () => {
    expect(report()?.pendingRestart).toBeUndefined();
    node.parameters = { ...shared, settings: 'work_mem=16MB; max_connections=50' };
    expect(await node.monitor()).toBe('8');
    expect(report()).toMatchObject({ pendingRestart: ['max_connections=50'], primaryFirst: true });
  });

  test('closes its file to other users only if it has a secret', async () => {
    const file = join(node.pgdata, 'postgresql.conf');
    const modeWith = async (setting: string) => {
      node.parameters = { ...shared, settings: `max_connections=50; ${setting}` };
      expect(await node.monitor()).toBe('8');
      return statSync(file).mode & 0o777;
    };
    chmodSync(file, 0o644);
    expect(await modeWith('password_encryption=scram-sha-256')).toBe(0o644);
    expect(await modeWith('app.jwt_secret=hunter22')).toBe(0o640);
    chmodSync(file, 0o644);
    expect(await modeWith("archive_command='curl -T %p ftp://wal:hunter22@archive/'")).toBe(0o640);
  });

  test('is named as pending by the server itself, which must be running', async () => {
    node.parameters = { ...node.parameters, step: 'pending' };
    expect(await node.run('setup')).toBe('0');
    expect(JSON.parse(node.output)).toEqual(['max_connections=50']);
    expect(await node.run('stop')).toBe('0');
    expect(await node.run('setup')).toMatch(/^1: /);
  });
});
