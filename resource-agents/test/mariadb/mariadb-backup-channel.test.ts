// @module-tag system

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import {
  acceptPrimary,
  connectToReplica,
  FRAME,
  receiveFrames,
  sendFrame,
} from '../../ocf/mariadb/backup-channel.ts';
import type { Context } from '../../ocf/mariadb/parameters.ts';

const REQUEST = { address: '127.0.0.1', token: 'token' };

/** Starts a replica that listens on a free port, and returns a function that connects to it. */
async function listen() {
  const probe = createServer().listen(0, REQUEST.address);
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), 'close');
  const contextWith = (password: string) =>
    ({ parameters: { backup_port: port, replication_password: password } }) as Context;
  const listening = Promise.withResolvers<void>();
  const accepted = acceptPrimary(contextWith('secret'), REQUEST, async (signal) => {
    listening.resolve();
    await sleep(10_000, undefined, { signal });
    throw new Error('nobody connected');
  });
  await Promise.race([listening.promise, accepted]);
  const connect = (password = 'secret', token = REQUEST.token) =>
    connectToReplica(contextWith(password), { ...REQUEST, token });
  return { accepted, connect };
}

describe('the connection for a MariaDB backup', () => {
  test('requires the password and the token, and is accepted only once', async () => {
    const { accepted, connect } = await listen();
    await expect(connect('wrong')).rejects.toThrow();
    await expect(connect('secret', 'wrong')).rejects.toThrow();
    const primary = await connect();
    const replica = await accepted;
    await expect(connect()).rejects.toThrow(/ECONNREFUSED/);
    const target = new PassThrough();
    await sendFrame(primary, FRAME.data, Buffer.from('pages'));
    await sendFrame(primary, FRAME.end);
    await receiveFrames(replica, target);
    expect(String(target.read())).toBe('pages');
  });

  test('does not mistake a closed connection for a complete backup', async () => {
    const { accepted, connect } = await listen();
    const primary = await connect();
    await sendFrame(primary, FRAME.data, Buffer.from('pages'));
    primary.end();
    await expect(receiveFrames(await accepted, new PassThrough())).rejects.toThrow(
      /before the backup was complete/,
    );
  });
});
