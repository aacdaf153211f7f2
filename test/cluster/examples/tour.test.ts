import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runTour } from '../../../packages/programs/lab/src/failover-tour.ts';
import { OWN_PORT } from '../../harness/loopback/loopback-addresses.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

test('the tour: a killed node is detected and fenced, its service fails over, and two instances never run', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-tour-'));
  const lines: string[] = [];
  try {
    const options = {
      root: ROOT,
      directory,
      example: join(ROOT, 'examples/first-cluster'),
      httpPort: OWN_PORT,
    };
    const result = await runTour(options, (line) => lines.push(line));
    expect(result.violations).toEqual([]);
    expect(result.survivor).not.toBe(result.victim);
    expect(result.timeline.fencingProven).toBeLessThanOrEqual(result.timeline.started ?? 0);
    // A failover takes 7 s. If the leader waited for the killed node to report, it would take over 20 s.
    expect(result.firstNewAnswerMs).toBeLessThan(20_000);
  } finally {
    console.log(lines.join('\n'));
    rmSync(directory, { recursive: true, force: true });
  }
});

test.each(['Ctrl-C, and again', 'a reader that has seen enough'])(
  '%s stops a tour and all its daemons',
  async (how) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-tour-'));
    const program = join(ROOT, 'packages/cli/dist/bundle/holdfast-dev.mjs');
    const tour = spawn(
      process.execPath,
      [program, 'tour', '--dir', join(directory, 'dev'), '--port', String(OWN_PORT)],
      {
        stdio: ['ignore', 'pipe', 'ignore'],
      },
    );
    const ended = new Promise((resolve) => tour.once('exit', resolve));
    let left: number[] = [];
    try {
      const pids = await until('its daemons', 60_000, () =>
        ['n1', 'n2', 'n3'].map((name) =>
          Number(readFileSync(join(directory, 'dev-tour', name, 'holdfastd.pid'), 'utf8')),
        ),
      );
      if (how.startsWith('Ctrl-C')) {
        tour.kill('SIGINT');
        await Promise.race([ended, pause(100)]);
        tour.kill('SIGINT');
      } else tour.stdout.destroy();
      const code = await ended;
      const alive = () => pids.filter((pid) => existsSync(`/proc/${pid}/exe`));
      // Killed processes may take a moment to exit.
      await until('the end of its daemons', 30_000, () => alive().length === 0).catch(() => undefined);
      left = alive();
      expect({ code, left }).toEqual({ code: 130, left: [] });
    } finally {
      for (const pid of left) process.kill(pid, 'SIGKILL');
      tour.kill('SIGKILL');
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
