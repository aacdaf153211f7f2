import type { ClusterView } from './cluster-view.ts';
import { maintainLogicalSlots } from './logical-slots.ts';
import { maintainMemberSlots } from './member-slots.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

/** Maintains the replication slots of this server. A failure is logged, and the next monitor tries again. */
export async function maintainSlots(context: Context, view: ClusterView, facts: ServerStatus): Promise<void> {
  for (const maintain of [maintainMemberSlots, maintainLogicalSlots])
    await maintain(context, view, facts).catch((error: Error) =>
      context.log('warn', `cannot maintain the replication slots: ${error.message}`),
    );
}
