import { chownSync, existsSync, lstatSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Identity, unlessAbsent } from '@holdfast/agent-sdk';
import type { CopyReport } from '@holdfast/replication';
import { replaceFileSync } from '@holdfast/store/files';
import { InitiationRecord } from './initiation-record.ts';
import type { Context } from './parameters.ts';

/** Exists in a data directory that the agent has created, or has seen in use by a member. */
const MARK = 'holdfast-member';
/** The content of that file until a member of an existing set has finished its initial sync. */
const JOINING = 'joining';
/** Only the oplog's table has this in WiredTiger's metadata. */
const OPLOG_TABLE = 'oplogKeyExtractionVersion';

/** Whether the server may start on its data directory, and whether that must first be filled from the other members. */
export type StartDecision = { readonly isJoining: boolean } | { readonly obstacle: string };

/**
 * Decides whether a start is safe. A member that has lost its data votes for any candidate, even one that lacks the
 * writes which this member has acknowledged.
 * @param reports those of the other nodes @throws AgentError if the cluster must be asked, and does not answer
 */
export async function decideStart(
  context: Context,
  reports: () => Promise<CopyReport[]>,
): Promise<StartDecision> {
  const { dbpath } = context.parameters;
  const isPresent = hasData(context);
  const journal = join(dbpath, 'journal');
  if (isPresent && lacksJournal(journal))
    return {
      obstacle: `${journal} is empty: mount its volume, or remove it to accept the loss of its writes`,
    };
  const mark = readMark(context);
  if (isPresent && (mark === undefined ? hasOplog(dbpath) : mark !== JOINING)) return { isJoining: false };
  const record = new InitiationRecord(context);
  const others = (await reports()).filter(({ node }) => node !== context.nodeName);
  if (!others.some(({ replicaSet }) => replicaSet?.id) && !(await record.isInitiated()))
    return { isJoining: false };
  if (isPresent && mark === undefined)
    return {
      obstacle: `${dbpath} holds the data of a standalone server, which a member would drop: check the mounts, or empty it`,
    };
  if (others.some(canSupplyData)) return { isJoining: true };
  return {
    obstacle:
      `${dbpath} lacks the data of the replica set, and there is no primary to copy it from: mount its volume, or ` +
      `run "holdfast configure delete ${record.name}" to create a new set`,
  };
}

/** The only other voter needs this member's vote, and no third can win with it. */
function canSupplyData({ role, replicaSet }: CopyReport): boolean {
  const voters = replicaSet?.members.filter(({ votes }) => votes) ?? [];
  const isOnlyCandidate = voters.length === 2 && voters.some(({ host }) => host === replicaSet?.self);
  return role === 'primary' || (role === 'replica' && isOnlyCandidate);
}

/** Creates and marks the data directory, unless it has data. */
export function prepareDirectory(context: Context, { uid, gid }: Identity, isJoining: boolean): void {
  const { dbpath } = context.parameters;
  if (hasData(context)) return;
  if (!existsSync(dbpath)) {
    mkdirSync(dbpath, { recursive: true, mode: 0o755 });
    if (uid !== undefined && gid !== undefined) chownSync(dbpath, uid, gid);
  }
  replaceFileSync(join(dbpath, MARK), isJoining ? JOINING : '');
}

/** Records that the data is that of a working member. A full disk only postpones this. */
export function markSynchronized(context: Context): void {
  try {
    if (hasData(context) && readMark(context) !== '')
      replaceFileSync(join(context.parameters.dbpath, MARK), '');
  } catch (error) {
    context.log('warn', (error as Error).message);
  }
}

/** Returns why a running server could not use its files after a restart, if a volume has disappeared. */
export function missingFilesReason(context: Context): string | undefined {
  const { dbpath } = context.parameters;
  const journal = join(dbpath, 'journal');
  const missing = hasData(context) ? lacksJournal(journal) && journal : dbpath;
  return missing ? `the files in ${missing} have disappeared: mount its volume` : undefined;
}

function hasData({ parameters }: Context): boolean {
  return existsSync(join(parameters.dbpath, 'WiredTiger'));
}

/** The server would silently go back to its last checkpoint. A backup may come without the directory. */
function lacksJournal(journal: string): boolean {
  if (lstatSync(journal, { throwIfNoEntry: false }) === undefined) return false;
  return !unlessAbsent(() => readdirSync(journal))?.some((name) => name.startsWith('WiredTigerLog.'));
}

/** Without the metadata, the server itself refuses to start. */
function hasOplog(dbpath: string): boolean {
  return unlessAbsent(() => readFileSync(join(dbpath, 'WiredTiger.wt')))?.includes(OPLOG_TABLE) ?? true;
}

function readMark({ parameters }: Context): string | undefined {
  return unlessAbsent(() => readFileSync(join(parameters.dbpath, MARK), 'utf8'));
}
