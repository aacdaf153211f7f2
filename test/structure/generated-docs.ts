import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CATALOGUE, type CatalogueEntry, EXIT, formatDuration } from '@holdfast/model';
import { groupByTask } from '../../packages/programs/cli/src/help/command-tasks.ts';
import type { GuideStep } from '../harness/guide-steps.ts';
import { ROOT } from './source-files.ts';

/** Generates the content of docs/reference/errors.md from the error catalogue. */
export function errorsText(): string {
  const names = new Map<number, string>(Object.entries(EXIT).map(([name, code]) => [code, name]));
  const entries = Object.entries(CATALOGUE) as [string, CatalogueEntry][];
  const blocks = [...entries]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([code, { what, why, action, exitCode }]) => {
      const detail = why === '' ? '' : `- Detail: ${why}\n`;
      const hint = action === '' ? '' : `- Hint: ${action}\n`;
      return `## ${code}\n\n${what}\n\n${detail}${hint}- Exit code: ${exitCode} (${names.get(exitCode) ?? ''})\n`;
    });
  return `# Errors

This page lists every error by its code. Codes are stable, but the wording of messages may change. Words in braces are
placeholders. Some errors add a detail line or a hint line to the message.

With \`--json\`, a command prints
\`{ "error": { "code": ..., "message": ..., "why": ..., "action": ..., "details": ... } }\`, and the control API returns
the same object. \`why\` holds the detail and \`action\` holds the hint; each is an empty string if the error has none.

This page is generated from the catalogue in \`packages/shared/model/src/errors\`.

${blocks.join('\n')}`;
}

/** The static properties of an oclif command class. */
interface CommandClass {
  readonly summary?: string;
  readonly description?: string;
  readonly usage?: string;
  readonly aliases?: readonly string[];
  readonly hidden?: boolean;
  readonly examples?: readonly string[];
  readonly args?: Readonly<Record<string, { readonly description?: string; readonly required?: boolean }>>;
  readonly flags?: Readonly<Record<string, Flag>>;
  readonly baseFlags?: Readonly<Record<string, Flag>>;
  readonly enableJsonFlag?: boolean;
  readonly run?: unknown;
}

interface Flag {
  readonly aliases?: readonly string[];
  readonly hidden?: boolean;
  readonly char?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly type?: string;
  readonly helpGroup?: string;
  readonly helpValue?: string;
  readonly options?: readonly string[];
  readonly required?: boolean;
  readonly allowNo?: boolean;
}

const COMMANDS = 'packages/programs/cli/src/commands';

/** Loads every command class, keyed by its name, which is derived from the path of its file. */
export async function loadCommands(): Promise<Map<string, CommandClass>> {
  const paths = readdirSync(join(ROOT, COMMANDS), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .sort();
  const found = new Map<string, CommandClass>();
  for (const path of paths) {
    const module = (await import(join(ROOT, COMMANDS, path))) as Readonly<Record<string, CommandClass>>;
    const command = Object.values(module).find((each) => typeof each.run === 'function');
    const name = path.replace(/(\/index)?\.ts$/, '').replaceAll('/', ' ');
    if (command) found.set(name, command);
  }
  return found;
}

/** The pages in docs/reference/cli, each with its title and the first words of its commands. */
const GROUPS: Readonly<Record<string, readonly [title: string, ...words: string[]]>> = {
  status: ['Status commands', 'status', 'metrics', 'pool'],
  cluster: ['Cluster commands', 'cluster', 'maintenance', 'ticket'],
  node: ['Node commands', 'node'],
  resource: ['Resource commands', 'resource'],
  configure: ['Configuration commands', 'configure', 'example', 'shell', 'simulate', 'verify'],
  db: ['Database commands', 'db'],
  history: ['History commands', 'history', 'audit', 'report'],
  alert: ['Alert commands', 'alert'],
  dashboard: ['Dashboard commands', 'dashboard'],
  drill: ['Drill commands', 'drill'],
  agent: ['Agent commands', 'agent'],
  import: ['Import and compatibility commands', 'import', 'crm', 'pcs', 'tool'],
  other: ['Other commands', 'dev', 'help'],
};

/** Generates the command reference, by path: the overview, and a page for each group of commands. */
export function cliPages(
  commands: ReadonlyMap<string, CommandClass>,
  runs: readonly GuideStep[],
): Map<string, string> {
  const shown = new Map([...commands].filter(([, { hidden }]) => !hidden));
  const names = [...shown.keys()].sort();
  // `history incident` follows `history`, and is the better match.
  const nameOf = ({ command }: GuideStep) =>
    names.findLast((name) => `${command} `.startsWith(`holdfast ${name} `));
  const pages = new Map([['docs/reference/cli.md', overviewText(names)]]);
  for (const [group, [title, ...words]] of Object.entries(GROUPS)) {
    const own = words.flatMap((word) => names.filter((name) => firstWord(name) === word));
    const rows = own.map((name) => `| [${name}](#${anchorOf(name)}) | ${shown.get(name)?.summary} |`);
    const parts = [
      `# ${title}\n`,
      'The [overview](../cli.md) explains the notation, and the flags that every command accepts.\n',
      `| Command | Purpose |\n|---|---|\n${rows.join('\n')}\n`,
      ...own.map((name) =>
        commandText(
          name,
          shown.get(name) ?? {},
          runs.filter((run) => nameOf(run) === name),
        ),
      ),
    ];
    pages.set(`docs/reference/cli/${group}.md`, parts.join('\n'));
  }
  return pages;
}

function firstWord(name: string): string {
  return name.replace(/ .*/, '');
}

function anchorOf(name: string): string {
  return name.replaceAll(' ', '-');
}

function linkTo(name: string): string {
  const [group] = Object.entries(GROUPS).find(([, [, ...words]]) => words.includes(firstWord(name))) ?? [];
  if (group === undefined) throw new Error(`add "${firstWord(name)}" to a page in GROUPS`);
  return `[${name}](cli/${group}.md#${anchorOf(name)})`;
}

function overviewText(names: readonly string[]): string {
  const list = groupByTask(names).map(([task, own]) => `- **${task}**: ${own.map(linkTo).join(', ')}`);
  return `# Commands

Run a command as \`holdfast COMMAND\`. The programs \`crm\` and \`pcs\` are the same tool with the syntax of crmsh and pcs.

## Commands by task

${list.join('\n')}

## Global flags

Every command accepts these flags:

- \`--json\`: Print the result or the error as JSON.
- \`--socket PATH\`: The control socket of the daemon (env: \`HOLDFAST_SOCKET\`). In a directory with a running
  development cluster, the default is the socket of its first node.
- \`--host [USER@]NODE\`: Operate on the cluster of another host [through ssh](../api.md#remote-access-with---host).
- \`--file FILE\`: Operate on a CIB XML or crmsh configuration file instead of a cluster (env: \`CIB_file\`).
- \`--timeout DURATION\`: How long to wait for a response.

## Notation and exit codes

A synopsis shows the arguments and the required flags. \`[ ]\` encloses an optional part, and \`|\` separates alternatives. A
\`DURATION\` takes a unit: \`500ms\`, \`90s\`, \`30m\`, \`2h\` or \`7d\`. \`--for\` says how long a change lasts, and \`--valid-for\` how long a
token does. \`--wait\` waits for the result of a command, whereas \`--timeout\` limits each request to the daemon.

In an example with output, the prompt names the node on which the command runs, and \`...\` stands for omitted lines.

The exit code is 0 on success and 64 after a usage error; [Errors](errors.md) lists the others.

## Changes

Most commands that change where or whether resources run accept the flags below, and say so in their sections.
The others, such as \`ticket\` and \`cluster remove\`, accept only the flags that their sections list.

- \`--dry-run\`: Change nothing, and show what would stop, start or be fenced. If a node has not reported its resources, as just after
  an election, the command says that the effects cannot be predicted.
- \`--ask\`: For scripts. Refuse a change that fences a node or stops a resource for longer than a restart, unless \`--yes\` is given. On a
  terminal the command always asks for confirmation of such a change, except for the resources named in \`resource stop\`.
  It also asks if a missing report prevents the prediction.
- \`--yes\`: Do not ask for that confirmation.
- \`--accept COST,...\`: For configuration changes. [Consent](databases.md#consent-to-planned-work) to what the change costs a database.
- \`--force\`: For configuration changes. Turn the errors of agent validation, such as an unknown parameter, into warnings.
- \`--wait [DURATION]\`: Wait for the result, by default for 10 minutes. The command exits with 1 as soon as the result has become
  impossible, and with 124 when the time is over. \`--no-wait\` keeps a command from waiting.
`;
}

function commandText(name: string, command: CommandClass, runs: readonly GuideStep[]): string {
  const { args = {}, summary = '', description, examples = [] } = command;
  const all = Object.entries({ ...command.baseFlags, ...command.flags }).filter(([, { hidden }]) => !hidden);
  const flags = all.filter(([, { helpGroup }]) => helpGroup !== 'GLOBAL' && helpGroup !== 'CHANGE');
  const isChange = all.some(([, { helpGroup }]) => helpGroup === 'CHANGE');
  const transcript = runs.flatMap((run) => [`${run.node}# ${run.command}`, ...run.shown]).join('\n');
  const parts = [
    `## ${name}`,
    summary,
    description ?? '',
    `\`\`\`\nholdfast ${synopsis(name, command)}\n\`\`\``,
    [
      ...Object.entries(args).map(([arg, each]) => `- \`${arg.toUpperCase()}\`: ${each.description ?? ''}`),
      ...flags.map(([flag, each]) => `- ${flagText(flag, each)}`),
    ].join('\n'),
    isChange ? 'Accepts the [change flags](../cli.md#changes).' : '',
    examples.length > 1 ? 'Examples:' : 'Example:',
    `\`\`\`sh\n${examples.map(exampleText).join('\n')}\n\`\`\``,
    transcript && `With output:\n\n\`\`\`console\n${transcript}\n\`\`\``,
  ];
  return `${parts.filter((each) => each !== '').join('\n\n')}\n`;
}

/** Returns a command's name with its arguments and required flags. */
export function synopsis(name: string, { usage, args = {}, flags = {} }: CommandClass): string {
  const shown = Object.entries(args).map(([arg, { required }]) =>
    required ? arg.toUpperCase() : `[${arg.toUpperCase()}]`,
  );
  const required = Object.entries(flags).flatMap(([flag, each]) =>
    each.required ? flagUsage(flag, each) : [],
  );
  return usage ?? [name, ...shown, ...required].join(' ');
}

function flagUsage(name: string, { type, allowNo, helpValue, options }: Flag): string {
  if (type === 'boolean') return allowNo ? `--[no-]${name}` : `--${name}`;
  return `--${name} ${helpValue ?? options?.join('|')}`;
}

function flagText(name: string, flag: Flag): string {
  const short = flag.char ? `-${flag.char}, ` : '';
  const isMs = flag.helpValue === 'DURATION' && typeof flag.default === 'number';
  const shown = isMs ? formatDuration(Number(flag.default)) : String(flag.default ?? '');
  const usual = flag.type !== 'boolean' && shown !== '' ? ` (default: ${shown})` : '';
  return `\`${short}${flagUsage(name, flag)}\`${flag.required ? ' (required)' : ''}: ${flag.description ?? ''}${usual}`;
}

export function exampleText(example: string): string {
  return example.replace('<%= config.bin %>', 'holdfast');
}
