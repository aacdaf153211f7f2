import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { replaceFile, replaceFileSync } from '../../src/files/index.ts';

/** The syncs and renames so far, and the error code with which each fails. */
const disk = vi.hoisted(() => {
  const steps: string[] = [];
  const faults = new Map<string, string>();
  const record = (step: string): void => {
    steps.push(step);
    if (faults.has(step)) throw Object.assign(new Error(step), { code: faults.get(step) });
  };
  return { steps, faults, record };
});

vi.mock('node:fs', async (original) => {
  const real = await original<typeof fs>();
  return {
    ...real,
    fsyncSync: (file: number) => disk.record(real.fstatSync(file).isFile() ? 'file' : 'directory'),
    renameSync: (from: string, to: string) => {
      disk.record('rename');
      real.renameSync(from, to);
    },
  };
});

vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof fs.promises>();
  return {
    ...real,
    open: async (...args: Parameters<typeof real.open>) => {
      const file = await real.open(...args);
      file.sync = async () => disk.record((await file.stat()).isFile() ? 'file' : 'directory');
      return file;
    },
    rename: async (from: string, to: string) => {
      disk.record('rename');
      await real.rename(from, to);
    },
  };
});

let directory: string;
let path: string;

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'holdfast-files-'));
  path = join(directory, 'file');
  fs.writeFileSync(path, 'old');
  disk.steps.length = 0;
  disk.faults.clear();
});

afterEach(() => fs.rmSync(directory, { recursive: true }));

function contents(): Record<string, string> {
  const names = fs.readdirSync(directory);
  return Object.fromEntries(names.map((name) => [name, fs.readFileSync(join(directory, name), 'utf8')]));
}

describe.each<[string, typeof replaceFile]>([
  ['replaceFile', replaceFile],
  ['replaceFileSync', async (...args) => replaceFileSync(...args)],
])('%s', (_, replace) => {
  it.each([
    [{}, ['file', 'rename', 'directory']],
    [{ flush: 'content' }, ['file', 'rename']],
    [{ flush: 'none' }, ['rename']],
  ] as const)('with %j takes the steps %j', async (options, steps) => {
    await replace(path, 'new', options);
    expect(disk.steps).toEqual(steps);
    expect(contents()).toEqual({ file: 'new' });
  });

  it.each(['file', 'rename'])('leaves only the old file if the step "%s" fails', async (step) => {
    disk.faults.set(step, 'EIO');
    await expect(replace(path, 'new')).rejects.toMatchObject({ code: 'EIO' });
    expect(contents()).toEqual({ file: 'old' });
  });

  it('reports a failed sync of the directory, unless the file system has none', async () => {
    disk.faults.set('directory', 'EIO');
    await expect(replace(path, 'new')).rejects.toMatchObject({ code: 'EIO' });
    disk.faults.set('directory', 'EINVAL');
    await replace(path, 'newer');
    expect(contents()).toEqual({ file: 'newer' });
  });

  it('does not inherit the mode of a leftover temporary file', async () => {
    fs.writeFileSync(`${path}.new`, 'left over', { mode: 0o644 });
    await replace(path, Buffer.from('secret'), { mode: 0o600 });
    expect(fs.statSync(path).mode & 0o777).toBe(0o600);
    expect(contents()).toEqual({ file: 'secret' });
  });

  it('does not write through a symlink at the temporary path', async () => {
    const temporary = join(directory, 'temporary');
    fs.symlinkSync(path, temporary);
    await replace(join(directory, 'other'), 'new', { temporary });
    expect(contents()).toEqual({ file: 'old', other: 'new' });
  });

  it('sets the owner only as root', async () => {
    const before = fs.statSync(path);
    const owner = { uid: 1234, gid: 2345 };
    await replace(path, 'new', { owner });
    const { uid, gid } = process.geteuid?.() === 0 ? owner : before;
    expect(fs.statSync(path)).toMatchObject({ uid, gid });
  });
});
