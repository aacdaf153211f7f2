import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError } from '@holdfast/agent-sdk';
import { Addresses } from '../../shared/mysql-family/addresses.ts';
import { findProgram, identityOf } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { TRANSFER_MS } from '../../shared/mysql-family/seed-replica.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { acceptPrimary, receiveFrames } from './backup-channel.ts';
import { readBackupInfo } from './backup-position.ts';
import { publishRequest, withdrawRequest } from './backup-requests.ts';
import { exitOf } from './child-exit.ts';
import type { Context } from './parameters.ts';
import { readState } from './read-state.ts';

/** Milliseconds allowed for the primary's next monitor to see the request and connect. */
const CONNECT_WAIT_MS = 20_000;
const CHECK_MS = 2000;
/** Timeout in milliseconds for a position lookup, which scans a binary log file from its start. */
const SCAN_MS = 300_000;
/** Queries the settings that must match for data files to be portable between two servers. */
const FORMAT = `
select concat('version ', substring_index(@@version, '.', 2), ', innodb_page_size ', @@innodb_page_size,
  ', lower_case_table_names ', @@lower_case_table_names) as format`;

/** Fills a directory with a prepared backup of the primary, and returns its GTID position. @throws Error */
export async function receiveBackup(
  context: Context,
  primary: SqlClient,
  directory: string,
): Promise<string> {
  const [tool, mbstream] = [findProgram(context, 'mariadb-backup'), findProgram(context, 'mbstream')];
  const [own, other] = await Promise.all([new Sql(context).query(FORMAT), primary.query(FORMAT)]);
  if (own.format !== other.format)
    throw new AgentError(`the primary has ${other.format}, but this node has ${own.format}`);
  const options = { ...(await identityOf(context)), cwd: directory, timeout: TRANSFER_MS };
  const socket = await requestBackup(context, primary);
  const extract = spawn(mbstream, ['-x'], { ...options, stdio: ['pipe', 'ignore', 'pipe'] });
  // Pipe errors are reported by the failed write.
  extract.stdin.on('error', () => undefined);
  const extracted = exitOf('mbstream', extract);
  try {
    await Promise.all([extracted, receiveFrames(socket, extract.stdin).then(() => extract.stdin.end())]);
  } finally {
    socket.destroy();
    extract.kill('SIGKILL');
  }
  const prepare = [
    `--defaults-file=${join(directory, 'backup-my.cnf')}`,
    '--prepare',
    `--target-dir=${directory}`,
  ];
  await exitOf('mariadb-backup', spawn(tool, prepare, { ...options, stdio: ['ignore', 'ignore', 'pipe'] }));
  // Ask the primary for the GTID: the one from mariadb-backup omits domains written under an earlier server ID.
  const { file, offset } = readBackupInfo(directory);
  const lookup = `select coalesce(binlog_gtid_pos(${quoted(file)}, ${offset}), '') as position`;
  return (await primary.query(lookup, SCAN_MS)).position ?? '';
}

async function requestBackup(context: Context, primary: SqlClient): Promise<Socket> {
  const address = await new Addresses(context).of(context.nodeName ?? '');
  if (address === undefined) throw new AgentError('the address of this node is unknown');
  const request = { address, token: randomBytes(32).toString('hex') };
  try {
    return await acceptPrimary(context, request, async (signal) => {
      await publishRequest(context, request);
      for (const endMs = performance.now() + CONNECT_WAIT_MS; performance.now() < endMs;) {
        await sleep(CHECK_MS, undefined, { signal });
        // Give up on a demotion. The primary's monitor cannot serve the request, and the demotion may be waiting for
        // this replica.
        if (!(await readState(primary)).isWritable) throw new AgentError('the primary is being demoted');
      }
      const place = `${address} port ${context.parameters.backup_port}`;
      throw new AgentError(`the primary did not connect to ${place} within ${CONNECT_WAIT_MS / 1000} s`);
    });
  } finally {
    await withdrawRequest(context);
  }
}
