import { LEVEL_HELP } from '../../packages/programs/cli/src/help/level-help.ts';
import { STATEMENT_HELP } from '../../packages/programs/cli/src/help/statement-help.ts';

/** Returns the shell's page with its statements and levels generated again. */
export function withShellHelp(page: string): string {
  const block = (kind: string, text: string) => `\`\`\`${kind}\n${text}\n\`\`\``;
  const statements = Object.entries(STATEMENT_HELP).flatMap(([name, { summary, syntax, example }]) => [
    `### ${name}`,
    summary,
    block('text', syntax),
    block('crm', example),
  ]);
  const levels = Object.entries(LEVEL_HELP).flatMap(([name, level]) => {
    const rows = Object.values(level.commands).map(
      ({ syntax, summary }) => `| \`${syntax.replaceAll('|', '\\|')}\` | ${summary} |`,
    );
    const table = ['| Command | Purpose |', '|---|---|', ...rows].join('\n');
    return [`### The ${name} level`, level.summary, ...(rows.length > 0 ? [table] : [])];
  });
  const omitted =
    'The tables omit the commands that have the syntax of a [`holdfast` command](cli.md), such as `resource start`.';
  const text = [...statements, '## Levels', omitted, ...levels].join('\n\n');
  return page.replace(/(?<=<!-- Generated from [^\n]*\n).*(?=<!-- End -->)/s, () => `\n${text}\n\n`);
}
