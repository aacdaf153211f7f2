import { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Configure } from '../../src/commands/configure/index.ts';
import { Ticket } from '../../src/commands/ticket.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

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
  vi.restoreAllMocks();
  return server.close();
});

/** Runs a ticket command at a site that knows `mian`, which no constraint uses, and has released it. */
function run(action: string, name: string, main: { granted: boolean; usedBy: string[] }, ...flags: string[]) {
  const tickets = [
    { id: 'main', standby: false, ...main },
    { id: 'mian', standby: false, granted: false, usedBy: [] },
  ];
  server.alter = (status) => ({ ...status, tickets });
  return runAt(server.socket, Ticket, [action, name, '--force', ...flags]);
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

test('delete waits for the resources of the ticket', async () => {
  const running = await run('delete', 'main', { granted: false, usedBy: ['db'] }, '--wait', '100ms');
  expect([running.code, running.err]).toEqual([124, expect.stringContaining('do not grant the ticket')]);
  const stopped = await run('delete', 'main', { granted: false, usedBy: [] });
  expect([stopped.code, stopped.out]).toEqual([0, expect.stringContaining('no resource that needs')]);
});

test('delete of a mistyped ticket fails while the real one is granted', async () => {
  const granted = { granted: true, usedBy: ['db'] };
  expect((await run('delete', 'mani', granted)).err).toContain('ticket mani not found');
  const { code, err } = await run('delete', 'mian', granted);
  expect([code, err]).toEqual([1, expect.stringContaining('ticket main is not released')]);
});

test('delete succeeds at once at a site without tickets', async () => {
  server.state = { ...server.state, configuration: { ...server.state.configuration, constraints: [] } };
  expect((await runAt(server.socket, Ticket, ['delete', 'main', '--force'])).code).toBe(0);
});

test.each([
  ['ticket main is not released', () => run('revoke', 'mian', { granted: true, usedBy: [] }, '--json')],
  ['modification not allowed', () => runAt(server.socket, Ticket, ['revoke', 'mian', '--json'])],
])('the JSON of a failed change contains the error "%s"', async (text, change) => {
  const { code, out } = await change();
  const error = { code: 'TICKET_FAILED', message: expect.stringContaining(text) };
  expect([code, JSON.parse(out)]).toMatchObject([1, { ticket: 'mian', error }]);
});

test('a change waits for the end of an election', async () => {
  // The daemon returns its last known state at once, but holds a read of the configuration until there is a leader.
  let isCurrent = false;
  const information = {
    header: {},
    configuration: server.state.configuration,
    status: { nodes: [], tickets: [] },
  };
  const { configuration } = ControlClient.prototype;
  vi.spyOn(ControlClient.prototype, 'state').mockImplementation(async () => ({ information, isCurrent }));
  vi.spyOn(ControlClient.prototype, 'localConfiguration').mockImplementation(configuration);
  vi.spyOn(ControlClient.prototype, 'configuration').mockImplementation(function (this: ControlClient) {
    isCurrent = true;
    return configuration.call(this);
  });
  expect(await run('revoke', 'main', { granted: false, usedBy: [] })).toMatchObject({ code: 0, err: '' });
  expect(server.requests).toMatchObject([{ body: { id: 'main' } }]);
});

test('a change fails with exit code 1 if no leader is elected', async () => {
  vi.spyOn(ControlClient.prototype, 'configuration').mockRejectedValue(new HoldfastError('NO_LEADER'));
  const { code, out } = await run('revoke', 'main', { granted: true, usedBy: [] }, '--json');
  expect([code, JSON.parse(out)]).toMatchObject([1, { ticket: 'main', error: { code: 'NO_LEADER' } }]);
  expect(server.requests).toEqual([]);
});

test.each(['show', 'time'])('%s does not take a failed query for a missing attribute', async (action) => {
  const errorOf = async () =>
    JSON.parse((await runAt(server.socket, Ticket, [action, 'main', '--json'])).out).error;
  expect(await errorOf()).toMatchObject({ code: 'NO_SUCH_OBJECT' });
  vi.spyOn(ControlClient.prototype, 'state').mockRejectedValue(new HoldfastError('REQUEST_TOO_LARGE'));
  expect(await errorOf()).toMatchObject({ code: 'TICKET_FAILED' });
});

test('the JSON of a failed list contains the error', async () => {
  vi.spyOn(ControlClient.prototype, 'state').mockRejectedValue(new HoldfastError('REQUEST_TOO_LARGE'));
  const { out } = await runAt(server.socket, Ticket, ['list', '--json']);
  expect(JSON.parse(out)).toMatchObject({
    tickets: [],
    error: { message: expect.stringContaining('crm_ticket') },
  });
});
