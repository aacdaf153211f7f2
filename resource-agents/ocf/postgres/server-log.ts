import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import type { Damage } from '../../shared/database/known-damage.ts';

/** The errors of a start have no SQLSTATE of their own, so a server whose log is to be judged gets this setting. */
export const UNTRANSLATED = 'lc_messages=C';
/** Only this much of the end of the log is read, since the cause of a failure is there. */
const MAX_BYTES = 64 * 1024;
/** The only startup errors that are certain to lie in the data. A rebuild would cure no other. */
const DAMAGE_ERRORS: readonly (readonly [Damage, RegExp])[] = [
  ['diverged', /^requested timeline \d+ (is not a child|does not contain minimum recovery point)/],
  ['diverged', /^unexpected (previous )?timeline ID/],
  ['log-removed', /^WAL was generated with "?wal_level=minimal/],
  ['corrupt', /^could not locate (a valid|required) checkpoint record/],
  [
    'corrupt',
    /^(WAL contains references to invalid pages|invalid page in block|incorrect checksum in control file)/,
  ],
  ['corrupt', /^(control file contains invalid|WAL ends before|replication checkpoint has wrong)/],
  ['corrupt', /^(replication slot file .* has (wrong|corrupted)|checksum mismatch for replication slot)/],
];

/** Fatal errors of the WAL receiver and of sessions, which do not stop the server. */
const HARMLESS_ERRORS = /primary server|WAL stream|^the database system is|^terminating /;

/** Returns the current size of a log file, which is the offset of later messages. */
export function endOfServerLog(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Searches the log file from an offset for the error that has stopped the server. */
export function fatalErrorInLog(path: string, from: number): string | undefined {
  return fatalErrorsIn(readTail(path, from)).at(-1);
}

/** Returns the damage for which a server has exited. @throws AgentError for every other cause, known or not */
export function damageInLog(path: string, from: number): Damage {
  const damage = damageIn(readTail(path, from));
  if (damage !== undefined) return damage;
  throw new AgentError(
    `the server failed to start: ${fatalErrorInLog(path, from) ?? `see ${path} and the server log`}`,
  );
}

/** Searches server output for a fatal error that shows damage to the data. */
export function damageIn(log: string): Damage | undefined {
  const errors = fatalErrorsIn(log);
  return DAMAGE_ERRORS.find(([, pattern]) => errors.some((each) => pattern.test(each)))?.[0];
}

function fatalErrorsIn(log: string): string[] {
  const reasons = [...log.matchAll(/(?:FATAL|PANIC): +(?:[0-9A-Z]{5}: )?(.+)/g)].map(
    ([, reason = '']) => reason,
  );
  return reasons.filter((reason) => !HARMLESS_ERRORS.test(reason));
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
