import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';
import { isEmpty } from './data-directory.ts';
import type { Context } from './flavor.ts';

/*
 * A server takes its GTIDs from its binary logs. If those are on another volume, any data directory that is started
 * with them passes for the database that wrote them. The data directory and the logs therefore hold the same token.
 */

const TOKEN = 'holdfast-logs';

/** Marks the logs of a running server as its own. An empty database is left out, because a copy replaces its files. */
export function claimLogs(context: Context, index: string): void {
  if (isEmpty(context)) return;
  const claim = read(claimOf(index));
  if (claim !== undefined && claim === read(tokenOf(context))) return;
  // In this order, an interruption never leaves a claim without its token.
  releaseLogs(index);
  const token = randomUUID();
  for (const path of [tokenOf(context), claimOf(index)]) replaceFileSync(path, token);
}

export function releaseLogs(index: string | undefined): void {
  if (index !== undefined) rmSync(claimOf(index), { force: true });
}

/** Returns why the data directory must not be started with the logs of this index. */
export function foreignLogsReason(context: Context, index: string | undefined): string | undefined {
  const claim = index && read(claimOf(index));
  if (!claim || claim === read(tokenOf(context))) return undefined;
  const { datadir } = context.parameters;
  return `${datadir} holds another database than the one that wrote ${index}: check the mounts, or run \`holdfast db reinit\``;
}

function claimOf(index: string): string {
  return `${index}.holdfast`;
}

function tokenOf({ parameters }: Context): string {
  return join(parameters.datadir, TOKEN);
}

function read(path: string): string | undefined {
  return unlessAbsent(() => readFileSync(path, 'utf8'));
}
