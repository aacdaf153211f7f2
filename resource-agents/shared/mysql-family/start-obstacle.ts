import { existsSync } from 'node:fs';
import type { ReplicationBoard } from '@holdfast/agent-sdk';
import { diskFullReason } from '../database/disk-space.ts';
import { dataEntries } from '../database/set-aside.ts';
import { hasDatabase } from './data-directory.ts';
import type { Context } from './flavor.ts';
import { foreignLogsReason, releaseLogs } from './log-owner.ts';
import { binaryLogIndex, forgetParts, missingFilesReason } from './missing-files.ts';
import { hasSpaceToStart, readVerbatimOptions } from './server.ts';
import { volumesOf } from './volumes.ts';

/**
 * Returns why the server must not start now. Without a replication record, the data is new, adopted or restored, and is
 * taken as it is. @throws AgentError
 */
export async function findStartObstacle(
  context: Context,
  board: ReplicationBoard,
  { hasPrimary }: { readonly hasPrimary: boolean },
): Promise<string | undefined> {
  const { datadir } = context.parameters;
  if (!hasSpaceToStart(context)) return diskFullReason(...volumesOf(context));
  const options = await readVerbatimOptions(context);
  const index = binaryLogIndex(context, options);
  if (!(await board.readRecord())) {
    releaseLogs(index);
    return void forgetParts(context);
  }
  if (hasDatabase(context)) return missingFilesReason(context, options) ?? foreignLogsReason(context, index);
  // A new database would write to those logs, and lend its GTIDs to the old one once that is mounted again.
  if (index !== undefined && dataEntries(datadir).length === 0 && existsSync(index))
    return `${datadir} is empty, although ${index} exists: mount its volume, or run \`holdfast db reinit\``;
  return hasPrimary
    ? undefined
    : `${datadir} has no data, and there is no primary to copy it from: mount its volume`;
}
