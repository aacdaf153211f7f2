import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from './source-files.ts';

const { writeDocuments } = (await import(join(ROOT, 'scripts/documents.mjs'))) as {
  writeDocuments: (directory: string) => void;
};

it('every relative link in the installed documents resolves', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-documents-'));
  try {
    writeDocuments(directory);
    const pages = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.md'),
    );
    expect(pages).toEqual(
      expect.arrayContaining(['operations.md', 'SECURITY.md', 'resource-agents/ocf/pool/README.md']),
    );
    expect(readFileSync(join(directory, 'api.md'), 'utf8')).toContain('](openapi.json)');
    const links = pages.flatMap((page) =>
      [...readFileSync(join(directory, page), 'utf8').matchAll(/\]\((?!\w+:|#)([^)\s#]+)/g)].map(
        ([, target = '']) => ({
          page,
          target,
        }),
      ),
    );
    expect(links.length).toBeGreaterThan(50);
    expect(links.filter(({ page, target }) => !existsSync(join(directory, dirname(page), target)))).toEqual(
      [],
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
});
