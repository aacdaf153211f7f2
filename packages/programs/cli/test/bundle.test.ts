// @module-tag system

import { execFile } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { FakeControlServer } from './fake-control-server.ts';

const ROOT = join(import.meta.dirname, '..');
const BUNDLE = join(ROOT, '../../cli/dist/bundle/holdfast.mjs');
const isBuilt = existsSync(BUNDLE) && statSync(BUNDLE).mtimeMs >= statSync(join(ROOT, 'src/main.ts')).mtimeMs;
if (!isBuilt)
  console.log(
    'the bundled command is not tested: it is not built, or older than its sources (npm run build)',
  );

interface ProcessResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs a program until it exits. */
function run(program: string, args: readonly string[], socket = '/nonexistent'): Promise<ProcessResult> {
  const env = { ...process.env, HOLDFAST_SOCKET: socket, NO_COLOR: '1' };
  return new Promise((resolve) => {
    execFile(program, args, { env, timeout: 20_000 }, (error, out, err) => {
      resolve({ code: Number(error?.code ?? 0), out, err });
    });
  });
}

/** Returns the CPU time of a shell's child processes, from the second line of the output of `times`. */
function childrenMs(text: string): number {
  const [, children = ''] = text.trim().split('\n');
  return [...children.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, m, s]) => sum + Number(m) * 60_000 + Number(s) * 1000,
    0,
  );
}

const program = (name: string): string => join(ROOT, 'bin', name);

describe.skipIf(!isBuilt)('the bundled command', () => {
  const server = new FakeControlServer();
  beforeAll(() => server.listen());
  afterAll(() => server.close());

  test('starts the most frequent commands without loading oclif', async () => {
    for (const name of ['quick-status.mjs', 'quick-crm-simulate.mjs', 'quick-complete.mjs'])
      expect(readFileSync(join(BUNDLE, '..', name), 'utf8').includes('@oclif/core/lib'), name).toBe(false);
    // This bundle does not include the targets of dynamic imports.
    expect(readFileSync(join(BUNDLE, '../quick-status.mjs'), 'utf8')).not.toContain('import(');
    const version = await run(program('crm_simulate'), ['--version']);
    expect(version).toMatchObject({ code: 0, out: expect.stringMatching(/^Holdfast \d/) });
    expect(await run(program('crm_simulate'), ['-x', '/nonexistent'])).toMatchObject({
      code: 66,
      err: 'crm_simulate: cannot read /nonexistent\n',
    });
  });

  test('configures and shows resources, also with crmsh syntax', async () => {
    expect(
      await run(program('holdfast'), ['configure', 'primitive', 'web', 'Dummy'], server.socket),
    ).toMatchObject({ code: 0 });
    const { out } = await run(program('crm'), ['configure', 'show'], server.socket);
    expect(out).toBe('primitive web Dummy\n');
    expect(
      (await run(program('crm'), ['-F', 'resource', 'stop', 'web', '--wait', '0'], server.socket)).out,
    ).toContain('stop requested');
  });

  test('a script runs line by line and stops at the first error, except under crm, which continues', async () => {
    const lines = [
      'configure',
      'primitive s Dummy op monitor interval=5s',
      'commit',
      'up',
      'node server',
      'configure',
      'primitive',
      'erase',
    ];
    const script = lines.map((each) => `${each}\n`).join('');
    const runScript = (command: string): ReturnType<typeof run> =>
      run('/bin/sh', ['-c', `printf '${script}' | ${command}`], server.socket);
    const { out, err, code } = await runScript(`${program('holdfast')} shell`);
    expect([out, code]).toEqual([expect.stringMatching(/^committed: s\nn1\n/), 65]);
    expect(err).toContain('the id is missing');
    const all = await runScript(program('crm'));
    expect(all.code).toBe(1);
    // The line after the error was executed, but only an explicit commit in the script applies changes.
    expect(all.err).toContain('the uncommitted changes were not applied');
  });

  test('completes the names of cluster objects', async () => {
    const { out } = await run(program('holdfast'), ['complete', 'crm resource stop '], server.socket);
    expect(out.split('\n')).toContain('web');
    const withoutDaemon = await run(program('holdfast'), ['complete', 'crm resource stop ']);
    expect(withoutDaemon).toEqual({ code: 0, out: '', err: '' });
  });

  test('suggests the intended command for a misspelt one', async () => {
    const { err, code } = await run(program('holdfast'), ['resource', 'strat', 'web'], server.socket);
    expect([code, err.split('\n')[0]]).toEqual([
      64,
      'error: unknown command "resource strat"; did you mean "holdfast resource start"?',
    ]);
    const topic = await run(program('holdfast'), ['cluster', 'xyzzy'], server.socket);
    expect(topic.err).toContain(
      'available commands: check, init, join, recover, remove, stop, tiebreaker, timing',
    );
  });

  test('exits with the codes of the error catalogue', async () => {
    const codes = [
      await run(program('holdfast'), ['status']),
      await run(program('holdfast'), ['nonsense']),
      await run(program('holdfast'), ['resource', 'move']),
      await run(program('crm'), ['script', 'list']),
      await run(program('crm_simulate'), ['-x', '/nonexistent.xml']),
    ].map(({ code }) => code);
    // crmsh exits with 1 on any error, and scripts rely on that.
    expect(codes).toEqual([102, 64, 64, 1, 66]);
  });

  test('status needs less than 150 ms more CPU time than an empty Node process', async () => {
    // Measure CPU time, not wall-clock time, so that other load on the host does not affect the result.
    const best = async (command: string): Promise<number> => {
      const times: number[] = [];
      for (let round = 0; round < 6; round++) {
        const { out } = await run('/bin/sh', ['-c', `${command} >/dev/null; times`], server.socket);
        times.push(childrenMs(out));
      }
      return Math.min(...times);
    };
    const bare = await best(`${process.execPath} -e 0`);
    const status = await best(`${program('holdfast')} status`);
    console.log(`holdfast status: ${status.toFixed(0)} ms; node alone: ${bare.toFixed(0)} ms`);
    expect(status - bare).toBeLessThan(150);
  });
});
