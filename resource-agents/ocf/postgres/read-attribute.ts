import { ReplicationBoard } from '@holdfast/agent-sdk';
import { type CopyReport, replicaReadProblem } from '@holdfast/replication';
import type { Context } from './parameters.ts';
import { SCORE_DELAY_MS } from './reconcile-standby.ts';

const UNREADABLE = 'none';

/** Makes the attribute of the parameter `read_attribute` follow this instance's last report. @throws AgentError */
export async function publishReadability(context: Context): Promise<void> {
  if (!context.parameters.read_attribute) return;
  const own = (await new ReplicationBoard(context).reports()).find(({ node }) => node === context.nodeName);
  // The delay outlasts a switchover, in which no replica streams, and keeps the change from aborting its transition.
  await setAttribute(context, readabilityOf(own), SCORE_DELAY_MS);
}

/**
 * Withdraws the attribute at once, for an instance that starts, since it may be that of an earlier run. @throws
 * AgentError
 */
export async function withdrawReadability(context: Context): Promise<void> {
  if (context.parameters.read_attribute) await setAttribute(context, UNREADABLE, 0);
}

function readabilityOf(report: CopyReport | undefined): string {
  if (report?.role === 'primary') return 'primary';
  return report && replicaReadProblem(report) === undefined ? 'replica' : UNREADABLE;
}

async function setAttribute(context: Context, value: string, delayMs: number): Promise<void> {
  const name = context.parameters.read_attribute ?? '';
  await context.runChecked('attrd_updater', [
    '--name',
    name,
    '--update',
    value,
    '--delay',
    `${delayMs / 1000}s`,
  ]);
}
