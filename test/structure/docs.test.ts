import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { cliText, errorsText, loadCommands } from './generated-docs.ts';
import { openApiText } from './openapi-document.ts';
import { ROOT } from './source-files.ts';

/** Compares a document with its expected content. With HOLDFAST_REWRITE=1, writes it first. */
function compare(path: string, wanted: string): void {
  const file = join(ROOT, path);
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(file, wanted);
  const hint = `${path} is not what the code says; write it anew with HOLDFAST_REWRITE=1`;
  expect(existsSync(file) ? readFileSync(file, 'utf8') : '', hint).toBe(wanted);
}

describe('generated documents', () => {
  it('docs/reference/errors.md matches the error catalogue', () => {
    compare('docs/reference/errors.md', errorsText());
  });

  it('docs/reference/cli.md lists every command with its arguments and flags', async () => {
    const commands = await loadCommands();
    expect(commands.size).toBeGreaterThan(20);
    compare('docs/reference/cli.md', cliText(commands));
  });

  it('docs/openapi.json matches the routes and their types', () => {
    compare('docs/openapi.json', openApiText());
  }, 60_000);

  it('every command has a summary', async () => {
    const silent = [...(await loadCommands())].filter(([, { summary }]) => !summary);
    expect(silent.map(([name]) => name)).toEqual([]);
  });
});
