import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from './source-files.ts';

it.each(['--arch mips', '--arch', 'arm64'])(
  "npm run package -- %s is rejected instead of building for the host's architecture",
  (words) => {
    const script = [join(ROOT, 'scripts/run.mjs'), 'package', ...words.split(' ')];
    const { status, stderr } = spawnSync(process.execPath, script, { encoding: 'utf8', timeout: 20_000 });
    expect(stderr).toContain('--arch x64 or --arch arm64');
    expect(status).toBe(64);
  },
);

it.each(['', '--key', '--key a --arch x64', 'a'])('npm run release -- %s prints the usage', (words) => {
  const script = [join(ROOT, 'scripts/run.mjs'), 'release', ...words.split(' ').filter(Boolean)];
  const { status, stderr } = spawnSync(process.execPath, script, { encoding: 'utf8', timeout: 20_000 });
  expect([status, stderr]).toEqual([64, expect.stringContaining('npm run release -- --key KEY')]);
});

it('refuses a Node.js binary that is not the pinned one', () => {
  const script =
    "import('./scripts/setup.mjs').then(({ verifyNode }) => verifyNode('package.json', 'linux-arm64'))";
  const { status, stderr } = spawnSync(process.execPath, ['-e', script], { cwd: ROOT, encoding: 'utf8' });
  expect([status, stderr]).toEqual([1, expect.stringContaining('not the one for linux-arm64')]);
});
