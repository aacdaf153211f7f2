import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const RELEASED = join(ROOT, '../shared/released');

/** The public interface consists of commands, flags, routes, exports, error and exit codes, and agent parameters. */
test.skipIf(!existsSync(RELEASED)).each(['surface.json', 'surface-0.9.0.json', 'surface-0.10.0.json'])(
  'the public interface of a released version is still available: %s',
  (surface) => {
    const program = [join(RELEASED, 'surface.mjs'), join(RELEASED, surface)];
    const node = join(ROOT, 'node_modules/node/bin/node');
    let missing = '';
    try {
      execFileSync(node, ['--conditions=source', ...program], { cwd: ROOT, encoding: 'utf8' });
    } catch (error) {
      const { stdout, stderr } = error as { stdout: string; stderr: string };
      missing = `${stdout}${stderr}`;
    }
    expect(missing).toBe('');
  },
);
