import { headlineOf, levelOf, problemsOf, type StatusReport } from '@holdfast/client';
import { isUnheard, listed } from '@holdfast/health';

/** The exit codes of a Nagios-style monitoring plugin. */
export const CHECK_EXIT = { well: 0, warning: 1, critical: 2, unknown: 3 } as const;

/** Returns the monitoring plugin exit code for the cluster's health. */
export function checkExit(status: StatusReport): number {
  if (isUnheard(status)) return CHECK_EXIT.unknown;
  const level = levelOf(problemsOf(status));
  return level === 'note' ? CHECK_EXIT.well : CHECK_EXIT[level];
}

/** Formats the status as one line: `OK`, `WARNING` or `CRITICAL`, followed by a summary. */
export function oneLineStatus(status: StatusReport): string {
  if (isUnheard(status)) return `UNKNOWN: ${headlineOf(status)}`;
  const problems = problemsOf(status).filter(({ level }) => level !== 'note');
  const level = levelOf(problems);
  const byMessage = Map.groupBy(problems, ({ subjects, text }) => (subjects.length === 0 ? '' : text));
  const texts = [...byMessage].flatMap(([message, all]) => {
    if (message === '') return all.map(({ text }) => stripSentenceEnd(text));
    const subjects = all.flatMap((each) => each.subjects);
    return [`${listed(subjects)} ${subjects.length > 1 ? (all[0]?.manyText ?? message) : message}`];
  });
  const what = texts.length === 0 || !status.quorate ? headlineOf(status) : `${listed(texts, 3)}.`;
  return `${level === 'well' ? 'OK' : level.toUpperCase()}: ${what}`;
}

/** Removes the full stop of a sentence that becomes a clause. */
export function stripSentenceEnd(text: string): string {
  return text.replace(/\.$/, '');
}
