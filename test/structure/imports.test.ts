import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LAYERS, PACKAGES } from '../../scripts/packages.mjs';
import { importsOf, ROOT, sourceFiles } from './source-files.ts';

/** Imports that the folders would allow. The compiler refuses a cycle between packages. */
const FORBIDDEN: Readonly<Record<string, readonly string[]>> = {
  // The command line starts quickly, and reaches a daemon only through its API.
  cli: ['daemon', 'node'],
  dashboard: ['daemon', 'node'],
};

function importsIn(directory: string): { path: string; target: string }[] {
  return sourceFiles(directory).flatMap(({ path, text }) =>
    importsOf(text).map((target) => ({ path, target })),
  );
}

function leaving(directory: string, allowed: readonly string[]) {
  return importsIn(directory).filter(
    ({ path, target }) =>
      target.startsWith('.') && !allowed.some((each) => join(path, '..', target).startsWith(`${each}/`)),
  );
}

describe.each(PACKAGES)('$layer/$name', ({ name, layer, path }) => {
  const imports = importsIn(`${path}/src`);

  it('imports nothing from a higher layer', () => {
    const allowed = PACKAGES.filter(
      (other) =>
        LAYERS.indexOf(other.layer) <= LAYERS.indexOf(layer) && !FORBIDDEN[name]?.includes(other.name),
    );
    const wrong = imports.filter(
      ({ target }) =>
        target.startsWith('@holdfast/') && !allowed.some((other) => other.name === target.split('/')[1]),
    );
    expect(wrong).toEqual([]);
  });

  it('has no relative import that leaves its own directory', () => {
    expect(leaving(`${path}/src`, [`${path}/src`])).toEqual([]);
  });

  it('declares every dependency that it imports', () => {
    const manifest = JSON.parse(readFileSync(join(ROOT, path, 'package.json'), 'utf8'));
    const declared = new Set(Object.keys({ ...manifest.dependencies, ...manifest.devDependencies }));
    const missing = imports
      .map(({ target }) => target)
      .filter((target) => !target.startsWith('.') && !target.startsWith('node:'))
      .map((target) => target.split('/', target.startsWith('@') ? 2 : 1).join('/'))
      .filter((target) => !declared.has(target));
    expect([...new Set(missing)]).toEqual([]);
  });
});

it('an agent imports only its own files and the shared ones', () => {
  const shared = 'resource-agents/shared';
  const files = sourceFiles('resource-agents/ocf', 'resource-agents/fence');
  const agents = new Set(files.map(({ path }) => path.split('/', 3).join('/')));
  expect(agents.size).toBeGreaterThan(10);
  expect([...agents, shared].flatMap((directory) => leaving(directory, [directory, shared]))).toEqual([]);
});

/** Files that may import each other's types. Each entry is one cycle. */
const ALLOWED_CYCLES: readonly (readonly string[])[] = [
  // The policy engine's working state is a graph of resources, nodes, actions and constraints that refer to each other.
  [
    'action',
    'bundle-state',
    'child-cache',
    'clone-state',
    'constraints',
    'member-tally',
    'node-instance',
    'resource-instance',
  ].map((name) => `packages/core/policy-engine/src/state/${name}.ts`),
];

/** Returns the strongly connected components with more than one file, each sorted (Tarjan's algorithm). */
function cyclesOf(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const cycles: string[][] = [];
  const stack: string[] = [];
  /** A file's position on the stack, or Infinity once its component is complete. */
  const positions = new Map<string, number>();
  const visit = (file: string): number => {
    const known = positions.get(file);
    if (known !== undefined) return known;
    const position = stack.push(file) - 1;
    positions.set(file, position);
    const lowest = Math.min(position, ...(imports.get(file) ?? []).map(visit));
    if (lowest < position) return lowest;
    const component = stack.splice(position);
    for (const each of component) positions.set(each, Number.POSITIVE_INFINITY);
    if (component.length > 1) cycles.push(component.sort());
    return Number.POSITIVE_INFINITY;
  };
  for (const file of imports.keys()) visit(file);
  return cycles;
}

it('only the replicated state imports the frozen rules of earlier formats', () => {
  const importers = sourceFiles(...PACKAGES.map(({ path }) => `${path}/src`))
    .filter(({ text }) => importsOf(text).some((target) => target.includes('/earlier/')))
    .map(({ path }) => path);
  expect(importers).toEqual(['packages/core/cluster-state/src/replicated/replicated-state.ts']);
});

it('no source files import each other in a cycle, not even for types', () => {
  const files = sourceFiles(...PACKAGES.map(({ path }) => `${path}/src`), 'resource-agents');
  const imports = new Map(
    files.map(({ path, text }) => [
      path,
      importsOf(text).flatMap((target) => (target.startsWith('.') ? join(path, '..', target) : [])),
    ]),
  );
  expect(cyclesOf(imports)).toEqual(ALLOWED_CYCLES);
});
