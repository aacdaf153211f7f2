import type { StatusReport } from '@holdfast/client';
import type { AdvisedAction, ConfigurationDraft, XmlElement } from '@holdfast/formats';
import { HoldfastError, type NodeState } from '@holdfast/model';
import type { TranslatedCommand } from '../crm/crm-arguments.ts';

/** First words of pcs that have a meaning here. */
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

/** Words that ask for what is configured. */
export const SHOWS = ['', 'config', 'show', 'list'];

/** Facts about the agent that an edit names. */
export interface NamedAgent {
  /** With its class and provider. */
  readonly name: string;
  readonly advice: readonly AdvisedAction[];
  /** True for fence devices that must let a node in before it runs anything. */
  readonly unfences: boolean;
  /** Parameters whose values must differ between resources; undefined: the agent takes no parameters. */
  readonly unique: readonly string[] | undefined;
}

/** A change of the configuration that no single command of ours makes. */
export interface PcsEdit {
  readonly edit: (draft: ConfigurationDraft, agent: NamedAgent, nodes: readonly string[]) => void;
  /** The agent as it was written, if the edit names one. */
  readonly agent?: string;
  /** Printed when it is applied. @default done */
  readonly done?: string;
  /** Conditions that `--wait` waits for, in the words of `status --wait`. */
  readonly waitFor?: readonly string[];
  /** Nodes that have to be known; the edit gets their names. */
  readonly nodes?: readonly string[] | 'all';
  /** Resources that the line is there to stop. */
  readonly stops?: readonly string[];
  /** Nothing is changed if others than those would move (`all`), or stop. @default others are not looked at */
  readonly spares?: 'all' | 'running';
}

/** Lines about the `configuration` element of a CIB, and the state of its cluster. */
export type PcsView = (configuration: XmlElement, status: StatusReport) => string[];

/** A question: a command of ours, for which pcs has a text of its own. */
export interface PcsQuestion extends TranslatedCommand {
  readonly view?: PcsView;
  /** The text about failures, from what nodes keep. */
  readonly counts?: (nodes: readonly NodeState[]) => string[];
  /** The text is that of another program. */
  readonly call?: PcsCall;
}

/** A call of one of Pacemaker's commands, as pcs makes it. */
export interface PcsCall {
  readonly program: string;
  readonly args: readonly string[];
  /** Resources are listed without a title. */
  readonly list?: {
    /** Printed instead of an empty list. If it is absent, an empty list is an error. */
    readonly empty?: string;
    /** Fencing levels are printed below the list. */
    readonly hasLevels: boolean;
  };
  /** Lines above the text. */
  readonly before?: PcsView;
  /** A title, with the text indented below it. */
  readonly below?: string;
}

/** The meaning of a command line of pcs. */
export type PcsMeaning = PcsQuestion | PcsEdit | PcsCall;

/** Words behind the name of a command, and its options, which pcs takes anywhere. */
export interface PcsWords {
  readonly words: readonly string[];
  /** `--wait=5` is `wait` with `5`; one without a value has an empty text. */
  readonly options: ReadonlyMap<string, string>;
}

/** Options whose value may be the next word. */
const WITH_VALUE = ['group', 'before', 'after', 'name', 'output-format', 'request-timeout'];

/** Options that ask for what is always so here, or for more to be printed. */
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
  'wait',
];

/** Takes the options out of a command line. @throws HoldfastError USAGE for one that is not known */
export function readPcsWords(argv: readonly string[]): PcsWords {
  const words: string[] = [];
  const options = new Map<string, string>();
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at] ?? '';
    const [, written, value] = /^--([a-z-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const name = written === 'master' ? 'promoted' : written;
    if (word === '--') continue;
    if (name === undefined) words.push(word);
    else if (!KNOWN.includes(name) && !WITHOUT_EFFECT.includes(name))
      throw misused(`there is no counterpart of the option --${name}`);
    else if (value === undefined && WITH_VALUE.includes(name)) options.set(name, argv[++at] ?? '');
    else options.set(name, value ?? '');
  }
  return { words, options };
}

/**
 * The part of the words before the first of some keywords, and each part that begins with one. Meta attributes behind
 * `clone` are those of the resource; with `--future` they are those of the clone.
 */
export function sections(
  words: readonly string[],
  keywords: readonly string[],
  ofClone = false,
): { readonly first: readonly string[]; readonly parts: readonly (readonly string[])[] } {
  const first: string[] = [];
  const parts: string[][] = [];
  for (const word of words) {
    const isOfClone = ofClone && word === 'meta' && ['clone', 'promotable'].includes(parts.at(-1)?.[0] ?? '');
    if (keywords.includes(word) && !isOfClone) parts.push([word]);
    else (parts.at(-1) ?? first).push(word);
  }
  return { first, parts };
}

/** An id that is well-formed and free. @throws HoldfastError USAGE, CONFIG_EXISTS */
export function freshId(draft: ConfigurationDraft, id: string): string {
  refuseMalformed(id);
  if (draft.find(id)) throw new HoldfastError('CONFIG_EXISTS', { id });
  return id;
}

/** @throws HoldfastError USAGE for what no element of a CIB can be called */
export function refuseMalformed(id: string): void {
  const [wrong] = /^[^A-Za-z_]|[^\w.-]/.exec(id) ?? (id === '' ? [''] : []);
  if (wrong !== undefined) throw misused(`"${id}" is no id: it has "${wrong}" in it`);
}

/** Wrong use of a command. */
export function misused(problem: string): HoldfastError {
  return new HoldfastError('USAGE', { problem });
}
