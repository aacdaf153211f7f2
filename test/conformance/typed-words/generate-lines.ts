import { RandomChoices } from '../scheduler/fuzz/random.ts';
import { generateCommand, generateSingle } from './generate-command.ts';
import { generateEdit, generateQuery } from './generate-edit.ts';
import { formOfPcs, generatePcs, viewOfPcs } from './generate-pcs.ts';
import { generateInSession } from './generate-session.ts';
import { generateShellLine } from './generate-shell-line.ts';
import { generateStatement, STATEMENT_KINDS } from './generate-statement.ts';
import { formOfTool, generateTool } from './generate-tool.ts';
import { mutateSession } from './mutate-session.ts';
import type { ShellLevel } from './shell-process.ts';
import type { TypedLine } from './typed-line.ts';

/** The invocation mode: either one interactive shell for all lines, or one process per line. */
export type InvocationMode = 'shell' | 'crm' | 'prompt' | 'pcs' | 'tool' | 'option';

/** A kind of generated session. */
export interface FamilyOfLines {
  /** The crmsh level at which the lines are entered. */
  readonly at: ShellLevel;
  /** The number of lines in a session. Each line sees the changes of the earlier ones. */
  readonly inRow: number;
  /** @default shell */
  readonly through?: InvocationMode;
  readonly next: (random: RandomChoices, index: number, seed: number) => TypedLine;
  /** Whether all lines are queries, including those read with `--lines`. */
  readonly isQuestion?: true;
  /**
   * Generates the whole session instead of `next`. It stops at the first difference, since later lines depend on it.
   */
  readonly whole?: (random: RandomChoices) => readonly TypedLine[];
}

/** The kinds of generated sessions, by name. */
export const FAMILIES = {
  statement: {
    at: 'configure',
    inRow: 12,
    next: (random, index) => {
      // crmsh accepts only one `fencing_topology` statement.
      const kinds = STATEMENT_KINDS.filter((each) => each !== 'fencing_topology' || index === 0);
      const kind = random.pick(kinds);
      return { kind, line: generateStatement(random, kind, `x${index}`) };
    },
  },
  edit: { at: 'configure', inRow: 6, next: generateEdit },
  show: {
    at: 'configure',
    inRow: 8,
    next: (random, index) =>
      index % 4 === 0
        ? { kind: 'before', line: generateStatement(random, random.pick(STATEMENT_KINDS), `x${index}`) }
        : generateQuery(random),
  },
  session: { at: 'configure', inRow: 10, next: generateInSession },
  resource: { at: 'root', inRow: 4, next: (random) => generateCommand(random, 'resource') },
  node: { at: 'root', inRow: 4, next: (random) => generateCommand(random, 'node') },
  recorded: { at: 'configure', inRow: 2, next: generateEdit, whole: mutateSession },
  configure: { at: 'root', inRow: 2, next: (random) => generateCommand(random, 'configure') },
  single: { at: 'root', inRow: 1, through: 'crm', next: generateSingle },
  prompt: { at: 'root', inRow: 1, through: 'prompt', next: generateShellLine },
  tool: { at: 'root', inRow: 4, through: 'tool', next: generateTool },
  option: { at: 'root', inRow: 1, through: 'option', next: (_random, _index, seed) => formOfTool(seed) },
  pcs: { at: 'root', inRow: 3, through: 'pcs', next: generatePcs },
  form: { at: 'root', inRow: 1, through: 'pcs', next: (_random, _index, seed) => formOfPcs(seed) },
  view: {
    at: 'root',
    inRow: 1,
    through: 'pcs',
    isQuestion: true,
    next: (_random, _index, seed) => viewOfPcs(seed),
  },
} as const satisfies Record<string, FamilyOfLines>;

export type Family = keyof typeof FAMILIES;

/** Generates the lines of a seed, in the order in which they run against the CIB of `base-cib.ts`. */
export function generateLines(seed: number, family: Family): TypedLine[] {
  // The seed is scrambled because consecutive seeds would start with similar values.
  const random = new RandomChoices(Math.imul(seed, 0x9e3779b1));
  const { inRow, next, whole }: FamilyOfLines = FAMILIES[family];
  if (whole) return [...whole(random)];
  return Array.from({ length: inRow }, (_, index) => next(random, index, seed));
}
