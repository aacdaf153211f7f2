import { readConfiguration } from '@holdfast/formats';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ResourceFailcount } from '../../src/commands/resource/failcount.ts';
import { ResourceOperations } from '../../src/commands/resource/operations.ts';
import { runPacemakerCommand } from '../../src/tool/run-pacemaker-command.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { type Runnable, runAt } from '../run-command.ts';

let server: FakeControlServer;

/** A leader has just been elected. It knows that n2 may run `web`, and has no report from there. */
beforeEach(async () => {
  server = new FakeControlServer();
  const configuration = readConfiguration('node n1\nnode n2\nprimitive web ocf:heartbeat:Dummy');
  const online = { inCcm: 'true', crmd: 'online', join: 'member', expected: 'member' };
  const nodes = ['n1', 'n2'].map((name) => ({
    id: name,
    name,
    ...online,
    transientAttributes: [],
    resources: [],
  }));
  server.state = { ...server.state, configuration };
  server.information = { header: {}, configuration, status: { nodes, tickets: [] } };
  server.unreported = ['n2'];
  server.alter = (status) => ({
    ...status,
    resources: status.resources.map((each) => ({ ...each, role: 'Unknown', nodes: [], mayRunOn: ['n2'] })),
  });
  await server.listen();
});

afterEach(async () => {
  await server.close();
  process.exitCode = 0;
});

const run = (command: Runnable, line: string) => runAt(server.socket, command, line.split(' '));

test('the fail count of an unreported node is unknown', async () => {
  expect((await run(ResourceFailcount, 'web show')).out).toBe('n1: 0\nn2: unknown\n');
  expect(await run(ResourceFailcount, 'web show n2')).toMatchObject({ out: '', code: 69 });
});

test('its operations are not taken for none', async () => {
  expect((await run(ResourceOperations, 'web')).err).toContain('n2 have not been reported');
  expect((await run(ResourceOperations, 'web n2')).code).toBe(69);
});

test('crm_resource --locate names the node on which the resource may run', async () => {
  const result = await runPacemakerCommand('crm_resource', ['--locate', '-r', 'web'], {
    socket: server.socket,
  });
  expect(result).toMatchObject({ stdout: 'resource web is running on: n2\n' });
});
