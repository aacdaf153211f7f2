import { fstatSync } from 'node:fs';

/** The syslog priority of each log level, as in sd-daemon(3). */
const PRIORITIES: Readonly<Record<string, number>> = { fatal: 2, error: 3, warn: 4, info: 6, debug: 7 };

/**
 * Returns whether a file descriptor is connected to the systemd journal, by the test that systemd.exec(5) prescribes.
 * Removes JOURNAL_STREAM from the environment, because child processes write to other streams.
 */
export function takeJournalStream(environment: NodeJS.ProcessEnv, descriptor: number): boolean {
  const stream = environment.JOURNAL_STREAM;
  delete environment.JOURNAL_STREAM;
  if (stream === undefined) return false;
  try {
    const { dev, ino } = fstatSync(descriptor, { bigint: true });
    return stream === `${dev}:${ino}`;
  } catch {
    // A closed descriptor is not connected to the journal.
    return false;
  }
}

/** Prefixes a JSON log record with its priority. The journal removes the prefix, so readers still get plain JSON. */
export function withPriority(line: string): string {
  const priority = PRIORITIES[/^\{"level":"(\w+)"/.exec(line)?.[1] ?? ''];
  return priority === undefined ? line : `<${priority}>${line}`;
}
