import type { StatusReport } from '@holdfast/client';
import type { AdvisedAction, ConfigurationDraft, UniqueGroup, XmlElement } from '@holdfast/formats';
import { HoldfastError, type NodeState } from '@holdfast/model';
import { type OptionRule, scanArguments } from '@holdfast/text';
import type { TranslatedCommand } from '../crm/crm-arguments.ts';
import type { MembersView } from './views/members-view.ts';

/** The supported top-level commands of pcs. */
export const PCS_LEVELS = [
  'status',
  'resource',
  'stonith',
  'constraint',
  'property',
  'node',
  'cluster',
  'quorum',
  'config',
  'tag',
  'alert',
  'acl',
  'cib',
] as const;

/** Subcommands that show the configuration. */
export const SHOW_COMMANDS = ['', 'config', 'show', 'list'];

/** The metadata of the agent that an edit refers to. */
export interface ResolvedAgent {
  /** Fully qualified name, with class and provider. */
  readonly name: string;
  readonly advice: readonly AdvisedAction[];
  /** Whether the agent is a fence agent that must unfence a node before it runs resources. */
  readonly unfences: boolean;
  /** Parameters whose values must be unique among resources. Undefined if the agent takes no parameters. */
  readonly unique: readonly UniqueGroup[] | undefined;
}

/** A configuration change that has no single equivalent Holdfast command. */
export interface PcsEdit {
  /** @param nowMs the cluster's time, from which a lifetime counts */
  readonly edit: (
    draft: ConfigurationDraft,
    agent: ResolvedAgent,
    nodes: readonly string[],
    nowMs?: number,
  ) => void;
  /** The agent name as typed, if the edit needs an agent's metadata. */
  readonly agent?: string;
  /** Message printed when the edit is applied. @default done */
  readonly done?: string;
  /** Conditions for `--wait`, in the syntax of `status --wait`. */
  readonly waitFor?: readonly string[];
  /** Nodes that must exist. Their names are passed to `edit`. */
  readonly nodes?: readonly string[] | 'all';
  /** The resources that the command is intended to stop. */
  readonly stops?: readonly string[];
  /** Whether the resources in `stops` are deleted. Unless it is forced, the command waits until they have stopped. */
  readonly deletes?: true;
  /** Refuses the edit if it would affect (`all`) or stop (`running`) other resources. @default no check */
  readonly spares?: 'all' | 'running';
}

/** Formats pcs output from the `configuration` element of a CIB and the cluster status. */
export type PcsView = (configuration: XmlElement, status: StatusReport) => string[];

/** A read-only Holdfast command, optionally with output in the format of pcs. */
export interface PcsQuery extends TranslatedCommand {
  readonly view?: PcsView;
  /** Formats the fail counts from the node states. */
  readonly counts?: (nodes: readonly NodeState[]) => string[];
  readonly members?: MembersView;
  /** The Pacemaker tool that produces the output. */
  readonly call?: PcsCall;
}

/** An invocation of a Pacemaker tool, as pcs would make it. */
export interface PcsCall {
  readonly program: string;
  readonly args: readonly string[];
  /** If set, only the resource list is printed, without its title. */
  readonly list?: {
    /** Printed instead of an empty list. If it is absent, an empty list is an error. */
    readonly empty?: string;
    /** Fencing levels are printed below the list. */
    readonly hasLevels: boolean;
  };
  /** Produces the lines printed before the tool's output. */
  readonly before?: PcsView;
  /** A title under which the tool's output is indented. */
  readonly below?: string;
  /** Matches the lines that are left out below that title. */
  readonly omits?: RegExp;
}

/** A request to start or stop daemons. */
export interface PcsDaemons {
  readonly action: 'start' | 'stop';
  /** An empty list stands for the local node. */
  readonly nodes: readonly string[] | 'all';
}

export type PcsTranslation = PcsQuery | PcsEdit | PcsCall | PcsDaemons | { readonly text: string };

/** A pcs command line, split into positional arguments and options, which may appear anywhere. */
export interface PcsArguments {
  readonly words: readonly string[];
  /** Option values by name, such as `wait` to `5` for `--wait=5`. A flag maps to an empty string. */
  readonly options: ReadonlyMap<string, string>;
}

/** Options whose value may be the next argument. */
const WITH_VALUE = ['group', 'before', 'after', 'name', 'output-format', 'request-timeout'].map(
  (name): OptionRule => ({ names: [name], value: 'text' }),
);

/** Accepted options that request Holdfast's default behaviour or affect only the output. */
const WITHOUT_EFFECT = [
  'agent-validation',
  'autodelete',
  'brief',
  'config',
  'debug',
  'defaults',
  'full',
  'hide-inactive',
  'no-expire-check',
  'no-strict',
  'nodesc',
  'quiet',
  'request-timeout',
  'strict',
];
const KNOWN = [
  'after',
  'all',
  'before',
  'disabled',
  'expired',
  'force',
  'future',
  'group',
  'monitor',
  'name',
  'no-default-ops',
  'off',
  'output-format',
  'promoted',
  'safe',
  'simulate',
  'version',
  'wait',
];

/** Separates `-f FILE`, which may stand anywhere before `--`, from the other arguments. */
export function takeCibFile(argv: readonly string[]): {
  readonly file?: string;
  readonly rest: readonly string[];
} {
  const at = argv.findIndex((each) => each === '-f' || each === '--');
  return argv[at] === '-f' ? { file: argv[at + 1] ?? '', rest: argv.toSpliced(at, 2) } : { rest: argv };
}

/** Splits a command line into positionals and options. @throws HoldfastError USAGE for an unknown option */
export function parsePcsArguments(argv: readonly string[]): PcsArguments {
  const words: string[] = [];
  const options = new Map<string, string>();
  for (const { start, option } of scanArguments(argv, WITH_VALUE)) {
    const arg = argv[start] ?? '';
    const name = option?.name === 'master' ? 'promoted' : (option?.name ?? '');
    if (arg === '--') continue;
    if (!/^[a-z-]+$/.test(name)) words.push(arg);
    else if (!KNOWN.includes(name) && !WITHOUT_EFFECT.includes(name))
      throw usageError(`option --${name} is not supported`);
    else options.set(name, option?.value ?? '');
  }
  return { words, options };
}

/**
 * Splits arguments into the leading ones and one part per keyword. A `meta` after `clone` belongs to the resource, or
 * with `--future` (`ofClone`) to the clone.
 */
export function sections(
  words: readonly string[],
  keywords: readonly string[],
  ofClone = false,
): { readonly first: readonly string[]; readonly parts: readonly (readonly string[])[] } {
  const first: string[] = [];
  const parts: string[][] = [];
  for (const arg of words) {
    const isOfClone = ofClone && arg === 'meta' && ['clone', 'promotable'].includes(parts.at(-1)?.[0] ?? '');
    if (keywords.includes(arg) && !isOfClone) parts.push([arg]);
    else (parts.at(-1) ?? first).push(arg);
  }
  return { first, parts };
}

/** Checks that an id is valid and unused, and returns it. @throws HoldfastError USAGE, CONFIG_EXISTS */
export function freshId(draft: ConfigurationDraft, id: string): string {
  refuseMalformed(id);
  if (draft.find(id)) throw new HoldfastError('CONFIG_EXISTS', { id });
  return id;
}

/** Rejects an id that is not valid in a CIB. @throws HoldfastError USAGE */
export function refuseMalformed(id: string): void {
  const [wrong] = /^[^A-Za-z_]|[^\w.-]/.exec(id) ?? (id === '' ? [''] : []);
  if (wrong !== undefined) throw usageError(`invalid id "${id}": ${idProblem(id, wrong)}`);
}

function idProblem(id: string, wrong: string): string {
  if (id === '') return 'an id cannot be empty';
  return `an id cannot ${id.startsWith(wrong) ? 'start with' : 'contain'} "${wrong}"`;
}

export function usageError(problem: string): HoldfastError {
  return new HoldfastError('USAGE', { problem });
}
