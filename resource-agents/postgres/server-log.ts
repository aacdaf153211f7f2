import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';

/** Only this much of the end of the log is read, since the cause of a failure is there. */
const MOST_BYTES = 64 * 1024;
/** Startup errors caused by the environment rather than the data, which a rebuild would not fix. */
const SURROUNDINGS = new RegExp(
  [
    ...['TCP/IP sockets', 'Unix-domain sockets', 'lock file', 'shared memory', 'semaphores', 'No space left'],
    ...[
      'insufficient parameter settings',
      'configuration file',
      'pg_hba\\.conf',
      'certificate',
      'private key',
    ],
    // The binaries are from another major version.
    'incompatible with server',
    ...['invalid permissions', 'wrong ownership', 'could not access file "(?!base|global|pg_(?!stat_))'],
  ].join('|'),
);

/** Fatal errors of the WAL receiver, which do not stop the server. */
const OF_PRIMARY = /primary server|WAL stream/;

/** Returns the current size of a log file, which is the offset of later messages. */
export function endOfServerLog(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Searches the log file from an offset for a fatal error that is not caused by the data. */
export function problemAround(path: string, from: number): string | undefined {
  return problemIn(readEnd(path, from));
}

/** Searches server output for a fatal error that is not caused by the data. */
export function problemIn(log: string): string | undefined {
  const reasons = [...log.matchAll(/(?:FATAL|PANIC): +(.+)/g)].map(([, reason]) => reason);
  return reasons.find((reason = '') => SURROUNDINGS.test(reason) && !OF_PRIMARY.test(reason));
}

/** Returns the first message about an invalid configuration. It names the error, unlike the last one. */
export function mistakeIn(said: string): string {
  return /: {2}(.+)/.exec(said)?.[1] ?? said.trim();
}

function readEnd(path: string, from: number): string {
  try {
    const file = openSync(path, 'r');
    try {
      const { size } = fstatSync(file);
      const start = Math.max(from, size - MOST_BYTES);
      const bytes = Buffer.alloc(Math.max(0, size - start));
      return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, start));
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
