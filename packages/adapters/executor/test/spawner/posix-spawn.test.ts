import { spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { posixSpawn } from '../../src/spawner/posix-spawn.ts';

const LONG = Object.fromEntries(Array.from({ length: 12 }, (_, at) => [`LONG_${at}`, 'x'.repeat(100_000)]));
const OPTIONS = { env: { PATH: '/usr/bin:/bin', TEXT: 'grün = "a"\nb', EMPTY: '', ...LONG }, cwd: '/usr' };

function outcomeOf(child: ReturnType<typeof posixSpawn>): Promise<unknown[]> {
  const exit = new Promise((resolve) => child!.on('exit', (...status) => resolve(status)));
  return Promise.all([exit, text(child!.stdout!), text(child!.stderr!)]);
}

test.each([
  ['exit code and output', 'echo out; echo error >&2; exit 190'],
  ['fatal signal', 'kill -KILL $$'],
  ['environment, directory and input', 'env | sort; pwd; cat'],
  ['descriptors', 'ls /proc/self/fd'],
  ['signal handling', "exec grep -E '^Sig(Blk|Ign)' /proc/self/status"],
  ['session', 'test "$(cut -d " " -f 5,6 /proc/$$/stat)" = "$$ $$"'],
])('a program has the same %s as one that Node.js starts', async (_, script) => {
  const args = ['-c', script];
  const own = posixSpawn('/bin/sh', args, OPTIONS);
  const usual = spawn('/bin/sh', args, { ...OPTIONS, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const [actual, expected] = await Promise.all([own, usual].map(outcomeOf));
  expect(actual).toEqual(expected);
});

test('reports each of many exits that happen together', async () => {
  const codes = Array.from({ length: 50 }, (_, code) => code);
  const children = codes.map((code) => posixSpawn('/bin/sh', ['-c', `exit ${code}`], OPTIONS));
  expect(await Promise.all(children.map(outcomeOf))).toEqual(codes.map((code) => [[code, null], '', '']));
});

test('leaves no descriptor open for a program that it does not start', () => {
  const before = readdirSync('/proc/self/fd');
  for (const file of ['/nonexistent', '/etc/passwd', 'bin/true', '/bin/true\0'])
    expect(posixSpawn(file, [], OPTIONS)).toBeUndefined();
  expect(readdirSync('/proc/self/fd')).toEqual(before);
});
