import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';

const MODULE = fileURLToPath(new URL('../../src/spawner/cpu-priority.ts', import.meta.url));

/** Runs in a separate process at nice 5, so that it can move both ways, and prints the nice values of all threads. */
const SCRIPT = `
const { spawn } = await import('node:child_process');
const { readdirSync } = await import('node:fs');
const { getPriority, setPriority } = await import('node:os');
const { restorePriority, raisePriority } = await import(${JSON.stringify(MODULE)});
const of = (pid) => [...new Set(readdirSync('/proc/' + pid + '/task').map((thread) => getPriority(Number(thread))))];
for (const thread of readdirSync('/proc/self/task')) setPriority(Number(thread), 5);
raisePriority();
const child = spawn('sleep', ['60']);
const told = [of(process.pid), of(child.pid)];
restorePriority(child.pid);
told.push(of(child.pid));
restorePriority();
told.push(getPriority());
child.kill('SIGKILL');
console.log(JSON.stringify(told));
`;

test.runIf(process.getuid?.() === 0)(
  'the daemon raises its CPU priority, and its children return to the original priority',
  () => {
    const flags = ['--no-warnings', '--input-type=module', '--eval', SCRIPT];
    const output = execFileSync(process.execPath, flags, { encoding: 'utf8' });
    expect(JSON.parse(output)).toEqual([[-5], [-5], [5], 5]);
  },
);

/** Prints the session's autogroup before and after raising the priority. Some sessions have no autogroup. */
const GROUP_SCRIPT = `
const { readFileSync } = await import('node:fs');
const { raisePriority } = await import(${JSON.stringify(MODULE)});
const group = () => readFileSync('/proc/self/autogroup', 'utf8').trim();
const before = group();
raisePriority();
console.log(JSON.stringify({ before, after: group() }));
`;

async function sessionOf({ detached }: { readonly detached: boolean }) {
  const flags = ['--no-warnings', '--input-type=module', '--eval', GROUP_SCRIPT];
  const child = spawn(process.execPath, flags, { detached, stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  await once(child, 'close');
  return JSON.parse(output) as { before: string; after: string };
}

describe.runIf(process.getuid?.() === 0 && existsSync('/proc/self/autogroup'))(
  'the session of the daemon',
  () => {
    test('gets a higher priority if the daemon is the session leader', async () => {
      const { after } = await sessionOf({ detached: true });
      expect(after).toMatch(/nice -10$/);
    });

    test('is left unchanged if other processes share it', async () => {
      const { before, after } = await sessionOf({ detached: false });
      expect(after).toBe(before);
      expect(after).not.toMatch(/nice -10$/);
    });
  },
);

/** Prints the scheduling policies (field 41 of `stat`) of the process, of a later thread and of a child process. */
const REAL_TIME_SCRIPT = `
const { execFileSync } = await import('node:child_process');
const { once } = await import('node:events');
const { readFileSync } = await import('node:fs');
const { Worker } = await import('node:worker_threads');
const { useRealTimeScheduling } = await import(${JSON.stringify(MODULE)});
const problem = useRealTimeScheduling();
const code = "import('node:worker_threads').then(({ parentPort }) => " +
  "parentPort.postMessage(process.getBuiltinModule('fs').readFileSync('/proc/thread-self/stat', 'utf8')))";
const [thread] = await once(new Worker(code, { eval: true }), 'message');
const stats = [readFileSync('/proc/self/stat', 'utf8'), thread, String(execFileSync('cat', ['/proc/self/stat']))];
console.log(JSON.stringify({ problem, policies: stats.map((stat) => Number(stat.split(' ')[40])) }));
`;

describe.runIf(spawnSync('chrt', ['--rr', '1', 'true']).status === 0)('real-time scheduling', () => {
  const run = (...prefix: string[]): unknown => {
    const node = [process.execPath, '--no-warnings', '--input-type=module', '--eval', REAL_TIME_SCRIPT];
    return JSON.parse(execFileSync('env', [...prefix, ...node], { encoding: 'utf8' }));
  };

  test('is inherited by neither a later thread nor a child process', () => {
    expect(run()).toEqual({ policies: [2, 0, 0] });
  });

  test('reports the reason if the system refuses it', () => {
    const unprivileged = [
      'prlimit',
      '--rtprio=0',
      'setpriv',
      '--bounding-set=-sys_nice',
      '--inh-caps=-sys_nice',
    ];
    expect(run(...unprivileged)).toEqual({ problem: 'operation not permitted', policies: [0, 0, 0] });
  });
});
