import { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SerialQueue } from '@holdfast/store';
import { expect, onTestFinished, test, vi } from 'vitest';
import { InputArchive } from '../src/input-archive.ts';

vi.mock('node:fs/promises', { spy: true });

test('a full archive counts whole blocks, and stores an input without looking at the others', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-inputs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (let number = 1; number <= 50; number++) {
    writeFileSync(join(folder, `1.${number}.json.gz`), 'small');
    utimesSync(join(folder, `1.${number}.json.gz`), number, number);
  }
  const onProblem = vi.fn();
  const archive = new InputArchive({ folder, totalBytes: 3 * 4096, lane: new SerialQueue(), onProblem });
  expect(await archive.read('1.47')).toBeUndefined();
  vi.clearAllMocks();
  archive.store('2.1', Buffer.from('new'));
  expect(String(await archive.read('2.1'))).toBe('new');
  expect(readdirSync(folder).sort()).toEqual(['1.49.json.gz', '1.50.json.gz', '2.1.json.gz']);
  expect([readdir, stat, onProblem].map((each) => vi.mocked(each).mock.calls.length)).toEqual([0, 1, 0]);
});
