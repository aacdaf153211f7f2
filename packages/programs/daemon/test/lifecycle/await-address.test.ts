import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { awaitAddress, requireAddress } from '../../src/lifecycle/await-address.ts';

const link = (listen: string) => ({ listen, advertise: listen });
/** An address reserved for documentation (RFC 5737), which no host has. */
const FOREIGN = link('192.0.2.1:7420');

test('one available address out of several is enough', async () => {
  await requireAddress([FOREIGN, link('127.0.0.1:0')]);
});

test('startup waits for an address until the timeout, then fails and names the setting', async () => {
  const problems: string[] = [];
  const wait = {
    timeoutMs: 300,
    isStopping: () => false,
    onWait: (problem: string) => problems.push(problem),
  };
  const startMs = performance.now();
  await expect(awaitAddress([FOREIGN], wait)).rejects.toMatchObject({
    code: 'SETTING_UNUSABLE',
    details: { setting: 'links', value: '192.0.2.1:7420' },
  });
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(300);
  expect(problems).toEqual([expect.stringContaining('192.0.2.1')]);
});

test('a daemon that is being stopped does not wait for an address', async () => {
  await awaitAddress([FOREIGN], { isStopping: () => true, onWait: () => undefined });
});

test('a port that is already in use is reported', async () => {
  const other = createServer();
  const port = await new Promise<number>((resolve) => {
    other.listen(0, '127.0.0.1', () => resolve((other.address() as { port: number }).port));
  });
  try {
    await expect(requireAddress([link('127.0.0.1:0'), link(`127.0.0.1:${port}`)])).rejects.toThrow(
      /EADDRINUSE/,
    );
  } finally {
    other.close();
  }
});
