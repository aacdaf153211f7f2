import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type AdvisedAction,
  adviseOperations,
  findInBlocks,
  formatCib,
  parseCib,
  parseStatement,
  printStatement,
  STATEMENT_KEYWORDS,
  setInBlocks,
  showObjects,
} from '@holdfast/formats';
import { type Configuration, EMPTY_CONFIGURATION, HoldfastError } from '@holdfast/model';
import { Errors } from '@oclif/core';
import { createClient } from '../../../packages/programs/cli/src/command/create-client.ts';
import { openSession } from '../../../packages/programs/cli/src/shell/open-session.ts';
import { runById } from '../../../packages/programs/cli/test/run-by-id.ts';

const action = (name: string, timeout: string, interval?: string, role?: string): AdvisedAction => ({
  name,
  timeout,
  ...(interval === undefined ? {} : { interval }),
  ...(role === undefined ? {} : { role }),
});

/** The operations advised in the metadata of the agents that the recorded sessions use. */
const ADVICE: Readonly<Record<string, readonly AdvisedAction[]>> = {
  Dummy: [action('monitor', '20s', '10s'), action('start', '20s'), action('stop', '20s')],
  Delay: [action('monitor', '40s', '10s'), action('start', '30s'), action('stop', '40s')],
  Stateful: [
    action('monitor', '20s', '10s', 'Promoted'),
    action('monitor', '20s', '11s', 'Unpromoted'),
    action('start', '20s'),
    action('stop', '20s'),
    action('promote', '10s'),
    action('demote', '10s'),
  ],
};

export interface PlayedSession {
  readonly configuration: Configuration;
  /** The output of the last `show` command. */
  readonly shown: string;
  /** The error messages of the refused lines. */
  readonly refused: readonly string[];
}

export interface PlayOptions {
  /** The initial configuration. @default an empty configuration */
  readonly configuration?: Configuration;
  /** Whether to add advised operations and `interleave`, as newer crmsh versions do. @default false */
  readonly fill?: boolean;
}

/** Replays recorded lines in Holdfast's crm shell on a CIB file. Like crmsh, it continues after an error. */
export async function playSession(
  lines: readonly string[],
  { configuration = EMPTY_CONFIGURATION, fill = false }: PlayOptions = {},
): Promise<PlayedSession> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-session-'));
  const file = join(directory, 'cib.xml');
  const header = { 'validate-with': 'pacemaker-4.0', epoch: '1', num_updates: '0', admin_epoch: '0' };
  writeFileSync(file, formatCib({ header, configuration, status: { nodes: [], tickets: [] } }));
  let printed: string[] = [];
  const refused: string[] = [];
  try {
    const session = await openSession(createClient({ file }), {
      asks: false,
      run: (id, argv, shadow) => runTyped(id, [...argv, '--file', shadow ?? file]),
      confirm: async () => true,
      print: (line) => void printed.push(line),
    });
    let shown = '';
    for (const line of [...lines, 'quit']) {
      printed = [];
      try {
        await session.execute(fill ? filled(line) : line);
      } catch (error) {
        if (!(error instanceof HoldfastError)) throw error;
        refused.push(`${line}: ${error.message}`);
      }
      if (/^\s*show\b/.test(line)) shown = printed.join('\n');
    }
    return { configuration: parseCib(readFileSync(file, 'utf8')).configuration, shown, refused };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Runs the CLI command with the given ID and throws if it fails. */
async function runTyped(id: string, argv: readonly string[]): Promise<void> {
  const { code, err } = await runById(id, argv).catch((error: unknown) => {
    // The real shell also treats a CLI error as a usage error and continues.
    if (error instanceof Errors.CLIError) throw new HoldfastError('USAGE', { problem: error.message });
    throw error;
  });
  if (code !== 0) throw new HoldfastError('USAGE', { problem: err.trim() });
}

function filled(line: string): string {
  if (!/^\s*(primitive|clone)\b/.test(line)) return line;
  const { statement } = parseStatement(line);
  if (statement.kind === 'primitive') {
    const advice = ADVICE[statement.primitive.type ?? ''] ?? [];
    return printStatement(
      { ...statement, primitive: adviseOperations(statement.primitive, advice) },
      { oneLine: true },
    );
  }
  if (statement.kind !== 'clone' || findInBlocks(statement.clone.meta, 'interleave') !== undefined)
    return line;
  const meta = setInBlocks(statement.clone.meta, 'interleave', 'true');
  return printStatement({ ...statement, clone: { ...statement.clone, meta } }, { oneLine: true });
}

/** Prepends `configure` if the recorded lines were typed at the configure level. */
export function fromRoot(lines: readonly string[]): readonly string[] {
  const [first = ''] = lines;
  return STATEMENT_KEYWORDS.includes(first.split(' ')[0] ?? '') ? ['configure', ...lines] : lines;
}

/** Serializes every object of a configuration, including all IDs, for comparison. */
export function objectsOf(configuration: Configuration): string[] {
  return showObjects(configuration).map((each) => JSON.stringify(each.statement, sortedKeys));
}

function sortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value).filter(([name]) => name !== 'sectionOrder');
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}
