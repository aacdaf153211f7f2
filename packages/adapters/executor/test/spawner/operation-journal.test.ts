import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { OperationJournal } from '../../src/spawner/operation-journal.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-notes-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('the operation journal does not keep agents from running when', () => {
  test('one entry can be neither read nor removed', () => {
    const folder = join(directory, 'damaged');
    mkdirSync(join(folder, 'unreadable/x'), { recursive: true });
    const notes = new OperationJournal(folder);
    notes.recordStarted('ended', 999_999_999);
    expect(notes.findOrphans()).toEqual([]);
    notes.remove('unreadable');
    expect(readdirSync(folder)).toEqual(['unreadable']);
  });

  test('its directory cannot be created', () => {
    const folder = join(directory, 'file');
    writeFileSync(folder, '');
    const notes = new OperationJournal(folder);
    notes.recordPending('a');
    notes.remove('a');
    expect(notes.findOrphans()).toEqual([]);
  });

  test('the disk is full, including the file that receives standard error', () => {
    const folder = join(directory, 'full');
    writeFileSync(folder, '');
    const module = new URL('../../src/spawner/operation-journal.ts', import.meta.url).href;
    const script = `
      const { OperationJournal } = await import(${JSON.stringify(module)});
      const notes = new OperationJournal(${JSON.stringify(folder)});
      for (const mark of ['a', 'b']) notes.recordPending(mark);
      setTimeout(() => console.log('it goes on'), 50);`;
    const full = openSync('/dev/full', 'w');
    const flags = ['--no-warnings', '--input-type=module', '--eval', script];
    const { stdout } = spawnSync(process.execPath, flags, {
      stdio: ['ignore', 'pipe', full],
      encoding: 'utf8',
    });
    closeSync(full);
    expect(stdout).toBe('it goes on\n');
  });
});
