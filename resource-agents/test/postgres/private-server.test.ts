import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { PARAMETERS } from '../../ocf/postgres/parameters.ts';
import { withPrivateServer } from '../../ocf/postgres/private-server.ts';
import { backgroundContext } from '../../shared/processes/background-context.ts';

test('a server that is slow to open its log is waited for, and its error is reported', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-private-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  chmodSync(directory, 0o777);
  const pgdata = join(directory, 'data');
  mkdirSync(pgdata);
  writeFileSync(join(pgdata, 'PG_VERSION'), '15\n');
  const script = '#!/bin/sh\nsleep 1.5; echo "FATAL:  no memory" > "$5"\n';
  writeFileSync(join(directory, 'pg_ctl'), script, { mode: 0o755 });
  const context = backgroundContext(PARAMETERS, 'setup', {
    PATH: process.env.PATH,
    OCF_RESOURCE_INSTANCE: 'pg',
    OCF_RESKEY_pgdata: pgdata,
    OCF_RESKEY_bindir: directory,
    OCF_RESKEY_user: 'nobody',
  });
  const logs: string[] = [];
  const started = withPrivateServer(context, { onLog: (log) => logs.push(log) }, async () => undefined);
  await expect(started).rejects.toThrow('no memory');
  expect(logs).not.toEqual([]);
});
