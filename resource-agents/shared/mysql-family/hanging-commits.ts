import { readFileSync, statSync } from 'node:fs';
import { uptime } from 'node:os';
import { resolve } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { storagePatienceMs } from '../database/slow-servers.ts';
import { type Context, readRunFile, type SqlClient, writeRunFile } from './flavor.ts';

const FILE = '.progress';
const STATES = `
select coalesce(group_concat(distinct state separator ';'), '') as states, @@global.log_bin_index as log_index
from information_schema.processlist where time > 0 and command in ('Query', 'Execute', 'Killed')`;

/**
 * The states of a session that cannot commit. The first match names the cause, because other commits queue behind the
 * one that waits. `isLocal` says that another node would not have the same problem.
 */
const CAUSES = [
  { state: /^Waiting for someone to free space/, isLocal: true, reason: 'the server waits for disk space' },
  { state: /^Waiting for semi-sync ACK/, isLocal: false, reason: 'no replica acknowledges them' },
  {
    state: /^Waiting for (global read|commit|backup) lock/,
    isLocal: false,
    reason: 'a session holds a global lock: end the backup or the FLUSH TABLES WITH READ LOCK',
  },
  {
    // MySQL's state `query end` proves nothing, because a rollback has it too.
    state: /^(waiting for handler commit|commit|writing to binlog)$/i,
    isLocal: true,
    reason: 'the server cannot write its logs: check the storage',
  },
];

export interface HangingCommits {
  readonly reason: string;
  /** Whether a replica should take over. */
  readonly needsSwitchover: boolean;
}

/** Finds sessions that wait to commit while the binary log has not grown since the previous monitor. */
export async function findHangingCommits(
  context: Context,
  sql: SqlClient,
  gtid: string,
): Promise<HangingCommits | undefined> {
  const { states = '', log_index: index = '' } = await sql.query(STATES);
  const progress = `${gtid} ${newestLogBytes(context, index)}`;
  const [before, since] = (readRunFile(context, FILE) ?? '').split('\n');
  const waiting = progress === before ? states.split(';') : [];
  const cause = CAUSES.find(({ state }) => waiting.some((each) => state.test(each)));
  const sinceSeconds = Number(since || uptime());
  writeRunFile(context, FILE, `${progress}\n${cause?.isLocal ? sinceSeconds : ''}`);
  const isLasting = uptime() - sinceSeconds > storagePatienceMs(context) / 1000;
  return cause && { reason: cause.reason, needsSwitchover: cause.isLocal && isLasting };
}

/** A large commit makes progress without a new GTID. The statements that show this size wait for that commit. */
function newestLogBytes({ parameters: { datadir } }: Context, index: string): number | undefined {
  return unlessAbsent(() => {
    const newest = readFileSync(resolve(datadir, index), 'utf8').trim().split('\n').at(-1) ?? '';
    return statSync(resolve(datadir, newest)).size;
  });
}
