import { expect, it } from 'vitest';
import { sourceFiles } from './source-files.ts';

it('only the node core emits events with typed fields, so that the compiler checks them', () => {
  const files = sourceFiles('packages').filter(({ path }) => path.includes('/src/'));
  const list = files.find(({ path }) => path === 'packages/protocol/src/cluster-event.ts')?.text ?? '';
  const names = [...list.matchAll(/^ {2}'?([a-z-]+)'?: true,$/gm)].map((match) => match[1]);
  expect(names.length).toBeGreaterThan(10);
  // Drills are outside the node core, and their one event is emitted where its fields are computed.
  const own = /^packages\/((node|protocol|client)\/|observe\/src\/drills\/)/;
  const others = files.filter(({ path }) => !own.test(path));
  const found = others.flatMap(({ path, text }) =>
    [...text.matchAll(/^\s+event: '([a-z-]+)',$/gm)]
      .filter((match) => names.includes(match[1]))
      .map((match) => `${path} ${match[1]}`),
  );
  expect(found, 'another name, or the same event told twice').toEqual([]);
});
