// @module-tag system

import { writeFileSync } from 'node:fs';
import { printConfiguration } from '@holdfast/formats';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeControlServer } from '../fake-control-server.ts';
import { runById } from '../run-by-id.ts';

let server: FakeControlServer;
const run = (line: string) => {
  const [id = '', ...words] = line.split(' ');
  return runById(id, [...words, '--socket', server.socket]);
};

beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
  for (const statement of ['node n1', 'primitive web Dummy']) await run(`configure ${statement}`);
  server.version = { base: server.state, changes: [] };
  writeFileSync(`${server.socket}.crm`, printConfiguration(server.state.configuration));
});
afterEach(() => {
  process.exitCode = 0;
  return server.close();
});

test.each([
  ['configure property maintenance-mode=true', 'the maintenance of the cluster'],
  ['node:maintenance n1', 'the maintenance of node n1'],
  ['node:standby n1', 'the standby of node n1'],
  ['resource:maintenance web on', 'the maintenance of resource web'],
  ['resource:unmanage web', 'the unmanaged state of resource web'],
])('after %s, a restore says first that it ends %s', async (command, ended) => {
  await run(command);
  const { state } = server;
  const err = expect.stringContaining(`warning: the change ends ${ended}`);
  expect(await run(`configure:load replace ${server.socket}.crm --dry-run`)).toMatchObject({ code: 0, err });
  expect((await run('configure:restore 2 --ask')).err).toMatch(new RegExp(`error: .*${ended}`, 's'));
  expect(server.state).toBe(state);
  expect(await run('configure:restore 2')).toMatchObject({ code: 0, err });
});

test('a maintenance that was turned off causes no warning', async () => {
  await run('node:maintenance n1 on');
  expect((await run('node:maintenance n1 off')).out).toBe('n1: maintenance mode off\n');
  expect(await run('configure:restore 2')).toMatchObject({ code: 0, err: '' });
});
