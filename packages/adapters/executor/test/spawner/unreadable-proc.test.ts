import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { OperationJournal } from '../../src/spawner/operation-journal.ts';
import { hostProcesses, killMarked } from '../../src/spawner/process-control.ts';

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  const readFileSync = (path: string, encoding: BufferEncoding) => {
    if (path.startsWith('/proc/')) throw Object.assign(new Error('file table overflow'), { code: 'ENFILE' });
    return fs.readFileSync(path, encoding);
  };
  return { ...fs, readFileSync };
});

const mark = `unreadable-${process.pid}`;
const UNUSED_PID = 9_999_999;

describe('while /proc cannot be read, an operation may still be running', () => {
  test('after its timeout', () => {
    expect(hostProcesses.members({ groupId: UNUSED_PID, mark, known: new Map() })).not.toEqual([]);
  });

  test('after the death of its spawner', () => {
    expect(killMarked([mark])).toBeGreaterThan(0);
  });

  test('after a restart of the daemon', () => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-journal-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const journal = new OperationJournal(directory);
    journal.recordStarted(mark, UNUSED_PID);
    expect(journal.findOrphans()).toEqual([mark]);
  });
});
