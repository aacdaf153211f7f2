import type { ServerResponse } from 'node:http';
import type { ApiResponse } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { WatchStreams } from '../../src/control/watch-streams.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a watch requests the status again if the node exited before responding', async () => {
  const written: string[] = [];
  const response = {
    writableLength: 0,
    writeHead: () => undefined,
    flushHeaders: () => undefined,
    once: () => undefined,
    write: (text: string) => written.push(text),
    end: () => undefined,
  } as unknown as ServerResponse;
  const lost = Promise.withResolvers<ApiResponse>();
  const answerOf = (term: number): ApiResponse => ({ ok: true, value: { term, nodes: [] } });
  let answer = lost.promise;
  const watch = new WatchStreams({ status: () => answer, wallMs: () => 0 });
  watch.open(response);
  await vi.advanceTimersByTimeAsync(1_000);
  answer = Promise.resolve(answerOf(2));
  await vi.advanceTimersByTimeAsync(10_000);
  expect(written[0]).toContain('"term":2');
  const before = written.length;
  lost.resolve(answerOf(1));
  await vi.advanceTimersByTimeAsync(0);
  expect(written).toHaveLength(before);
  watch.closeAll();
});
