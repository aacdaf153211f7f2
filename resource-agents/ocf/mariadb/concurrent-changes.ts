import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { AgentError } from '@holdfast/agent-sdk';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import type { SqlClient } from '../../shared/mysql-family/flavor.ts';
import { exitOf } from './child-exit.ts';
import type { Context } from './parameters.ts';
import type { LogPosition } from './snapshot.ts';

/*
 * A snapshot covers neither definitions nor the Aria tables in `mysql`, which hold the accounts and routines. A change
 * of these after the snapshot may be in the dump already, and replication would apply it a second time.
 */

/** What a dump has read since its snapshot. */
type Part = 'definitions' | 'rows';

/** Statements that are logged like DDL, but change nothing that a dump copies. */
const HARMLESS = /^(flush|analyze|optimize|xa|(create( or replace)?|drop)\s+(\/\*!\d+ )?temporary)\b/i;
/** How a row-based log begins CREATE TABLE ... SELECT. */
const CREATE_SELECT = /^CREATE (OR REPLACE )?TABLE /;
/** After these, a name may stand for other rows or columns. Other DDL on a table makes the snapshot's query fail. */
const REDIRECTS = /\b(rename|alter)\b/i;
const COMMENTS = /^(\s|\/\*(?![!M]).*?\*\/)*/s;
/** Ends each statement in the output of `mariadb-binlog`. Only that of a client has it on a line of its own. */
const DELIMITER = '/*!*/;';
const HEADER = /^#\d{6} [^\t]* end_log_pos [^\t]*\t(\w+)/;

/**
 * Reads the binary log as a replica would, because SHOW BINLOG EVENTS blocks while commits wait for a replica.
 * @throws AgentError if it has a change after the snapshot that may have reached this part of the dump
 */
export async function requireUnchanged(
  context: Context,
  { connection: { args, env } }: SqlClient,
  { file, offset }: LogPosition,
  part: Part,
): Promise<void> {
  // The program saves the file of each LOAD DATA.
  const loaded = mkdtempSync(join(tmpdir(), 'holdfast-binlog-'));
  const range = ['--read-from-remote-server', `--start-position=${offset}`, '--to-last-log', file];
  try {
    const reader = spawn(
      findProgram(context, 'mariadb-binlog'),
      [...args, '--base64-output=decode-rows', `--local-load=${loaded}`, ...range],
      { env: { ...context.environment, ...env }, stdio: ['ignore', 'pipe', 'pipe'] },
    );
    const [change] = await Promise.all([
      findChange(createInterface({ input: reader.stdout }), part),
      exitOf('mariadb-binlog', reader),
    ]);
    if (change !== undefined)
      throw new AgentError(
        `${change} ran during the dump, which is therefore repeated; mariadb-backup allows that`,
      );
  } finally {
    rmSync(loaded, { recursive: true });
  }
}

/** Names the first such change in the output of `mariadb-binlog`, without its text, which may have a password. */
export async function findChange(
  lines: AsyncIterable<string> | Iterable<string>,
  part: Part,
): Promise<string | undefined> {
  let found: string | undefined;
  for await (const { text, isInTransaction, mayUseSystem } of statementsIn(lines)) {
    const isDdl = isInTransaction ? CREATE_SELECT.test(text) : !HARMLESS.test(text);
    if (isDdl && (part === 'definitions' || REDIRECTS.test(text)))
      found ??= /^\w+(\s\w+)?/.exec(text)?.[0].toUpperCase() ?? 'DDL';
    // A transaction of InnoDB ends with an Xid event instead.
    if (part === 'definitions' && mayUseSystem && text === 'COMMIT') found ??= 'a write to the schema mysql';
  }
  return found;
}

/** Yields the Query events. `mayUseSystem`: their transaction has named the schema `mysql` so far, or runs in it. */
async function* statementsIn(lines: AsyncIterable<string> | Iterable<string>) {
  let [isInTransaction, namesSystem, isInSystem] = [false, false, false];
  let query: string[] | undefined;
  for await (const line of lines) {
    const event = query ? undefined : HEADER.exec(line)?.[1];
    if (event === 'GTID') [isInTransaction, namesSystem] = [false, false];
    namesSystem ||= /\bmysql`?\./.test(line);
    if (event?.startsWith('Query')) query = [];
    else if (!query) isInTransaction ||= /^(START TRANSACTION|BEGIN|XA START)/.test(line);
    else if (line === DELIMITER) {
      const text = query.join('\n').replace(COMMENTS, '');
      yield { text, isInTransaction, mayUseSystem: namesSystem || isInSystem };
      query = undefined;
    } else if (query.length > 0 || !line.endsWith(DELIMITER)) query.push(line);
    else if (line.startsWith('use ')) isInSystem = line.startsWith('use `mysql`');
  }
}
