// @module-tag soak

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseCib } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { formatSimulation, simulate } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import { listCases, readInput } from './case-files.ts';
import { generateCluster } from './fuzz/generate-cluster.ts';

const SEEDS = 60;
const cases = listCases('scheduler-cases') ?? [];

const ENVIRONMENTS = [
  { LC_ALL: 'C', TZ: 'UTC' },
  { LC_ALL: 'tr_TR.UTF-8', LANG: 'tr_TR.UTF-8', TZ: 'Pacific/Chatham' },
  { LC_ALL: 'de_DE.UTF-8', TZ: 'America/St_Johns' },
] as const;

/** Returns a deep copy in which every object has its keys in reverse order. */
function reversed<T>(value: T): T {
  if (Array.isArray(value)) return value.map(reversed) as T;
  if (value === null || typeof value !== 'object') return value;
  const entries = Object.entries(value).reverse();
  return Object.fromEntries(entries.map(([key, inner]) => [key, reversed(inner)])) as T;
}

function texts(information: ClusterInformation): string {
  return JSON.stringify(
    [false, true].map((pacemakerCompatible) =>
      formatSimulation(simulate(information, { pacemakerCompatible })),
    ),
  );
}

/** Returns the digests of all outputs, computed in a child process with the given environment. */
function digestsInChild(env: Record<string, string>, ...flags: string[]): string {
  const script = join(import.meta.dirname, 'print-digests.ts');
  const args = ['--no-warnings', '--conditions=source', ...flags, script, String(SEEDS)];
  return execFileSync(process.execPath, args, { env: { ...process.env, ...env }, encoding: 'utf8' });
}

describe('determinism', () => {
  it('the output does not depend on the key order of the input objects', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const cluster = generateCluster(seed);
      expect(texts(reversed(cluster)), `seed ${seed}`).toBe(texts(cluster));
    }
    for (const test of cases.filter((_unused, index) => index % 8 === 0)) {
      const information = parseCib(readInput(test));
      expect(texts(reversed(information)), test.name).toBe(texts(information));
    }
  });

  it('the input is not modified', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const cluster = generateCluster(seed);
      texts(cluster);
      expect(cluster).toEqual(generateCluster(seed));
    }
  });

  it('the test environments really differ in locale and time zone', () => {
    const script = 'JSON.stringify([Intl.DateTimeFormat().resolvedOptions(), String(new Date(0))])';
    const seen = ENVIRONMENTS.map((env) =>
      execFileSync(process.execPath, ['-p', script], { env: { ...process.env, ...env }, encoding: 'utf8' }),
    );
    expect(new Set(seen).size).toBe(ENVIRONMENTS.length);
    expect(seen[1]).toMatch(/"tr(-TR)?".*Pacific\/Chatham/);
  });

  it('the output is the same in every locale, time zone and process', () => {
    const [usual, far, other] = ENVIRONMENTS;
    const here = digestsInChild(usual);
    expect(here.split('\n').length).toBeGreaterThan(SEEDS);
    expect(digestsInChild(far)).toBe(here);
    expect(digestsInChild(other, '--random-seed=7', '--hash-seed=99')).toBe(here);
  });
});
