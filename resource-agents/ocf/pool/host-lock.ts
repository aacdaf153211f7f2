import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { withFileLock } from '../../shared/processes/file-lock.ts';

/**
 * Runs a task that changes kernel settings which all pools of a node share. The cluster starts and stops pools
 * concurrently, so one could otherwise restore a setting on which another has just begun to rely. @throws AgentError
 */
export async function withHostLock(runFolder: string, task: () => Promise<void>): Promise<void> {
  const file = join(runFolder, 'pools.lock');
  // Restrict the file's mode, because any user who can open it can hold the lock.
  appendFileSync(file, '', { mode: 0o600 });
  if (!(await withFileLock(file, task))) throw new AgentError(`timed out waiting for the lock ${file}`);
}
