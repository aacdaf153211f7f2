import { describe, expect, it } from 'vitest';
import { sourceFiles } from './source-files.ts';

const files = sourceFiles('packages/node/src');
const status = files.filter(({ path }) => path.includes('/src/status/'));

/** Returns the lines of the status code that match, without imports and comments. */
function linesMatching(pattern: RegExp): string[] {
  return status.flatMap(({ path, text }) =>
    text
      .replace(/^import [^;]*;|\/\*.*?\*\/|\/\/ [^\n]*/gms, '')
      .split('\n')
      .filter((line) => pattern.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  );
}

describe('the status code of a node', () => {
  it('gets the context of the node only through StatusView', () => {
    const importers = status.filter(({ text }) => text.includes('/node-context.ts'));
    expect(importers.map(({ path }) => path)).toEqual(['packages/node/src/status/status-view.ts']);
  });

  it('names no method that proposes or sends', () => {
    expect(linesMatching(/['.](propose|send|emit|order)\b/)).toEqual([]);
  });

  it('takes only named members of the classes that can propose or send', () => {
    const classes = files
      .filter((file) => !status.includes(file) && /\b(NodeContext|Outbox)\b/.test(file.text))
      .flatMap(({ text }) => [...text.matchAll(/^export class (\w+)/gm)].map(([, name]) => name));
    expect(classes).toEqual(expect.arrayContaining(['Leadership', 'Replica', 'Outbox', 'FenceCoordinator']));
    expect(linesMatching(new RegExp(`(?<!Pick<)\\b(${classes.join('|')})\\b(?!\\.)`))).toEqual([]);
  });
});
