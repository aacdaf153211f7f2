/**
 * Compares versions of the policy engine on one CIB, on a host that may be busy:
 *   node --conditions=source test/bench/scheduler/compare.ts CIB BLOCKS FOLDER FOLDER ...
 * Each directory is a checkout with its `node_modules`. One process per checkout parses and computes for a second of
 * CPU time in turn, so that other load affects all alike. The first third of the blocks is JIT warm-up.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';

/** The mean CPU times of the rounds in one block. Milliseconds. */
interface Block {
  readonly reading: number;
  readonly all: number;
}

const BLOCK_MS = 1000;
const [, script = '', file = '', blocks = '12', ...directories] = process.argv;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function runWorker(directory: string): Promise<void> {
  const { parseCib } = await import(`${directory}/packages/shared/formats/src/index.ts`);
  const { computeTransition } = await import(`${directory}/packages/core/policy-engine/src/index.ts`);
  process.on('message', () => {
    const start = cpuMs();
    let rounds = 0;
    let reading = 0;
    while (cpuMs() - start < BLOCK_MS) {
      const before = cpuMs();
      const input = parseCib(readFileSync(file));
      reading += cpuMs() - before;
      computeTransition(input, { scores: false, pacemakerCompatible: true });
      rounds++;
    }
    process.send?.({ reading: reading / rounds, all: (cpuMs() - start) / rounds } satisfies Block);
  });
  process.send?.('ready');
}

async function start(directory: string): Promise<ChildProcess> {
  const execArgv = ['--max-old-space-size=512', '--no-warnings', '--conditions=source'];
  const child = fork(script, [file, blocks, directory], {
    execArgv,
    env: { ...process.env, TURNS: 'taken' },
  });
  child.once('exit', (code) => {
    if (code !== 0) throw new Error(`the process of ${directory} ended`);
  });
  await once(child, 'message');
  return child;
}

async function runBlock(child: ChildProcess): Promise<Block> {
  child.send('go');
  const [block] = await once(child, 'message');
  return block;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

async function compare(): Promise<void> {
  const children = await Promise.all(directories.map(start));
  const taken: Block[][] = directories.map(() => []);
  for (let block = 0; block < Number(blocks); block++)
    for (const [index, child] of children.entries()) taken[index]?.push(await runBlock(child));
  for (const child of children) child.disconnect();
  const warm = taken.map((list) => list.slice(Math.floor(list.length / 3)));
  for (const [index, directory] of directories.entries()) {
    const list = warm[index] ?? [];
    const ratios = list.map(({ all }, turn) => all / (warm[0]?.[turn]?.all ?? Number.NaN));
    const all = list.map((block) => block.all);
    const reading = median(list.map((block) => block.reading));
    const times = `best ${Math.min(...all).toFixed(0)} ms, median ${median(all).toFixed(0)} ms`;
    console.log(
      `${directory}: ${times}, reading ${reading.toFixed(0)} ms, ${median(ratios).toFixed(2)} of the first`,
    );
  }
}

if (process.env['TURNS'] === 'taken') await runWorker(directories[0] ?? '');
else await compare();
