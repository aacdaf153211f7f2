import { ControlClient } from '@holdfast/client';
import { findInBlocks } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TemporaryStop } from '../../../../libraries/admin/src/configuration/temporary-stop.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { ResourceStart } from '../../src/commands/resource/start.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
  await runAt(server.socket, Configure, ['primitive', 'web', 'ocf:acme:x']);
});
afterEach(() => server.close());

const role = () => server.status().resources[0]?.role;
const meta = () => server.state.configuration.resources[0]?.meta ?? [];
const temporaryStop = () => new TemporaryStop(new ControlClient({ socketPath: server.socket }), 'web');

test('a temporary stop expires, or is released earlier without leaving a trace', async () => {
  const stop = temporaryStop();
  await stop.begin(60_000);
  expect(role()).toBe('Stopped');
  await stop.release();
  expect([role(), meta()]).toEqual(['Started', []]);
  await temporaryStop().begin(-1000);
  expect(role()).toBe('Started');
});

test('a release while the stop is in flight leaves the resource started', async () => {
  const stop = temporaryStop();
  const begun = stop.begin(60_000);
  await stop.release();
  await begun;
  expect([role(), meta()]).toEqual(['Started', []]);
});

test('a start by another operator cancels the stop', async () => {
  await temporaryStop().begin(60_000);
  await runAt(server.socket, ResourceStart, ['web']);
  expect(role()).toBe('Started');
});

test.each([null, 'Started'])(
  'a user who may only set target-role stops the resource that way and restores %s',
  async (before) => {
    if (before) await runAt(server.socket, ResourceStart, ['web']);
    const stop = temporaryStop();
    server.beforeChange = () => {
      server.beforeChange = undefined;
      throw new HoldfastError('ACCESS_DENIED', { user: 'ann', problem: 'change that' });
    };
    await stop.begin(60_000);
    expect([role(), findInBlocks(meta(), 'target-role')]).toEqual(['Stopped', 'Stopped']);
    await stop.release();
    expect(findInBlocks(meta(), 'target-role') ?? null).toBe(before);
  },
);
