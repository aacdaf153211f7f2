import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderManualPage } from '../../scripts/manual-page.mjs';
import { RUNBOOKS } from './finding-reference.ts';

const DOCS = new URL('../../docs/', import.meta.url);

it.each([...new Set(RUNBOOKS.map(({ target }) => target))])(
  'renders %s, and leaves no Markdown',
  (target) => {
    // The build renders only these.
    expect(target).toMatch(/^(runbooks\/|troubleshooting\.md)/);
    const [page = '', anchor] = target.split('#');
    const html = renderManualPage(readFileSync(new URL(page, DOCS), 'utf8'), page, [page]);
    expect(html).toContain(anchor ? `id="${anchor}"` : '<h1');
    expect(html.replace(/<(pre|code)>.*?<\/\1>/gs, '')).not.toMatch(/`|\]\(|\*\*|\|-|^#|^- /m);
  },
);

it('escapes text, and links only to pages that it serves', () => {
  const html = renderManualPage('<i> `<u>` [a](b.md#c) [d](../e.md)', 'runbooks/a.md', ['runbooks/b.md']);
  expect(html).toContain(
    '<p>&#60;i&#62; <code>&lt;u&gt;</code> <a href="b.md#c">a</a> d <span class="quiet">(e.md)</span></p>',
  );
});
