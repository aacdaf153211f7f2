import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  ConfigurationDraft,
  canonicalStatement,
  formatCib,
  parseCib,
  parseStatement,
  type Statement,
} from '@holdfast/formats';
import {
  type Configuration,
  EMPTY_CONFIGURATION,
  HoldfastError,
  validateConfiguration,
} from '@holdfast/model';
import { resolveAgent } from '../../../packages/compat/crmsh-pcs/src/pcs/resolve-agent.ts';
import { translatePcs } from '../../../packages/compat/crmsh-pcs/src/pcs/translate-pcs.ts';
import { agentFindings } from '../../../packages/libraries/admin/src/check/agent-findings.ts';
import { runById } from '../../../packages/programs/cli/test/run-by-id.ts';
import { splitWords } from '../typed-words/split-words.ts';
import { MOCK_AGENTS } from './mock-agents.ts';

export interface PcsCase {
  readonly cli: string;
  /** The CIB section after the command, or null if the command is refused. */
  readonly xml: string | null;
  /** The commands that were run before this one. */
  readonly pre: readonly string[];
}

/** The kinds of statements that each CIB section contains. */
const SECTIONS: Readonly<Record<string, readonly Statement['kind'][]>> = {
  resources: ['primitive', 'group', 'clone', 'bundle'],
  constraints: ['constraint'],
  nodes: ['node'],
  crm_config: ['options'],
  op_defaults: ['operation-defaults'],
  rsc_defaults: ['resource-defaults'],
  tags: ['tag'],
};

/**
 * Runs a case and returns the difference, if any. A recording contains only the CIB section after the command, so the
 * initial state is reconstructed by removing what the command creates and adding what it removes.
 */
export async function runPcsCase({ cli, pre, xml }: PcsCase): Promise<string | undefined> {
  const after = parseCib(`<cib><configuration>${xml ?? ''}</configuration></cib>`).configuration;
  let now = pre.some((line) => / create /.test(line)) ? EMPTY_CONFIGURATION : withoutCreated(after, cli);
  for (const line of pre) now = await applyPcs(line, withMissing(now, line).configuration);
  const { configuration, added } = withMissing(now, cli);
  const result = await applyPcs(cli, configuration);
  const kinds = SECTIONS[/^<(\w+)/.exec(xml ?? '')?.[1] ?? ''] ?? [];
  const theirs = canonicalForms(after, kinds, []);
  const ours = canonicalForms(result, kinds, added);
  const extra = ours.filter((each) => !theirs.includes(each));
  // Missing constraints are not reported, because the recording does not show which ones existed before.
  const lost = cli.startsWith('constraint ') ? [] : theirs.filter((each) => !ours.includes(each));
  if (extra.length + lost.length === 0) return undefined;
  return `got ${extra.join('\n      ')}\n      want ${lost.join('\n      ')}`;
}

function withoutCreated(after: Configuration, line: string): Configuration {
  if (line.startsWith('constraint ')) return EMPTY_CONFIGURATION;
  const created =
    /^(?:resource|stonith) create (?:--no-default-ops )?(\S+)/.exec(line)?.[1] ??
    / set create .*?\bid=(\S+)/.exec(line)?.[1];
  const draft = new ConfigurationDraft(after);
  if (created !== undefined && draft.find(created)) draft.delete([created]);
  const [, owner = '', name] = / op add (\S+) (\S+)/.exec(line) ?? [];
  const found = draft.find(owner);
  if (found?.kind === 'primitive') {
    const operations = found.primitive.operations.filter((each) => each.name !== name);
    draft.replace({ ...found, primitive: { ...found.primitive, operations } });
  }
  return draft.configuration();
}

/** Runs a pcs command and returns the new configuration. @throws HoldfastError if the command is refused */
export async function applyPcs(line: string, before: Configuration): Promise<Configuration> {
  const words = splitWords(line);
  const meaning = translatePcs(words);
  if ('id' in meaning && !meaning.view) return runOnFile(meaning.id, meaning.argv, before);
  if (!('edit' in meaning)) return runOnFile('pcs', words, before);
  // Node names cannot be checked if the recorded section contains no nodes.
  const nodes = before.nodes.map(({ name }) => name);
  const named = meaning.nodes === 'all' ? nodes : (meaning.nodes ?? []);
  const unknownNode =
    nodes.length > 0 || line.startsWith('node ') ? named.find((each) => !nodes.includes(each)) : undefined;
  if (unknownNode !== undefined) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: unknownNode });
  const agent = await resolveAgent(MOCK_AGENTS, meaning.agent);
  const draft = new ConfigurationDraft(before);
  meaning.edit(draft, agent, named);
  const after = draft.configuration();
  const known = new Set(validateConfiguration(before).errors.map(({ problem }) => problem));
  const [error] = validateConfiguration(after).errors.filter(({ problem }) => !known.has(problem));
  if (error) throw new HoldfastError('CONFIG_INVALID', { problem: error.problem });
  const findings = await agentFindings(MOCK_AGENTS, after, before);
  const [agentError] = words.includes('--force') ? [] : findings.errors;
  if (agentError) throw new HoldfastError('AGENT_REFUSES', { problem: agentError.problem, count: 1 });
  return after;
}

async function runOnFile(id: string, argv: readonly string[], before: Configuration): Promise<Configuration> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-pcs-'));
  const file = join(directory, 'cib.xml');
  const header = { 'validate-with': 'pacemaker-4.0', epoch: '1', num_updates: '0', admin_epoch: '0' };
  writeFileSync(file, formatCib({ header, configuration: before, status: { nodes: [], tickets: [] } }));
  try {
    const { code, err } = await runById(id, [...argv, '--file', file]);
    if (code !== 0) throw new HoldfastError('USAGE', { problem: err.trim() || `exit code ${code}` });
    return parseCib(readFileSync(file, 'utf8')).configuration;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Adds the objects that a command needs but its result lacks: named resources and objects that it removes. */
function withMissing(
  before: Configuration,
  line: string,
): { readonly configuration: Configuration; readonly added: readonly string[] } {
  const draft = new ConfigurationDraft(before);
  const isNew = /^(resource|stonith)( bundle)? create /.test(line);
  const named = isNew ? [] : line.split(' ').map((each) => each.replace(/^(resource)?%/, ''));
  const added = [...new Set(named)].filter((each) => /^[A-Z]+\d?$/.test(each) && !/^(INF|T$)/.test(each));
  const missing = added.filter((each) => !draft.find(each));
  for (const id of missing) draft.put(parseStatement(`primitive ${id} ocf:pcsmock:minimal`));
  const removed = / (?:unset|delete|remove) (.*)$/.exec(line)?.[1]?.split(' ') ?? [];
  if (line.startsWith('property ')) {
    const emptied = [...line.matchAll(/ ([\w-]+)=(?= |$)/g)].map(([, name = '']) => name);
    for (const name of [...removed, ...emptied]) draft.put(parseStatement(`property ${name}=1`), 'update');
  }
  if (line.startsWith('tag ') && removed.length > 0) {
    draft.put(parseStatement('primitive SEED ocf:pcsmock:minimal'));
    for (const id of removed) draft.put(parseStatement(`tag ${id}: SEED`));
  }
  if (/ defaults set /.test(line))
    for (const id of removed) draft.put(parseStatement(`op_defaults ${id}: timeout=1`));
  return { configuration: draft.configuration(), added: missing };
}

function canonicalForms(
  configuration: Configuration,
  kinds: readonly Statement['kind'][],
  without: readonly string[],
): string[] {
  const isCounted = (each: Statement): boolean =>
    kinds.includes(each.kind) && (each.kind !== 'primitive' || !without.includes(each.primitive.id));
  return new ConfigurationDraft(configuration).objects().filter(isCounted).map(canonicalStatement);
}
