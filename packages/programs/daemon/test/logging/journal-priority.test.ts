import { closeSync, fstatSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { takeJournalStream } from '../../src/logging/journal-priority.ts';
import { LogFile } from '../../src/logging/log-file.ts';
import { createDaemonLogger } from '../../src/logging/pino-logger.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-priority-'));

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function streamOf(descriptor: number): string {
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  return `${dev}:${ino}`;
}

function logEachLevel(file: string | null) {
  const logger = createDaemonLogger({ level: 'debug', file, base: {}, notifyStatus: () => undefined });
  for (const level of ['fatal', 'error', 'warn', 'info', 'debug'] as const)
    logger.log({ level, event: 'test', message: 'two\nlines', fields: {} });
  return logger;
}

test('only the stream that JOURNAL_STREAM identifies is the journal, and children do not inherit it', () => {
  const descriptor = openSync(join(directory, 'stream'), 'w');
  const environment = { JOURNAL_STREAM: streamOf(descriptor) };
  expect(takeJournalStream(environment, descriptor)).toBe(true);
  expect(environment).toEqual({});
  expect(takeJournalStream({ JOURNAL_STREAM: `${streamOf(descriptor)}1` }, descriptor)).toBe(false);
  expect(takeJournalStream({}, descriptor)).toBe(false);
  closeSync(descriptor);
});

test('records for the journal begin with their priority, and those for a pipe do not', () => {
  const write = vi.spyOn(LogFile.prototype, 'write').mockImplementation(() => undefined);
  for (const stream of [streamOf(1), '1:1']) {
    vi.stubEnv('JOURNAL_STREAM', stream);
    logEachLevel(null);
  }
  const prefixes = write.mock.calls.map(([line]) => line.slice(0, line.indexOf('{')));
  expect(prefixes).toEqual(['<2>', '<3>', '<4>', '<6>', '<7>', '', '', '', '', '']);
});

test('a log file stays plain JSON under systemd', () => {
  vi.stubEnv('JOURNAL_STREAM', streamOf(1));
  const file = join(directory, 'log');
  logEachLevel(file).flush();
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => line[0])).toEqual(['{', '{', '{', '{', '{']);
});
