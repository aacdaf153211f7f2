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
