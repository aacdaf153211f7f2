import { ReplicationBoard } from '@holdfast/agent-sdk';
import { directoryState, isBeingCreated } from '../../shared/database/new-database.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { stopBringUp } from './bring-up.ts';
import { noteInHistory, readClusterView } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { checkRebuild } from './rehearsal-facts.ts';
import { setDataAside } from './rewind.ts';

/** Moves the data aside, unread, if `holdfast db reinit` requested it. @throws AgentError if it cannot be moved */
export async function honorReinitRequest(context: Context): Promise<void> {
  const isRequested = await new ReplicationBoard(context)
    .takeReinitRequest(() => canRebuild(context))
    .catch((error: Error) => {
      context.log('warn', `cannot check for a reinit request, so the data is kept: ${error.message}`);
      return false;
    });
  if (!isRequested) return;
  await stopBringUp(context);
  await stopPostgres(context);
  const { pgdata } = context.parameters;
  if (directoryState(pgdata) === 'empty' || isBeingCreated(pgdata)) return;
  await noteInHistory(
    context,
    `reinit was requested; moved the old data directory to ${setDataAside(context)}`,
  );
}

async function canRebuild(context: Context): Promise<boolean> {
  try {
    await checkRebuild(context, await readClusterView(context), 'requested');
    return true;
  } catch (error) {
    await noteInHistory(context, `reinit was declined; ${(error as Error).message}`);
    return false;
  }
}
