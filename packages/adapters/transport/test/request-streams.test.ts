import { setImmediate } from 'node:timers/promises';
import type { Connection } from '@libp2p/interface';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sendRequest } from '../src/request-streams.ts';
import { TRANSPORT_LIMITS } from '../src/transport-options.ts';

test('a request on a stream that the peer has just reset leaves no unhandled rejection', async () => {
  const unhandled = vi.fn();
  process.on('unhandledRejection', unhandled);
  onTestFinished(() => void process.off('unhandledRejection', unhandled));
  const stream = Object.assign(new EventTarget(), {
    send: () => {
      throw new Error('the stream is closed');
    },
    abort: () => undefined,
  });
  const connection = { newStream: async () => stream } as unknown as Connection;
  const abort = new AbortController();
  const request = { protocol: 'test', bytes: new Uint8Array(1), signal: abort.signal };

  await expect(sendRequest(connection, request, TRANSPORT_LIMITS)).rejects.toThrow('the stream is closed');
  abort.abort(new Error('done'));
  await setImmediate();
  expect(unhandled).not.toHaveBeenCalled();
});
