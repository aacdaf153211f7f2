import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { unlessAbsent } from '@holdfast/agent-sdk';

/** Only this much of the end of the log is read, since the cause of a failure is there. */
const MAX_BYTES = 64 * 1024;
/** Startup errors caused by the environment rather than the data, which a rebuild would not fix. */
const ENVIRONMENT_ERRORS = new RegExp(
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
const RECEIVER_ERRORS = /primary server|WAL stream/;

/** Returns the current size of a log file, which is the offset of later messages. */
export function endOfServerLog(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Searches the log file from an offset for a fatal error that is not caused by the data. */
export function environmentErrorInLog(path: string, from: number): string | undefined {
  return environmentErrorIn(readTail(path, from));
}

/** Searches server output for a fatal error that is not caused by the data. */
export function environmentErrorIn(log: string): string | undefined {
  const reasons = [...log.matchAll(/(?:FATAL|PANIC): +(.+)/g)].map(([, reason]) => reason);
  return reasons.find((reason = '') => ENVIRONMENT_ERRORS.test(reason) && !RECEIVER_ERRORS.test(reason));
}

/** Returns the first message about an invalid configuration, because the last one does not name the error. */
export function configErrorIn(output: string): string {
  return /: {2}(.+)/.exec(output)?.[1] ?? output.trim();
}

function readTail(path: string, from: number): string {
  const file = unlessAbsent(() => openSync(path, 'r'));
  if (file === undefined) return '';
  try {
    const { size } = fstatSync(file);
    const start = Math.max(from, size - MAX_BYTES);
    const bytes = Buffer.alloc(Math.max(0, size - start));
    return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, start));
  } finally {
    closeSync(file);
  }
}
