import { execFileSync, spawn } from 'node:child_process';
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
