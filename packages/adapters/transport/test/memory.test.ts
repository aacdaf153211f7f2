// @module-tag soak

import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, describe, expect, test } from 'vitest';
import { connectNodes, isConnected, startNode, stopNodes, until } from './test-nodes.ts';

afterEach(stopNodes);

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heapKiB(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed / 1024;
}

/** libp2p's timeouts retain a connection for up to 10 s if it is closed soon after its handshake. */
const EXPIRY_MS = 11_000;

/** Returns the heap growth per round, measured after a warm-up batch. Each batch is followed by a pause. */
async function growthPerRoundKiB(
  rounds: number,
  pauseMs: number,
  round: () => Promise<unknown>,
): Promise<number> {
  const heapAfterBatch = async () => {
    for (let count = 0; count < rounds; count += 1) await round();
    await sleep(pauseMs);
    return heapKiB();
  };
  const before = await heapAfterBatch();
  return ((await heapAfterBatch()) - before) / rounds;
}

describe('memory', () => {
  test('does not grow with reconnections and requests', async () => {
    const a = await startNode('a');
    const b = await startNode('b');
    await connectNodes(a, b);
    // A leak would be about 60 KiB per round for connections and 6 KiB for requests.
    const perReconnect = await growthPerRoundKiB(60, EXPIRY_MS, async () => {
      a.transport.setPeers([]);
      a.transport.setPeers([b.peer]);
      await until(() => isConnected(a) && isConnected(b));
      a.log.length = 0;
      b.log.length = 0;
    });
    expect(perReconnect).toBeLessThan(30);
    const requestOptions = { to: 'b', protocol: '/x/1', bytes: Buffer.from('q'), timeoutMs: 5000 };
    const lasting = new AbortController();
    const perRequest = await growthPerRoundKiB(400, 0, () =>
      a.transport.request({ ...requestOptions, signal: lasting.signal }),
    );
    expect(perRequest).toBeLessThan(3);
  });
});
