import { afterEach, beforeEach, expect, test } from 'vitest';
import { Drill } from '../src/commands/drill/index.ts';
import { Pcs } from '../src/commands/pcs.ts';
import { FakeControlServer } from './fake-control-server.ts';
import { runAt } from './run-command.ts';

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});
afterEach(() => {
  process.exitCode = 0;
  return server.close();
});

test.each([[[]], [['--kind', 'kill']], [['--kind', 'node', '--when', 'daily 03:00']]])(
  'a dry run of a drill with %j requests nothing',
  async (flags) => {
    const { out } = await runAt(server.socket, Drill, ['web', '--dry-run', ...flags]);
    expect(server.requests).toEqual([]);
    expect(out).toContain('nothing was changed');
  },
);

test('pcs refuses a dry run of a command that runs an agent', async () => {
  const { err } = await runAt(server.socket, Pcs, ['resource', 'debug-stop', 'web', '--dry-run']);
  expect(err).toContain('do not accept --dry-run');
});
