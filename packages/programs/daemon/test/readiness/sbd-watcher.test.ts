import { readConfiguration } from '@holdfast/formats';
import { SBD_ATTRIBUTE } from '@holdfast/model';
import type { StatusReport } from '@holdfast/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SbdWatcher, type SbdWatcherOptions } from '../../src/readiness/sbd-watcher.ts';

const device = (nodes: string) =>
  `primitive disk stonith:fence_sbd params devices=/dev/sdb pcmk_host_list=${nodes}`;

/** Returns what n1 publishes while its sbd runs and then ends. */
async function published(text: string, featureLevel: number): Promise<string[]> {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const values: string[] = [];
  const configuration = readConfiguration(text);
  const seen = {
    self: 'n1',
    configuration: () => ({ configuration }),
    attributesOf: () => ({ [SBD_ATTRIBUTE]: values.at(-1) }),
    request: async ({ value }: { value: string }) => values.push(value),
  } as unknown as SbdWatcherOptions['seen'];
  let problem: string | undefined;
  const watcher = new SbdWatcher({
    seen,
    logger: { log: ({ message }) => expect(message).toBe(problem) },
    featureLevel: () => featureLevel,
    problemWith: async () => problem,
    onError: (error) => values.push(String(error)),
  });
  watcher.start();
  watcher.onStatus({ nodes: [{ name: 'n1' }] } as unknown as StatusReport);
  await vi.advanceTimersByTimeAsync(1);
  problem = 'sbd is not running';
  await vi.advanceTimersByTimeAsync(20_000);
  watcher.stop();
  return values;
}

test.each([
  [device('n1'), 11, ['true', 'false']],
  [device('n2'), 11, ['unused']],
  [device('n1'), 10, []],
  ['primitive power stonith:fence_virsh', 11, []],
])('with "%s" at feature level %i, a node publishes %j', async (text, level, values) => {
  expect(await published(text, level)).toEqual(values);
});
