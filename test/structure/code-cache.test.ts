import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { V8_FLAGS } from '../../packages/programs/daemon/src/lifecycle/v8-flags.ts';

const BUNDLE = join(import.meta.dirname, '../../packages/daemon/dist/bundle');

/** Sets flags as the daemon does, and prints whether V8 rejects the cache. It would do so silently in the daemon. */
const LOAD = `
const [source, cache, ...flags] = process.argv.slice(1);
const { readFileSync } = require('node:fs');
for (const flag of flags) require('node:v8').setFlagsFromString(flag);
const script = new (require('node:vm').Script)(readFileSync(source, 'latin1'), { cachedData: readFileSync(cache) });
console.log(String(script.cachedDataRejected));`;

test.each([
  ['holdfastd.js', []],
  ['policy-worker.js', V8_FLAGS],
])('V8 accepts the code cache of %s', (name, flags) => {
  const source = join(BUNDLE, name);
  const digest = readFileSync(source, 'latin1').slice(-16);
  const caches = globSync(`${source}.*.cache`);
  expect(caches).toEqual([`${source}.${digest}.${process.arch}.cache`]);
  const rejected = execFileSync(process.execPath, ['--eval', LOAD, '--', source, ...caches, ...flags]);
  expect(String(rejected)).toBe('false\n');
});
