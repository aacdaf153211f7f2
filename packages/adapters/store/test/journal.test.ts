import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { formatLine, Journal, type JournalOptions, readLines, readLinesInChunks } from '../src/index.ts';

let directory: string;
const problems: string[] = [];

beforeEach(() => {
  directory = join(mkdtempSync(join(tmpdir(), 'holdfast-journal-')), 'history');
  problems.length = 0;
});

afterEach(() => rmSync(join(directory, '..'), { recursive: true, force: true }));

function open(options: Partial<JournalOptions> = {}): Journal {
  const onProblem = (problem: string) => void problems.push(problem);
  return new Journal({ folder: directory, name: 'events', totalBytes: 1_000_000, onProblem, ...options });
}

function write(journal: Journal, from: number, to: number): void {
  for (let n = from; n <= to; n++)
    journal.append({
      kind: 'e',
      atMs: n,
      id: `n1.1.${n}`,
      text: JSON.stringify({ n, filler: `${n}`.repeat(20) }),
    });
}

async function numbers(journal: Journal, sinceMs?: number): Promise<number[]> {
  const files: number[][] = [];
  for await (const lines of journal.read(sinceMs)) files.push(lines.map(({ atMs }) => atMs));
  return files.reverse().flat();
}

const upTo = (to: number, from = 1) => Array.from({ length: to - from + 1 }, (_, at) => from + at);

describe('a journal', () => {
  test('keeps its lines across a restart, and is accessible only to its owner', async () => {
    const journal = open();
    write(journal, 1, 3);
    await journal.flush();
    const later = open();
    write(later, 4, 5);
    expect(await numbers(later)).toEqual(upTo(5));
    const [file = ''] = readdirSync(directory);
    expect(statSync(join(directory, file)).mode & 0o777).toBe(0o600);
    expect(statSync(directory).mode & 0o777).toBe(0o700);
  });

  test('skips a file only if both it and its successor are much older than the wanted lines', async () => {
    const journal = open({ segmentBytes: 1 });
    for (const number of [1_000_000, 1_000_001, 1_000_002]) {
      write(journal, number, number);
      await journal.flush();
    }
    const setTimes = (...seconds: number[]) => {
      for (const [at, file] of readdirSync(directory).sort().entries())
        utimesSync(join(directory, file), seconds[at] ?? 0, seconds[at] ?? 0);
    };
    setTimes(900, 999.996, 900);
    expect(await numbers(journal, 1_000_000)).toHaveLength(3);
    setTimes(900, 900, 900);
    expect(await numbers(journal, 1_000_000)).toEqual([1_000_002]);
  });

  test('stays within its size limit by compressing full files and deleting the oldest', async () => {
    const journal = open({ segmentBytes: 2000, totalBytes: 4000 });
    for (let n = 1; n <= 2000; n += 10) {
      write(journal, n, n + 9);
      await journal.flush();
    }
    const kept = await numbers(journal);
    expect(kept).toEqual(upTo(2000, kept[0]));
    expect(kept.length).toBeGreaterThan(50);
    const bytes = readdirSync(directory).reduce((sum, file) => sum + statSync(join(directory, file)).size, 0);
    expect(bytes).toBeLessThan(4000 + 2 * 2000);
    expect(readdirSync(directory).filter((file) => file.endsWith('.gz')).length).toBeGreaterThan(1);
  });

  test('loses only the lines that are corrupted', async () => {
    const journal = open();
    write(journal, 1, 5);
    await journal.flush();
    const [file = ''] = readdirSync(directory);
    const path = join(directory, file);
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replace('"n":2', '"n":7'));
    truncateSync(path, text.length - 10);
    appendFileSync(join(directory, 'events-00000000.log.gz'), 'no gzip');
    const later = open();
    write(later, 6, 6);
    expect(await numbers(later)).toEqual([1, 3, 4, 6]);
    expect(problems).toEqual([]);
  });

  test('loses nothing in a crash during compression', async () => {
    const journal = open({ segmentBytes: 100 });
    write(journal, 1, 5);
    await journal.flush();
    writeFileSync(join(directory, 'events-00000001.log.gz.tmp'), 'half');
    const later = open({ segmentBytes: 100 });
    write(later, 6, 6);
    expect(await numbers(later)).toEqual(upTo(6));
    expect(readdirSync(directory).filter((file) => file.endsWith('.tmp'))).toEqual([]);
  });

  test('parses a long file in chunks and yields to the event loop in between', async () => {
    const text = upTo(20_000)
      .map((n) => formatLine({ kind: 'e', atMs: n, id: `${n}`, text: `"${'x'.repeat(n % 100)}"` }))
      .join('');
    let turns = 0;
    const timer = setInterval(() => turns++, 0);
    expect(await readLinesInChunks(text)).toEqual(readLines(text));
    clearInterval(timer);
    expect(turns).toBeGreaterThan(3);
    expect(await readLinesInChunks('')).toEqual([]);
  });

  test('recreates a removed directory, and drops lines with a single report if it cannot be written', async () => {
    const journal = open();
    write(journal, 1, 2);
    await journal.flush();
    rmSync(directory, { recursive: true });
    write(journal, 3, 3);
    expect(await numbers(journal)).toEqual([3]);
    rmSync(directory, { recursive: true });
    writeFileSync(directory, 'a file');
    write(journal, 4, 4);
    await journal.flush();
    write(journal, 5, 5);
    await journal.flush();
    expect(problems).toHaveLength(1);
    rmSync(directory);
    write(journal, 6, 6);
    expect(await numbers(journal)).toEqual([6]);
  });
});
