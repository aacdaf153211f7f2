import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as sdk from '@holdfast/agent-sdk';
import { expect, it } from 'vitest';
import { ROOT, sourceFiles } from './source-files.ts';

const SDK = 'packages/libraries/agent-sdk';
const read = (path: string) => readFileSync(join(ROOT, SDK, path), 'utf8');

/** The words that the README has in code font, outside its examples. */
const described = new Set(
  read('README.md')
    .replace(/^```.*?^```/gms, '')
    .match(/`[^`]+`/g)
    ?.flatMap((span) => span.match(/\w+/g) ?? []),
);
const undescribed = (names: readonly string[]) => names.filter((name) => !described.has(name));

/** Returns the names in the export lists of a module, including those of types. */
function listedExports(path: string): string[] {
  return [...read(path).matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(
    ([, list = '']) => list.match(/\b(?!type\b)\w+/g) ?? [],
  );
}

it('the README of the SDK describes every export', () => {
  const values = [sdk, sdk.parameter, sdk.replication, sdk.EXIT_CODE].flatMap(Object.keys);
  const listed = ['src/index.ts', 'src/replication/rules.ts'].flatMap(listedExports);
  expect(listed).toContain('CopyChoice');
  expect(undescribed([...values, ...listed])).toEqual([]);
});

it('the README of the SDK describes every method of its classes', () => {
  const classes = [sdk.AgentContext, sdk.Claim, sdk.ReplicationBoard, sdk.SupervisedProcess];
  const methods = classes.flatMap(({ prototype }) => Object.getOwnPropertyNames(prototype));
  expect(undescribed(methods.filter((name) => name !== 'constructor'))).toEqual([]);
});

it('the README of the SDK describes every property of the interfaces that it defines and exports', () => {
  // Only the SDK itself reads the properties of a `Parameter`.
  const exported = listedExports('src/index.ts').filter((name) => name !== 'Parameter');
  const properties = sourceFiles(`${SDK}/src`)
    .flatMap(({ text }) => [...text.matchAll(/^export interface (\w+).*?^\}/gms)])
    .filter(([, name = '']) => exported.includes(name))
    .flatMap(([body]) => [...body.matchAll(/^ {2}readonly (\w+)/gm)].map(([, name = '']) => name));
  expect(properties).toContain('logFile');
  expect(undescribed(properties)).toEqual([]);
});
