// @module-tag system

import { afterEach, describe, expect, test } from 'vitest';
import { connectNodes, pause, startNode, stopNodes, until } from './test-nodes.ts';

afterEach(stopNodes);

describe('requests', () => {
  test('carry megabytes in both directions, concurrently with other requests', async () => {
    const a = await startNode('a');
    const b = await startNode('b', { handlers: { onRequest: async (_from, _protocol, bytes) => bytes } });
    await connectNodes(a, b);
    const large = Buffer.alloc(8 * 1024 * 1024, 'x');
    const echo = (bytes: Buffer) =>
      a.transport.request({ to: 'b', protocol: '/x/1', bytes, timeoutMs: 60_000 });
    const [first, second] = await Promise.all([echo(large), echo(Buffer.from('small'))]);
    expect(Buffer.compare(first!, large)).toBe(0);
    expect(Buffer.from(second!).toString()).toBe('small');
    const three = Array.from({ length: 30 }, (_unused, number) => echo(Buffer.from(`${number}`)));
    expect((await Promise.all(three)).map((bytes) => Number(Buffer.from(bytes)))).toEqual(
      three.map((_one, at) => at),
    );
  });

  test('wait for a peer that is not connected yet, up to their timeout', async () => {
    const a = await startNode('a');
    const b = await startNode('b');
    a.transport.setPeers([b.peer]);
    const given = { to: 'b', protocol: '/x/1', bytes: Buffer.from('q') };
    // This race is deterministic, because timers fire in deadline order however busy the host is.
    const request = a.transport.request({ ...given, timeoutMs: 100 });
    await expect(Promise.race([request, pause(250)])).rejects.toMatchObject({
      name: 'RequestFailed',
      reason: 'not-connected',
    });
    const early = a.transport.request({ ...given, timeoutMs: 5000 });
    await pause(100);
    b.transport.setPeers([a.peer]);
    expect(Buffer.from(await early).toString()).toBe('a /x/1 q');
  });

  test('report why they failed, and abort the handler when the caller stops waiting', async () => {
    let handlerAborts = 0;
    const a = await startNode('a', { limits: { maxFrameBytes: 1000 } });
    const b = await startNode('b', {
      handlers: {
        onRequest: (_from, _protocol, _bytes, signal) =>
          new Promise((_resolve, reject) => {
            signal.addEventListener('abort', () => {
              handlerAborts += 1;
              reject(signal.reason);
            });
          }),
      },
    });
    await connectNodes(a, b);
    const given = { to: 'b', protocol: '/x/1', bytes: Buffer.from('q') };
    // The timeout must be long enough for the request to reach its handler.
    await expect(a.transport.request({ ...given, timeoutMs: 1000 })).rejects.toMatchObject({
      reason: 'timeout',
    });
    await until(() => handlerAborts > 0);
    expect(handlerAborts).toBe(1);
    const tooLarge = { ...given, bytes: Buffer.alloc(1001), timeoutMs: 150 };
    await expect(a.transport.request(tooLarge)).rejects.toMatchObject({ reason: 'too-large' });
    const abort = new AbortController();
    const aborted = a.transport.request({ ...given, timeoutMs: 5000, signal: abort.signal });
    setTimeout(() => abort.abort(), 20);
    await expect(aborted).rejects.toMatchObject({ reason: 'aborted' });
    const cut = a.transport.request({ ...given, timeoutMs: 5000 });
    setTimeout(() => void b.transport.stop(), 20);
    await expect(cut).rejects.toMatchObject({ reason: 'closed' });
    const stopped = expect(a.transport.request({ ...given, timeoutMs: 5000 })).rejects.toMatchObject({
      name: 'RequestFailed',
    });
    await a.transport.stop();
    await stopped;
  });
});
