// @module-tag system

import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { prepareRunDirectory } from '../../src/agents/run-folder.ts';

test('agent state survives a daemon restart but not a reboot', async () => {
  const root = mkdtempSync(join(tmpdir(), 'run-folder-'));
  const directory = join(root, 'agents');
  const bootId = join(root, 'boot_id');
  const state = join(directory, 'Dummy-a.state');
  writeFileSync(bootId, 'first\n');
  await prepareRunDirectory(directory, bootId);
  writeFileSync(state, '');
  await prepareRunDirectory(directory, bootId);
  expect(existsSync(state)).toBe(true);
  writeFileSync(bootId, 'second\n');
  await prepareRunDirectory(directory, bootId);
  expect(readdirSync(directory)).toEqual(['.boot-id']);
  rmSync(root, { recursive: true, force: true });
});

test('a directory that was in use before Holdfast is not emptied', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'run-folder-'));
  writeFileSync(join(directory, 'theirs'), '');
  await prepareRunDirectory(directory);
  expect(existsSync(join(directory, 'theirs'))).toBe(true);
  await prepareRunDirectory(directory, '/no/boot/id');
  rmSync(directory, { recursive: true, force: true });
});

test('a stamp that could not be written is not taken for a reboot', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'run-folder-'));
  for (const name of ['.boot-id', 'state']) writeFileSync(join(directory, name), '');
  await prepareRunDirectory(directory);
  expect(existsSync(join(directory, 'state'))).toBe(true);
  rmSync(directory, { recursive: true, force: true });
});
