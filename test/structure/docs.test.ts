import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { STATEMENT_HELP } from '../../packages/programs/cli/src/help/statement-help.ts';
import { withAttributes } from './attribute-reference.ts';
import { commandRuns } from './command-output.ts';
import { withFindings } from './finding-reference.ts';
import { cliPages, errorsText, exampleText, loadCommands, synopsis } from './generated-docs.ts';
import { openApiText } from './openapi-document.ts';
import { withShellHelp } from './shell-reference.ts';
import { manualPages, ROOT } from './source-files.ts';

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

  it('the command reference lists every command with its arguments and flags', async () => {
    const commands = await loadCommands();
    expect(commands.size).toBeGreaterThan(20);
    const pages = cliPages(commands, await commandRuns());
    for (const [path, text] of pages) compare(path, text);
    const existing = manualPages().filter((page) => page.startsWith('reference/cli/'));
    expect(existing.filter((page) => !pages.has(`docs/${page}`))).toEqual([]);
  });

  it.each(['meta-attributes', 'operation-attributes', 'constraints'])(
    'docs/reference/%s.md matches the descriptions of the attributes',
    (name) => {
      const path = `docs/reference/${name}.md`;
      compare(path, withAttributes(readFileSync(join(ROOT, path), 'utf8')));
    },
  );

  it.each(['metrics-and-alerts', 'incidents'])(
    'docs/reference/%s.md matches the catalogue of findings',
    (name) => {
      const path = `docs/reference/${name}.md`;
      compare(path, withFindings(readFileSync(join(ROOT, path), 'utf8')));
    },
  );

  it("docs/reference/shell.md matches the shell's help", () => {
    const path = 'docs/reference/shell.md';
    compare(path, withShellHelp(readFileSync(join(ROOT, path), 'utf8')));
  });

  it.each([
    ['resources', ['primitive', 'group', 'clone', 'rsc_template', 'tag', 'rsc_defaults', 'op_defaults']],
    ['constraints', ['location', 'colocation', 'order', 'rsc_ticket']],
  ])("docs/reference/%s.md has the synopses of the shell's help", (name, keywords) => {
    const page = readFileSync(join(ROOT, `docs/reference/${name}.md`), 'utf8');
    for (const keyword of keywords) expect(page).toContain(`\n${STATEMENT_HELP[keyword]?.syntax}\n`);
  });

  it('docs/openapi.json matches the routes and their types', () => {
    compare('docs/openapi.json', openApiText());
  });
});

describe('every command', async () => {
  const commands = [...(await loadCommands())];

  it('has a summary and an example', () => {
    const lacking = commands.filter(([, { summary, examples }]) => !summary || !examples?.length);
    expect(lacking.map(([name]) => name)).toEqual([]);
  });

  it('names the type of each value that a flag takes', () => {
    const untyped = commands.flatMap(([name, { baseFlags, flags }]) =>
      Object.entries({ ...baseFlags, ...flags })
        .filter(([, each]) => each.type === 'option' && each.helpGroup !== 'GLOBAL')
        .filter(([, { helpValue, options }]) => !helpValue && !options)
        .map(([flag]) => `${name} --${flag}`),
    );
    expect(untyped).toEqual([]);
  });

  it('shows its required flags in its synopsis and examples, and no flag that it lacks', () => {
    // These commands parse their arguments themselves.
    const OWN_SYNTAX = ['crm', 'pcs', 'dev', 'tool'];
    const wrong = commands.flatMap(([name, command]) => {
      if (OWN_SYNTAX.includes(name)) return [];
      const flags = { json: {}, ...command.baseFlags, ...command.flags };
      const required = Object.entries(command.flags ?? {}).flatMap(([flag, each]) =>
        each.required ? flag : [],
      );
      const lines = [`holdfast ${synopsis(name, command)}`, ...(command.examples ?? []).map(exampleText)];
      return lines.filter((line) => {
        const [, words] = line.split(`holdfast ${name}`);
        if (words === undefined) return false;
        const used = [...words.replace(/ -- .*/, '').matchAll(/--([\w-]+)/g)].map(([, flag = '']) => flag);
        return used.some((flag) => !(flag in flags)) || required.some((flag) => !used.includes(flag));
      });
    });
    expect(wrong).toEqual([]);
  });
});
