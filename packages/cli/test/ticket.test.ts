import { afterEach, beforeEach, expect, test } from 'vitest';
import { Configure } from '../src/commands/configure/index.ts';
import { Ticket } from '../src/commands/ticket.ts';
import { FakeControlServer } from './fake-control-server.ts';
import { runAt } from './run-command.ts';

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
  for (const statement of ['primitive db ocf:heartbeat:Dummy', 'rsc_ticket needs main: db'])
    await runAt(server.socket, Configure, statement.split(' '));
  server.information = {
    header: {},
    configuration: server.state.configuration,
    status: { nodes: [], tickets: [] },
  };
});
afterEach(() => {
  process.exitCode = 0;
  return server.close();
});

/** Runs a ticket command at a site that knows `mian`, which no constraint uses, and has released it. */
function run(action: string, name: string, main: { granted: boolean; usedBy: string[] }) {
  const tickets = [
    { id: 'main', standby: false, ...main },
    { id: 'mian', standby: false, granted: false, usedBy: [] },
  ];
  server.alter = (status) => ({ ...status, tickets });
  return runAt(server.socket, Ticket, [action, name, '--force']);
}

test.each([
  ['revoke', { granted: true, usedBy: [] }],
  ['standby', { granted: true, usedBy: ['db'] }],
  ['revoke', { granted: false, usedBy: ['db'] }],
])('%s of a mistyped ticket that was once granted fails while the real one has %j', async (action, main) => {
  const { code, err } = await run(action, 'mian', main);
  expect([code, err]).toEqual([1, expect.stringContaining('ticket main is not released')]);
  // The change is made nevertheless, or the mistaken grant could not be undone.
  expect(server.requests).toMatchObject([{ body: { id: 'mian' } }]);
});

test.each(['grant', 'revoke'])('%s warns only of a ticket that no constraint uses', async (action) => {
  const released = { granted: false, usedBy: [] };
  const warning = 'warning: no constraint uses ticket mian\n';
  expect(await run(action, 'mian', released)).toMatchObject({ code: 0, err: warning });
  expect(await run(action, 'main', released)).toMatchObject({ code: 0, err: '' });
});
