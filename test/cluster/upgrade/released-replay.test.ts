import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ARCHIVES, RELEASED, unpack } from './released-stores.ts';
import { type Replayed, readLog, replay, summarize } from './replay-store.ts';

/** What the code of 0.13.0 makes of each store, by archive and node. */
const RECORDED = JSON.parse(readFileSync(join(RELEASED, 'replayed.json'), 'utf8')) as Record<
  string,
  Record<string, { fromSnapshot: unknown; fromStart: unknown }>
>;

test('every archive has its recorded states', () =>
  expect(Object.keys(RECORDED).sort()).toEqual(ARCHIVES.toSorted()));

describe.each(ARCHIVES)('replaying the stores of %s (S5)', (archive) => {
  const nodes = new Map<string, { fromSnapshot: Replayed[]; fromStart: Replayed[] }>();
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-replay-'));
    unpack(archive, directory);
    for (const name of readdirSync(join(directory, 'state'))) {
      const path = join(directory, 'state', name, 'store');
      if (!existsSync(path)) continue;
      const log = await readLog(path);
      nodes.set(name, { fromSnapshot: replay(log), fromStart: replay({ ...log, snapshot: null }) });
    }
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  // A node that restarts begins at its snapshot. One that joins a young cluster is sent the whole log.
  describe.each(['fromSnapshot', 'fromStart'] as const)('%s', (start) => {
    test('gives the recorded states', () => {
      const replayed = [...nodes].map(([name, each]) => [name, summarize(each[start])]);
      const recorded = Object.entries(RECORDED[archive]!).map(([name, each]) => [name, each[start]]);
      expect(Object.fromEntries(replayed)).toEqual(Object.fromEntries(recorded));
    });

    test('gives all nodes the same state at the same entry', () => {
      const first = new Map<string, Replayed>();
      let compared = 0;
      for (const [name, each] of nodes) {
        for (const state of each[start]) {
          const position = `index ${state.index} of term ${state.term}`;
          if (first.has(position)) {
            expect(state, `${name} at ${position}`).toEqual(first.get(position));
            compared++;
          } else first.set(position, state);
        }
      }
      expect(compared).toBeGreaterThan(0);
    });
  });
});
