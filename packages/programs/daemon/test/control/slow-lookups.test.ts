import type dns from 'node:dns';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { authorOf } from '../../src/control/request-author.ts';
import { SystemUsers } from '../../src/control/system-users.ts';
import { shareNameLookups } from '../../src/lifecycle/shared-name-lookups.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-lookups-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns a stand-in for getent that logs its arguments and then runs the script. */
function getent(name: string, script: string) {
  const program = join(directory, name);
  writeFileSync(program, `#!/bin/sh\necho "$*" >> "$0.log"\n${script}\n`, { mode: 0o755 });
  return { program, calls: () => readFileSync(`${program}.log`, 'utf8').trim().split('\n') };
}

test('the name service of this host is understood', async () => {
  const users = new SystemUsers({ timeoutMs: 20_000 });
  const [, name = '', uid] = /^([^:]+):[^:]*:([1-9]\d*):/m.exec(readFileSync('/etc/passwd', 'utf8')) ?? [];
  expect([await users.nameOf(Number(uid)), await users.nameOf(3_999_999_999)]).toEqual([name, null]);
  expect(await users.groupsOf('no such user')).toEqual([]);
});

test('groups are looked up once, and one without a name is left out', async () => {
  const script = `[ $2 = initgroups ] && exec echo "ann 2   10 20 30"; printf 'staff:x:10:ann\\nops:x:30:\\n'; exit 2`;
  const { program, calls } = getent('groups', script);
  const users = new SystemUsers({ program, timeoutMs: 20_000 });
  for (const groups of await Promise.all([users.groupsOf('ann 2'), users.groupsOf('ann 2')]))
    expect(groups).toEqual(['staff', 'ops']);
  expect(calls()).toEqual(['-- initgroups ann 2', '-- group 10 20 30']);
});

test('lookups that hang for many users time out, and hold up neither files nor root', async () => {
  const users = new SystemUsers({ program: getent('hangs', 'exec sleep 600').program, timeoutMs: 500 });
  let failed = 0;
  const lookups = Array.from({ length: 40 }, (_, at) => users.nameOf(5000 + at).catch(() => failed++));
  await readFile(import.meta.filename);
  const request = { host: 'n1', command: '' };
  expect((await authorOf({ pid: 0, uid: 0 }, users, request)).user).toBe('root');
  await Promise.all(lookups);
  expect(failed).toBe(40);
  expect((await authorOf({ pid: 0, uid: 5000 }, users, request)).user).toBe('user 5000');
});

test('lookups of a host name share the query that is in progress', async () => {
  const queries: ((error: null, address: string) => void)[] = [];
  const resolver = {
    lookup: (_: string, answer: (typeof queries)[0]) => queries.push(answer),
  } as unknown as typeof dns;
  shareNameLookups(resolver);
  const ask = (host: string) =>
    new Promise((resolve) => resolver.lookup(host, (_, address) => resolve(address)));
  const answers = Promise.all([ask('a'), ask('b'), ask('a')]);
  for (const [at, answer] of queries.entries()) answer(null, `10.0.0.${at}`);
  expect(await answers).toEqual(['10.0.0.0', '10.0.0.1', '10.0.0.0']);
  void ask('a');
  expect(queries).toHaveLength(3);
});
