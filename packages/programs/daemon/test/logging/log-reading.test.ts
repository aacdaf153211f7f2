// @module-tag system

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readLog, readProgram } from '../../src/logging/log-reading.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-log-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const record = (time: number, more = '') => JSON.stringify({ level: 'info', time, msg: `at ${time}${more}` });

test('reads the records in a time window, together with their continuation lines', async () => {
  const path = join(directory, 'log');
  writeFileSync(path, [record(1), record(5), '  a stack', record(6), record(9), '{"ti'].join('\n'));
  const { lines, problem } = await readLog(path, { sinceMs: 5, untilMs: 8 });
  expect(lines).toEqual([record(5), '  a stack', record(6)]);
  expect(problem).toBeNull();
});

test('reads only the newest part of a long log, and reports the truncation', async () => {
  const path = join(directory, 'long');
  writeFileSync(path, Array.from({ length: 60_000 }, (_, time) => record(time, 'x'.repeat(200))).join('\n'));
  const { lines, problem } = await readLog(path, { sinceMs: 0, untilMs: 59_999 });
  expect(lines.at(-1)).toContain('at 59999x');
  expect(lines.join('').length).toBeLessThan(4.1 * 1024 * 1024);
  expect(lines.length).toBeGreaterThan(10_000);
  expect(problem).toContain('most recent part');
  const short = await readLog(path, { sinceMs: 0, untilMs: 59_999 }, 1000);
  expect(short.lines.map((line) => line.length)).toEqual(Array(4).fill(lines.at(-1)?.length));
});

test('reports that older records are missing if the log was rotated within the window', async () => {
  const path = join(directory, 'rotated.log');
  writeFileSync(path, record(5));
  expect(await readLog(path, { sinceMs: 3, untilMs: 8 })).toEqual({ lines: [record(5)], problem: null });
  writeFileSync(`${path}.1`, record(4));
  const since = async (sinceMs: number) => (await readLog(path, { sinceMs, untilMs: 8 })).problem;
  expect(await since(3)).toBe(`${path} begins at 1970-01-01T00:00:00.005Z: earlier records are not included`);
  expect(await since(5)).toBeNull();
});

test('returns no lines instead of failing if the log is missing or empty', async () => {
  expect(await readLog(join(directory, 'none'), { sinceMs: 0, untilMs: 1 })).toMatchObject({ lines: [] });
  writeFileSync(join(directory, 'empty'), '');
  expect(await readLog(join(directory, 'empty'), { sinceMs: 0, untilMs: 1 })).toEqual({
    lines: [],
    problem: null,
  });
});

test('returns partial output and the problem if the log program fails or times out', async () => {
  const window = { sinceMs: 0, untilMs: 9, maxChars: 1000 };
  const read = (script: string, timeoutMs = 10_000) => readProgram(['sh', '-c', script], window, timeoutMs);
  const line = record(1).replaceAll('"', '\\"');
  expect(await read(`echo "${line}"`)).toEqual({ lines: [record(1)], problem: null });
  expect(await read(`echo "${line}"; echo "not allowed" >&2; exit 1`)).toEqual({
    lines: [record(1)],
    problem: 'sh exited with code 1: not allowed',
  });
  expect(await read(`echo "${line}"; exec sleep 20`, 500)).toEqual({
    lines: [record(1)],
    problem: 'sh timed out after 0.5 s: the log is incomplete',
  });
  await expect(readProgram(['/no/such/program'], window, 500)).rejects.toThrow('ENOENT');
});
