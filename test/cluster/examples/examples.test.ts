// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, describe, expect, test } from 'vitest';
import { exampleNames } from '../../../packages/libraries/admin/src/example/example-files.ts';
import { disksOf } from '../../../packages/programs/lab/src/machines/serve-containers.ts';
import { controlContainer } from '../../../packages/programs/lab/src/machines/start-containers.ts';
import {
  cgroupOf,
  removeContainerCgroup,
  whyNoContainers,
} from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';
import { EXAMPLE_GROUPS } from './example-suite.ts';

const reason = whyNoContainers();
if (reason) console.warn(`examples on machines: skipped, ${reason}`);

describe.skipIf(reason)('the hosts of an example cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-examples-'));

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test('the cgroup of a host is removed once its last process has exited', async () => {
    const group = cgroupOf({ directory }, 'late');
    mkdirSync(group);
    const last = spawn('sh', ['-c', 'echo $$ > "$0/cgroup.procs" && echo in && exec sleep 1', group]);
    await once(last.stdout, 'data');
    await removeContainerCgroup({ directory }, 'late');
    expect(existsSync(group)).toBe(false);
  });

  test.each([
    ['SIGINT', 130],
    // The hosts notice the kill and clean up by themselves.
    ['SIGKILL', null],
  ] as const)('%s stops all hosts and leaves nothing behind', async (signal, code) => {
    const program = join(ROOT, 'packages/cli/dist/bundle/holdfast-dev.mjs');
    const place = join(directory, 'interrupted');
    const cluster = spawn(process.execPath, [program, '--example', 'read-only-clones', '--dir', place], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let output = '';
    cluster.stdout.on('data', (data) => {
      output += data;
    });
    const ended = new Promise((resolve) => cluster.once('exit', resolve));
    await until('machines that boot', 60_000, () => output.includes('cluster join'));
    // The host is already on. Booting it twice would leave a second system on its disk and in its cgroup.
    await controlContainer(place, 'on', 'n1');
    cluster.kill(signal);
    expect(await ended).toBe(code);
    const left = () => ({
      processes: readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && commandOf(pid).includes(place)),
      folder: existsSync(place),
      disks: loopFiles(place),
      groups: ['n1', 'n2', 'n3'].filter((name) => existsSync(cgroupOf({ directory: disksOf(place) }, name))),
    });
    const nothing = { processes: [], folder: false, disks: [], groups: [] };
    if (signal === 'SIGKILL')
      await until('the end of all', 30_000, () => isDeepStrictEqual(left(), nothing)).catch(() => {});
    expect(left()).toEqual(nothing);
  });
});

test('every runnable example is tested', () => {
  const tried = exampleNames().filter((name) => existsSync(join(ROOT, 'examples', name, 'dev.sh')));
  expect(
    Object.values(EXAMPLE_GROUPS)
      .flatMap(({ names }) => [...names])
      .sort(),
  ).toEqual(tried);
});

function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}

/** Returns the loop devices' `backing_file` entries that point into a directory. */
function loopFiles(directory: string): string[] {
  return readdirSync('/sys/block')
    .map((name) => `/sys/block/${name}/loop/backing_file`)
    .filter((file) => existsSync(file) && readFileSync(file, 'utf8').startsWith(directory));
}
