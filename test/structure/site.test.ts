import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { brokenLinks } from '../../scripts/site/broken-links.mjs';
import { collectPages } from '../../scripts/site/pages.mjs';
import { type SidebarItem, sidebarOf } from '../../scripts/site/sidebar.mjs';
import { manualPages, ROOT } from './source-files.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

function directoryWith(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-site-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  return directory;
}

it('the sidebar leads to every page of the manual, and only to pages of the site', () => {
  const linksOf = ({ link, items = [] }: SidebarItem): string[] =>
    [link?.slice(1).split('#')[0] ?? [], ...items.map(linksOf)].flat();
  const links = sidebarOf(read('docs/index.md')).flatMap(linksOf);
  const { files, broken } = collectPages(ROOT);
  expect(broken).toEqual([]);
  expect(links.filter((link) => !files.has(link))).toEqual([]);
  expect(manualPages().filter((page) => !links.includes(page))).toEqual(['cluster-options.md', 'index.md']);
});

it('the site includes the files that its pages link to, and reports those that are missing', () => {
  const { files, broken } = collectPages(
    directoryWith({
      'docs/index.md': '[`a`](../examples/a#top) ![b](images/b.svg) [c](gone.txt) `[d](code.txt)`',
      'docs/images/b.svg': '<svg/>',
      'examples/a/README.md': '[file](cluster.crm)',
      'examples/a/cluster.crm': 'node n1',
    }),
  );
  expect(files.get('index.md')).toContain('[`a`](/repository/examples/a/README.md#top) ![b](/images/b.svg)');
  expect(files.has('public/images/b.svg')).toBe(true);
  expect(files.get('repository/examples/a/cluster-crm.md')).toContain('node n1');
  expect(broken).toEqual(['docs/index.md: gone.txt']);
});

it('a link to a missing file or heading of the built site is reported', () => {
  const targets = ['/', 'b/c.html#top', 'https://example.org/', 'b/c.html#gone', 'gone.html'];
  const site = directoryWith({
    'index.html': targets.map((target) => `<a href="${target}">`).join(''),
    'b/c.html': '<h1 id="top"><img src="gone.png">',
  });
  expect(brokenLinks(site).sort()).toEqual([
    '/b/c.html: gone.png',
    '/index.html: b/c.html#gone',
    '/index.html: gone.html',
  ]);
});

it('only `npm run docs` installs the generator, from whichever registry is configured', () => {
  expect(read('package-lock.json')).not.toContain('vitepress');
  expect(read('scripts/site/package-lock.json')).not.toMatch(
    /"resolved": "(?!https:\/\/registry\.npmjs\.org\/)/,
  );
});
