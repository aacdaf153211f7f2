import { DRAFT_COMMANDS, LEVELS, PCS_COMMANDS, ROOT } from '@holdfast/crmsh-pcs';
import { type AgentMetadata, STATEMENT_KEYWORDS } from '@holdfast/formats';
import { CLUSTER_OPTIONS, RESOURCE_META } from '@holdfast/model';
import { operationCompletions, pairsOf, parametersOf, valuesOf } from './complete-values.ts';

/** Names from the live cluster that are offered as completions. */
export interface KnownNames {
  /** Returns the ids of all resources, including groups, clones and bundles. */
  resources(): Promise<readonly string[]>;
  nodes(): Promise<readonly string[]>;
  /** Returns the ids of all configuration objects. */
  objects(): Promise<readonly string[]>;
  agents(): Promise<readonly string[]>;
  /** Returns an agent's metadata, or undefined if no node has the agent. */
  describe(agent: string): Promise<AgentMetadata | undefined>;
  agentOf(resource: string): Promise<string | undefined>;
}

/** Statements whose second argument is an agent. */
const WITH_AGENT = ['primitive', 'rsc_template', 'create'];
const WITH_IDS = [
  'show',
  'edit',
  'delete',
  'remove',
  'rm',
  'rename',
  'save',
  'modgroup',
  'set',
  'default-timeouts',
];
/** Statements that consist of `NAME=VALUE` pairs. */
const SETTINGS: Readonly<Record<string, typeof CLUSTER_OPTIONS>> = {
  property: CLUSTER_OPTIONS,
  rsc_defaults: RESOURCE_META,
};
const SECTIONS = ['params', 'op', 'meta', 'utilization'];
const RESOURCE_LEVELS = ['resource', 'stonith', 'constraint'];
const AGENT_LEVELS = ['ra', 'agent'];
const SETS = ['set', 'show', 'delete'];

/**
 * Returns the completions for the last argument of a `crm`, `pcs` or `holdfast` command line.
 * @param words the arguments; the last one is partial and may be empty
 * @param program the program being completed
 */
export async function completeWords(
  words: readonly string[],
  known: KnownNames,
  program = 'crm',
): Promise<string[]> {
  const prefix = words.at(-1) ?? '';
  const before = words.slice(0, -1).filter((each) => !each.startsWith('-'));
  const found = await candidates(before, prefix, known, program);
  return [...new Set(found)].filter((each) => each.startsWith(prefix) && each !== '').sort();
}

async function candidates(
  before: readonly string[],
  prefix: string,
  known: KnownNames,
  program: string,
): Promise<readonly string[]> {
  const [level, command = '', ...names] = before;
  if (before.length < 2) return commandsOf(level, program);
  if (WITH_AGENT.includes(command))
    return completeAgent(names, prefix, known, level === 'stonith' ? 'stonith:' : '');
  if (level === 'property') return pairsOf(CLUSTER_OPTIONS, prefix);
  if (level === 'configure') return completeStatement(command, names, prefix, known);
  if (level === 'node') return names.length === 0 ? known.nodes() : [];
  if (AGENT_LEVELS.includes(level ?? '')) return known.agents();
  if (level === 'history') return command === 'node' ? known.nodes() : known.resources();
  if (!RESOURCE_LEVELS.includes(level ?? '')) return [];
  if (names.length === 0) return known.resources();
  return completeResource(command, names, prefix, known);
}

function commandsOf(level: string | undefined, program: string): readonly string[] {
  if (program === 'pcs') return level === undefined ? Object.keys(PCS_COMMANDS) : (PCS_COMMANDS[level] ?? []);
  // The shell's completion script already lists the `holdfast` commands.
  if (program === 'holdfast') return level === 'configure' ? STATEMENT_KEYWORDS : [];
  if (level === undefined) return [...Object.keys(LEVELS), ...ROOT.keys()];
  const statements = level === 'configure' ? [...STATEMENT_KEYWORDS, ...DRAFT_COMMANDS.keys()] : [];
  return [...(LEVELS[level]?.keys() ?? []), ...statements];
}

async function completeStatement(
  command: string,
  names: readonly string[],
  prefix: string,
  known: KnownNames,
): Promise<readonly string[]> {
  const settings = SETTINGS[command];
  if (settings) return pairsOf(settings, prefix);
  if (WITH_IDS.includes(command)) return known.objects();
  if (names.includes('meta')) return pairsOf(RESOURCE_META, prefix);
  return [...(await known.resources()), ...(await known.nodes())];
}

/** Completes the arguments after a resource id: its attribute and parameter names, or node names. */
async function completeResource(
  command: string,
  [id = '', ...rest]: readonly string[],
  prefix: string,
  known: KnownNames,
): Promise<readonly string[]> {
  const describe = async (): Promise<AgentMetadata | undefined> => {
    const agent = await known.agentOf(id);
    return agent === undefined ? undefined : known.describe(agent);
  };
  switch (command) {
    case 'maintenance':
      return ['on', 'off'];
    case 'update':
      return completeSections(rest, prefix, await describe(), ['op', 'meta']);
    case 'meta':
    case 'param': {
      const [action, name] = rest;
      if (action === undefined)
        return command === 'meta' ? [...SETS, ...pairsOf(RESOURCE_META, prefix)] : SETS;
      const table = command === 'meta' ? RESOURCE_META : parametersOf(await describe());
      return name === undefined ? [...table.keys()] : valuesOf(table.get(name));
    }
    default:
      return known.nodes();
  }
}

/** Completes the arguments `ID AGENT [params] NAME=VALUE...` of a statement that names an agent. */
async function completeAgent(
  [id, agent, ...rest]: readonly string[],
  prefix: string,
  known: KnownNames,
  agentClass: string,
): Promise<readonly string[]> {
  if (id === undefined) return [];
  if (agent !== undefined)
    return completeSections(rest, prefix, await known.describe(agentClass + agent), SECTIONS);
  const agents = await known.agents();
  return agents.flatMap((each) => (each.startsWith(agentClass) ? [each.slice(agentClass.length)] : []));
}

/** Completes the names in the current section (`params`, `op`, `meta`) and the section keywords. */
function completeSections(
  rest: readonly string[],
  prefix: string,
  metadata: AgentMetadata | undefined,
  sections: readonly string[],
): readonly string[] {
  const section = rest.findLast((each) => SECTIONS.includes(each));
  const others = prefix.includes('=') || rest.at(-1) === section ? [] : sections;
  if (section === 'op') return [...operationCompletions(metadata, rest, prefix), ...others];
  if (section === 'meta') return [...pairsOf(RESOURCE_META, prefix), ...others];
  if (section === 'utilization') return others;
  return [...pairsOf(parametersOf(metadata), prefix), ...(section === undefined ? sections : others)];
}
