import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { AgentError, replication } from '@holdfast/agent-sdk';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { quoted } from '../../shared/mysql-family/sql.ts';
import { binlogStateAt, includes, isAmbiguous, positionOf } from './gtid.ts';
import { readState } from './read-state.ts';

/** Prefixes of mariadb-backup's metadata files. The second is used since MariaDB 11.1. */
export const INFO_PREFIXES = ['xtrabackup_', 'mariadb_backup_'];

/** The server reads the binary log from the start of the file. */
const SCAN_MS = 120_000;

/** The source's binary log position at the time of a backup. */
export interface BackupInfo {
  readonly file: string;
  readonly offset: bigint;
  readonly gtid: string;
}

/** Reads a backup's position. @throws AgentError unless it is a full, prepared backup with a position */
export function readBackupInfo(directory: string): BackupInfo {
  const read = (name: string) => {
    const path = INFO_PREFIXES.map((prefix) => join(directory, `${prefix}${name}`)).find(existsSync);
    return path === undefined ? '' : readFileSync(path, 'utf8');
  };
  if (!existsSync(join(directory, 'mysql')))
    throw new AgentError('the restored backup is not a MariaDB data directory');
  if (/^backup_type = (full-backuped|incremental)/m.test(read('checkpoints')))
    throw new AgentError('the backup is not prepared; run mariadb-backup --prepare on it');
  if (/^partial = Y/m.test(read('info'))) throw new AgentError('the backup is partial');
  // `--copy-back` restores only the `info` file, so fall back to that.
  const [, file, offset, gtid] =
    /^(\S+)\s+(\d+)\s+(\d+-\d+-\d+\S*)/.exec(read('binlog_info')) ??
    /^binlog_pos = filename '(.+)', position '(\d+)', GTID of the last change '(\d.*)'/m.exec(read('info')) ??
    [];
  if (!file || !offset || !gtid) throw new AgentError('the backup has no GTID position');
  return { file, offset: BigInt(offset), gtid };
}

/** @throws AgentError if a backup's GTIDs do not identify its database, and none of the servers has written its log */
export async function requireKnownSource(
  servers: readonly SqlClient[],
  { file, offset, gtid }: BackupInfo,
): Promise<void> {
  if (!isAmbiguous(gtid)) return;
  const statement = `select binlog_gtid_pos(${quoted(basename(file))}, ${offset}) as found`;
  const rows = await Promise.all(
    servers.map((each) => each.query(statement, SCAN_MS).catch(() => undefined)),
  );
  const sorted = (list = '') => list.split(',').sort().join();
  if (!rows.some((each) => sorted(each?.found) === sorted(gtid)))
    throw new AgentError(
      `the backup may be of another database, because no server has GTID ${gtid} at position ${offset} of ${file}`,
    );
}

/**
 * Returns the `gtid_binlog_state` for a replica that starts at `gtid`, and the primary's position.
 * @throws AgentError unless `gtid` is in the primary's history and its binary log has all later transactions
 */
export async function locateInHistory(
  primary: SqlClient,
  gtid: string,
): Promise<{ binlogState: string; primaryPosition: string }> {
  const now = await readState(primary);
  const state = binlogStateAt(now.binlogState, gtid);
  if (state === '') throw new AgentError('the backup has no GTID position');
  const relation = replication.compareData(positionOf(state, gtid), now.position);
  if (relation !== 'same' && relation !== 'behind')
    throw new AgentError(
      `the backup is at GTID ${gtid}, which is not in the history of the primary (${now.binlogState})`,
    );
  const { Log_name: oldest = '' } = await primary.query('show binlog events limit 1');
  const { start = '' } = await primary.query(`select binlog_gtid_pos(${quoted(oldest)}, 4) as start`);
  if (!includes(gtid, start))
    throw new AgentError(`the backup is at ${gtid}, but the binary log of the primary starts after ${start}`);
  return { binlogState: state, primaryPosition: now.gtid };
}
