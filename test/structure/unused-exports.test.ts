import { expect, it } from 'vitest';
import { sourceFiles } from './source-files.ts';

const EXPORTED = /^export (?:abstract )?(?:async )?(?:function\*?|class|const) (\w+)/;
const COMMENT = /\/\*[\s\S]*?\*\/|\/\/[^\n]*/g;

/** Exempt paths: commands and hooks are loaded by path, and the SDK and client are imported by third parties. */
const LOADED_BY_OTHERS = /^packages\/(?:cli\/src\/(?:commands|hooks)|agent-sdk|client)\//;

it('every exported function, class and constant is used by another file', () => {
  const files = sourceFiles('packages', 'test', 'resource-agents', 'examples', 'scripts');
  const users = new Map<string, number>();
  for (const { path, text } of files) {
    if (path.endsWith('/src/index.ts')) continue;
    for (const word of new Set(text.replace(COMMENT, '').match(/[\w$]+/g)))
      users.set(word, (users.get(word) ?? 0) + 1);
  }
  const unused = files
    .filter(({ path }) => /^packages\/[^/]+\/src\//.test(path) && !LOADED_BY_OTHERS.test(path))
    .flatMap(({ path, lines }) =>
      lines.flatMap((line) => {
        const name = EXPORTED.exec(line)?.[1];
        return name !== undefined && (users.get(name) ?? 0) < 2 ? [`${path} ${name}`] : [];
      }),
    );
  expect(unused, 'nobody else uses these: remove them, or only the word export').toEqual([]);
});
