import {
  type CodeWith,
  commandOf,
  FINDINGS,
  type Remedy,
  type StatusWarning,
  type WarningLevel,
} from '@holdfast/protocol';
import { listed } from './listed.ts';

/**
 * The severity of a problem. `critical`: an outage, or one that could not be recovered from. `warning`: needs
 * attention. `note`: advice, or the result of an operator's decision.
 */
export type ProblemLevel = WarningLevel;

/** The kind of a problem. A problem that repeats a status warning has that warning's code. */
export type ProblemCode = CodeWith<{ source: 'status' | 'assessment' }>;

/** A problem that affects one or more resources or nodes in the same way. */
export interface Problem {
  readonly code: ProblemCode;
  readonly level: ProblemLevel;
  /** The affected resources or nodes. If empty, `text` is a complete sentence. */
  readonly subjects: readonly string[];
  /** The predicate for a single subject, such as `is not running`. `manyText` is the plural. */
  readonly text: string;
  readonly manyText?: string;
  /** The status warning that the problem repeats. */
  readonly warning?: StatusWarning;
  /** When an ongoing problem started. Epoch milliseconds. */
  readonly sinceMs?: number;
  /** When a past problem occurred. Epoch milliseconds. */
  readonly atMs?: number;
  /** One sentence, which begins with the service's own error line if there is one. */
  readonly cause?: string;
  /** When the cluster tries again, or why it does not. */
  readonly retry?: string;
  /** What to do, apart from `remedy`. */
  readonly advice?: string;
  readonly remedy?: Remedy;
  /** The remedy as text: its command, preceded by its precondition. */
  readonly help?: string;
  /** Set if the remedy is refused until the cluster has quorum. */
  readonly needsQuorum?: true;
}

/** Returns the fields of a problem that has the usual level of its code. */
export function coded(code: ProblemCode): Pick<Problem, 'code' | 'level'> {
  return { code, level: FINDINGS[code].level };
}

/** Returns the fields of a problem that has this remedy. */
export function remedied(remedy: Remedy | undefined): Pick<Problem, 'remedy' | 'help'> {
  if (remedy === undefined) return {};
  const { precondition } = remedy;
  return { remedy, help: `${precondition === undefined ? '' : `${precondition}: `}${commandOf(remedy)}` };
}

/** Returns the fields of a problem whose remedy is a command without a precondition. */
export function command(...words: string[]): Pick<Problem, 'remedy' | 'help'> {
  return remedied({ arguments: words });
}

/** Returns the predicate of a problem whose verb is "to be". */
export function being(state: string): Pick<Problem, 'text' | 'manyText'> {
  return { text: `is ${state}`, manyText: `are ${state}` };
}

export function warningProblem(warning: StatusWarning): Problem {
  const { code, level, text, fact = text, advice, remedy } = warning;
  return { code, level, subjects: [], text: fact, warning, ...(advice && { advice }), ...remedied(remedy) };
}

/** Returns the sentence that states a problem, without its time and cause. */
export function sentenceOf({ subjects, text, manyText = text }: Problem): string {
  return subjects.length === 0 ? text : `${listed(subjects)} ${subjects.length > 1 ? manyText : text}`;
}

/** Returns the cause of a problem with the next retry. */
export function explanationOf({ cause, retry }: Problem): string | undefined {
  return cause !== undefined && retry !== undefined ? `${cause}; ${retry}` : (cause ?? retry);
}

/** Splits a string at the boundaries of resource and node names. */
const NAME_END = /(?<=[\s,;()])|(?=[\s,;()])|(?<=:) |:(?= )/;

/** Merges problems that differ only in their subject. The cause and the remedy of the first stand for all. */
export function mergeProblems(problems: readonly Problem[]): Problem[] {
  const groups = Map.groupBy(problems, ({ subjects: [subject], code, level, text, cause, retry, help }) => {
    if (subject === undefined) return `${code} ${level} ${text}`;
    const generic = (words = '') => words.split(NAME_END).map((word) => (word === subject ? '*' : word));
    return JSON.stringify([level, text, generic(cause), retry, generic(help)]);
  });
  return [...groups.values()].flatMap((group) => {
    const times = group.flatMap(({ sinceMs }) => sinceMs ?? []);
    const subjects = [...new Set(group.flatMap((each) => each.subjects))];
    const since = times.length === 0 ? {} : { sinceMs: times.reduce((one, other) => Math.min(one, other)) };
    return group.slice(0, 1).map((first) => ({ ...first, subjects, ...since }));
  });
}
