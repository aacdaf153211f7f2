// @module-tag system

import { appendFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replicaReportFromText } from '@holdfast/replication';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { unitHazards } from '../../shared/database/enabled-units.ts';
import { BuiltAgents, isMissing, isRoot } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };

test('a systemctl that times out leaves the units unknown, and a host without systemd has none', async () => {
  const exitingWith = (code: number) => ({ run: async () => ({ code, stdout: '', stderr: '' }) });
  const unknown = [expect.stringContaining('systemd units are unknown')];
  expect(await unitHazards(exitingWith(128), ['x*'])).toEqual(unknown);
  expect(await unitHazards(exitingWith(127), ['x*'])).toEqual(
    existsSync('/run/systemd/system') ? unknown : [],
  );
});

describe.skipIf(isMissing(needs, 'inspecting PostgreSQL'))('the inspection of PostgreSQL', () => {
  const agents = new BuiltAgents();
  const { directory } = agents;
  const [n1, n2] = [new PostgresNode(directory, 'n1', 5464), new PostgresNode(directory, 'n2', 5465)];
  const hazards = async (node: PostgresNode, systemctl = 'exit 1') => {
    writeFileSync(join(directory, 'commands/systemctl'), `#!/bin/sh\n${systemctl}\n`, { mode: 0o755 });
    expect(await node.run('inspect')).toBe('0');
    return replicaReportFromText('', node.output.trim())?.hazards ?? [];
  };

  beforeAll(async () => {
    await agents.start();
    prepareNodes(directory, [n1, n2]);
  }, 60_000);
  afterAll(() => agents.stop());

  test('finds the same end of the WAL beside preallocated segments', async () => {
    const position = async () => {
      expect(await n1.run('inspect')).toBe('0');
      return replicaReportFromText('', n1.output.trim())?.position;
    };
    const before = await position();
    expect(before).toBeDefined();
    // pg_waldump takes the segment size from whichever file the directory lists first.
    for (let number = 10; number < 100; number++) {
      const path = join(n1.pgdata, `pg_wal/0000000100000000000000${number}`);
      writeFileSync(path, Buffer.alloc(8192), { mode: 0o644 });
      onTestFinished(() => rmSync(path));
    }
    expect(await position()).toEqual(before);
  });

  test('finds no hazard in an empty directory, in quoted options, or if no unit matches', async () => {
    n1.parameters = { options: `-c "log_line_prefix=%m %p" -c search_path='a, b'` };
    expect([await hazards(n1), await hazards(n2)]).toEqual([[], []]);
  });

  test('names a synchronous_commit with which standbys acknowledge WAL before they flush it', async () => {
    const withCommit = (value: string, synchronous = 'on') => {
      n1.parameters = { synchronous, options: `-c synchronous_commit=${value}` };
      return hazards(n1);
    };
    expect(await withCommit('remote_write')).toEqual([
      'synchronous_commit is remote_write, so a power failure can lose commits on the standbys',
    ]);
    expect([await withCommit('remote_write', 'off'), await withCommit('remote_apply')]).toEqual([[], []]);
    n1.parameters = {};
  });

  test('notes a version that is newer than the tested ones', async () => {
    const notes = async () => {
      expect(await n2.run('inspect')).toBe('0');
      return replicaReportFromText('', n2.output.trim())?.notes;
    };
    expect(await notes()).toBeUndefined();
    const bindir = join(directory, 'newer');
    mkdirSync(bindir);
    writeFileSync(join(bindir, 'pg_ctl'), '#!/bin/sh\necho "pg_ctl (PostgreSQL) 99.1"\n', { mode: 0o755 });
    n2.parameters = { bindir };
    expect(await notes()).toEqual([expect.stringContaining('PostgreSQL 99 is untested')]);
    n2.parameters = {};
  });

  test('names a systemctl that fails', async () => {
    expect(await hazards(n1, 'echo Failed to connect to bus >&2; exit 1')).toEqual([
      expect.stringMatching(/systemd units are unknown.*Failed to connect to bus/),
    ]);
  });

  test('names a server that refuses the query for the settings of roles', async () => {
    onTestFinished(() => n1.run('stop').then(() => undefined));
    writeFileSync(join(n1.pgdata, 'pg_hba.conf'), 'local all all reject\n');
    n1.startManually();
    expect(await hazards(n1)).toEqual([expect.stringMatching(/settings of roles are unknown.*rejects/)]);
  });

  test('names a configuration that cannot be read', async () => {
    appendFileSync(join(n1.pgdata, 'postgresql.conf'), 'fsync = off\nno_such_setting = 1\n');
    expect(await hazards(n1)).toEqual([expect.stringMatching(/fsync .* unknown.*no_such_setting/)]);
  });
});
