import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { brokenLinks } from '../../scripts/site/broken-links.mjs';
import { collectPages } from '../../scripts/site/pages.mjs';
import { type SidebarItem, sidebarOf } from '../../scripts/site/sidebar.mjs';
import { isTranscript, renderTranscript, splitByHost } from '../../scripts/site/transcripts.mjs';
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
  expect(manualPages().filter((page) => !links.includes(page))).toEqual(['index.md']);
});

it('the site includes the files that its pages link to, and reports those that are missing', () => {
  const { files, broken } = collectPages(
    directoryWith({
      'docs/index.md': '[`a`](../examples/a#top) ![b](images/b.svg) [c](gone.txt) `[d](code.txt)`',
      'README.md': '# Name\n\nPitch.\n\n',
      'docs/images/b.svg': '<svg/>',
      'examples/a/README.md': '[file](cluster.crm)',
      'examples/a/cluster.crm': 'node n1',
    }),
  );
  expect(files.get('manual.md')).toContain('[`a`](/repository/examples/a/README.md#top) ![b](/images/b.svg)');
  expect(files.has('public/images/b.svg')).toBe(true);
  expect(files.get('repository/examples/a/cluster-crm.md')).toContain('node n1');
  expect(broken).toEqual(['docs/index.md: gone.txt']);
});

it('the home page is the part of the README before its first section', () => {
  const readme =
    '# Name\n\nA **short**\n[pitch](docs/index.md).\n\nSee the [limits](#limits).\n\n## Limits\n\nMore.';
  const { files } = collectPages(directoryWith({ 'README.md': readme, 'docs/index.md': '# Manual' }));
  const [, settings = '', text = ''] = String(files.get('index.md')).split('---\n');
  expect(JSON.parse(settings).hero).toMatchObject({ name: 'Name', tagline: 'A short pitch.' });
  expect(text.trim()).toBe('See the [limits](/repository/README.md#limits).');
  expect(files.get('repository/README.md')).toContain('More.');
  expect(files.get('manual.md')).toBe('# Manual');
});

it('the sidebar leads to the changelog', () => {
  expect(JSON.stringify(sidebarOf(read('docs/index.md')))).toContain('"/repository/CHANGELOG.md"');
});

/** Returns what the copy button of a transcript copies, still escaped as HTML. */
function copied(transcript: string): string {
  return renderTranscript(transcript).replace(/<span class="[^"]*vp-copy-ignore">[^<]*|<[^>]*>/g, '');
}

it.each([
  ['prompts and output', 'm1# one\n# comment\n    > hint\n\nm1# two\ndone\n', 'one\ntwo'],
  ['the prompt of a user', '$ one\ndone\n', 'one'],
  ['a continued command', 'n1# one \\\n  --flag |\n  two\ndone\n', 'one \\\n  --flag |\n  two'],
  ['continued output', 'n1# show\nprimitive a \\\n  params b\n', 'show'],
  ['a here-document', "n1# cat <<'END'\nn2# text\nEND\ndone\n", "cat &lt;&lt;'END'\nn2# text\nEND"],
  ['a here-string', 'n1# cat <<<word\nword\n', 'cat &lt;&lt;&lt;word'],
])('only the commands of a transcript are copied: %s', (_, transcript, commands) => {
  expect(copied(transcript)).toBe(commands);
});

it('the commands of different hosts are not copied together', () => {
  expect(splitByHost('m1# a\ndone\nm1# b\nm2# c\nm1# d\n')).toEqual([
    'm1# a\ndone\nm1# b\n',
    'm2# c\n',
    'm1# d\n',
  ]);
});

it('every console block of the manual begins with a prompt that the site knows', () => {
  const unknown = manualPages().flatMap((page) =>
    [...read(`docs/${page}`).matchAll(/^ *```console\n *(.*)/gm)]
      .filter(([, line = '']) => !isTranscript('console', line))
      .map(([, line]) => `${page}: ${line}`),
  );
  expect(unknown).toEqual([]);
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
