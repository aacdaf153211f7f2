import { type CodeWith, FINDINGS, type FindingCode, type WarningLevel } from './finding-catalogue.ts';

/** The stable name of a kind of warning. */
export type WarningCode = Extract<FindingCode, CodeWith<{ source: 'status' }>>;

/** A status warning for programs, which should use the code, level and subjects because the text may change. */
export interface StatusWarning {
  /** A newer leader may send other codes. */
  readonly code: WarningCode;
  readonly level: WarningLevel;
  readonly nodes: readonly string[];
  readonly resources: readonly string[];
  /** The entry of `warnings` that this describes. */
  readonly text: string;
  /** The part of `text` that gives the cause, for clients that show it next to the resource. */
  readonly cause?: string;
  /** The start of `text`, which states what is wrong. Absent if that is the whole text. */
  readonly fact?: string;
  /** The sentences of `text` that say what to do, apart from `remedy`. */
  readonly advice?: string;
  /** The command with which `text` ends. */
  readonly remedy?: Remedy;
  /** Tells this warning from others of its code, if its subjects do not. It does not change with the text. */
  readonly key?: string;
  /** Set if the warning only records a past event: its time in epoch milliseconds. An acknowledgement removes it. */
  readonly atMs?: number;
  /** The times that `text` may state, in epoch milliseconds. A client can show them in local time instead. */
  readonly timesMs?: readonly number[];
}

/** Identifies a warning across status reports. The nodes of one about a resource change as its instances move. */
export function warningKey({ code, key, nodes, resources }: StatusWarning): string {
  return [code, ...(key !== undefined ? [key] : resources.length > 0 ? resources : nodes)].join(' ');
}

/** A command that resolves a problem or shows its details. */
export interface Remedy {
  /** The arguments of `holdfast`. A word in capitals is a placeholder. */
  readonly arguments: readonly string[];
  /** What must be true before the command is run. Wherever the command is shown, this must be shown with it. */
  readonly precondition?: string;
  /** What the command is for, such as "To turn it off". */
  readonly purpose?: string;
}

/** Returns the command line of a remedy, without its precondition. */
export function commandOf(remedy: Remedy): string {
  return ['holdfast', ...remedy.arguments].join(' ');
}

/** Returns the sentences of a warning or problem that precede its command, including the lead-in to that command. */
export function proseOf(fact: string, { advice, remedy }: Pick<StatusWarning, 'advice' | 'remedy'>): string {
  const leadIn = remedy?.precondition ?? remedy?.purpose;
  return [fact, advice, leadIn && `${leadIn}:`].filter(Boolean).join(' ');
}

/** Returns what a warning says after its fact: its advice, and its command with the lead-in. Empty if it has none. */
export function nextStepOf(warning: Pick<StatusWarning, 'advice' | 'remedy'>): string {
  return [proseOf('', warning), warning.remedy && commandOf(warning.remedy)].filter(Boolean).join(' ');
}

/** Returns a time as a warning states it. The warning must list the time in `timesMs`. */
export function instantText(atMs: number): string {
  return new Date(atMs).toISOString();
}

/** Builds a warning with the level of its code. */
export function statusWarning(
  code: WarningCode,
  fact: string,
  about: Partial<Omit<StatusWarning, 'code' | 'level' | 'text' | 'fact'>> = {},
): StatusWarning {
  const text = [fact, nextStepOf(about)].filter(Boolean).join(' ');
  const { level } = FINDINGS[code];
  return { code, level, nodes: [], resources: [], ...about, text, ...(text === fact ? {} : { fact }) };
}

/** Builds the warning about a part of the daemon that has thrown an exception. */
export function partFailedWarning(node: string, part: string, problem: string): StatusWarning {
  const fact = `An internal error occurred in ${part} on ${node} (${problem.slice(0, 200)}).`;
  const purpose = 'Undo any change that may have caused it, and send a bug report with the output of';
  return statusWarning('PART_FAILED', `${fact} That part is retried, and services keep running.`, {
    nodes: [node],
    cause: part,
    remedy: { purpose, arguments: ['report'] },
  });
}

interface WarningFields {
  readonly warnings: readonly string[];
  readonly warningDetails?: readonly StatusWarning[];
  readonly advice?: readonly string[];
}

/** Builds the fields of a status report that carry these warnings. */
export function warningFields(warningDetails: readonly StatusWarning[]): Required<WarningFields> {
  return {
    warnings: warningDetails.map(({ text }) => text),
    warningDetails,
    advice: warningDetails.filter(({ level }) => level === 'note').map(({ text }) => text),
  };
}

/** Returns the warnings of a status. */
export function warningsOf({ warningDetails = [] }: WarningFields): StatusWarning[] {
  return [...warningDetails];
}
