// @module-tag system

import type { ResourceReport, StatusReport } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import { revisionedConfiguration } from '@holdfast/model';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FakeControlServer } from './fake-control-server.ts';
import { runById } from './run-by-id.ts';

type Alter = (status: StatusReport) => StatusReport;

const web =
  (state: Partial<ResourceReport>): Alter =>
  (status) => ({
    ...status,
    resources: status.resources.map((each) => ({ ...each, ...state })),
  });
const DOWN = { role: 'Stopped', nodes: [] } as const;
const FAILURE = {
  resource: 'web',
  node: 'n1',
  operation: 'start',
  rcCode: 1,
  exitReason: null,
  failCount: 1,
  atMs: 1,
};
const failedEverywhere: Alter = (status) => ({
  ...web({ ...DOWN, reason: 'start failed', reasonParts: { byNode: [] } })(status),
  failures: [FAILURE],
});
const lost =
  (name: string): Alter =>
  (status) => ({
    ...web({ nodes: ['n1'] })(status),
    nodes: status.nodes.map((each) => (each.name === name ? { ...each, state: 'unclean' } : each)),
    warnings: ['none'],
    warningDetails: [{ code: 'NO_FENCING', level: 'warning', nodes: [], resources: [], text: 'none' }],
  });

/** Runs a command with the clock of its patience sped up. */
async function run(line: string, alter: Alter) {
  const server = new FakeControlServer();
  await server.listen();
  onTestFinished(() => server.close());
  server.state = revisionedConfiguration(readConfiguration('primitive web Dummy'), 1);
  server.alter = alter;
  const { setTimeout: real } = globalThis;
  const fast = vi
    .spyOn(globalThis, 'setTimeout')
    .mockImplementation(((call: () => void, ms: number) =>
      real(call, ms === 2000 ? 20 : ms)) as typeof setTimeout);
  const [id = '', ...argv] = line.split(' ');
  return runById(id, [...argv, '--socket', server.socket]).finally(() => fast.mockRestore());
}

test.each<[string, Alter, string]>([
  ['resource:start web', failedEverywhere, 'start failed'],
  ['resource:start web', web({ ...DOWN, managed: false }), 'it is unmanaged'],
  ['resource:stop web', web({ role: 'Started', nodes: ['n1'], blocked: true }), 'it is blocked'],
  ['resource:move web n2', lost('n2'), 'n2 is lost'],
  ['resource:cleanup web --wait', failedEverywhere, 'start failed'],
  ['resource:clear web --wait 2m', failedEverywhere, 'start failed'],
  ['configure:load replace /dev/null --wait', lost('n1'), 'n1 is lost'],
  [
    'configure primitive new Dummy --wait',
    (status) => ({ ...failedEverywhere(status), failures: [{ ...FAILURE, resource: 'new' }] }),
    'new is Stopped',
  ],
  ['node:standby n2 --wait', lost('n1'), 'n1 is lost'],
  ['node:standby n1 --wait 1h', web({ managed: false }), 'it is unmanaged'],
  ['node:online n2 --wait', lost('n2'), 'n2 is lost'],
])('%s stops waiting when the result cannot come (%#)', async (line, alter, reason) => {
  expect(await run(line, alter)).toMatchObject({ code: 1, err: expect.stringContaining(reason) });
});

test('a resource that was down before does not fail an unrelated change', async () => {
  expect(await run('node:standby n1 --wait', failedEverywhere)).toMatchObject({ code: 0 });
});

test('a wait that can still succeed times out', async () => {
  expect(await run('node:standby n1 --wait 100ms', web({ nodes: ['n1'] }))).toMatchObject({ code: 124 });
});

test('an invalid duration is a usage error of one line', async () => {
  const err = 'error: invalid --wait "1h30m": expected a duration such as 500ms, 90s, 30m or 2h\n';
  expect(await run('resource:start web --wait 1h30m', web({}))).toMatchObject({ code: 64, err });
});
