import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { RUNBOOKS } from './finding-reference.ts';
import { manualPages, markdownFiles, ROOT, sourceFiles } from './source-files.ts';

const LINK = /\]\((?!\w+:)([^)\s#]*)(?:#([^)\s]*))?\)/g;

function prose(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8').replace(/^ *```[\s\S]*?^ *```/gm, '');
}

/** Returns the anchors that GitHub derives from the headings of a page. */
function anchorsOf(path: string): string[] {
  return [...prose(path).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\d _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

test('every relative link in the documentation leads to a file and a heading that exist', () => {
  const pages = markdownFiles();
  expect(pages.length).toBeGreaterThan(50);
  const broken = pages.flatMap((page) =>
    [...prose(page).matchAll(LINK)].flatMap(([link, file = '', anchor]) => {
      const target = file === '' ? page : join(dirname(page), file);
      const exists = existsSync(join(ROOT, target)) && (!anchor || anchorsOf(target).includes(anchor));
      return exists ? [] : [`${page}: ${link}`];
    }),
  );
  expect(broken).toEqual([]);
});

test('docs/index.md links to every page of the manual', () => {
  const linked = [...prose('docs/index.md').matchAll(LINK)].map(([, file]) => file);
  expect(manualPages().filter((name) => !linked.includes(name))).toEqual(['index.md']);
});

test.each(RUNBOOKS)(
  'the runbook of $code exists, and the overview links to that of an incident',
  ({ code, source, target }) => {
    const [page = '', anchor] = target.split('#');
    expect(manualPages()).toContain(page);
    if (anchor) expect(anchorsOf(`docs/${page}`)).toContain(anchor);
    if (source !== 'status')
      expect(prose('docs/operations.md')).toMatch(new RegExp(`\`${code}\`.*\\]\\(${target}\\)`));
  },
);

test('every page of the manual that the source names exists', () => {
  const missing = sourceFiles('packages', 'resource-agents', 'scripts', 'test').flatMap(({ path, text }) =>
    [...text.matchAll(/\b(?:docs|doc\/holdfast)\/([\w/-]+\.md)/g)]
      .filter(([, page = '']) => !existsSync(join(ROOT, 'docs', page)))
      .map(([cited]) => `${path}: ${cited}`),
  );
  expect(missing).toEqual([]);
});
