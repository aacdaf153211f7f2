import { localAttributes } from '@holdfast/pacemaker-tools';
import type { DaemonView } from '@holdfast/protocol';
import { inspectableDatabases, replicaReportToText } from '@holdfast/replication';
import type { AgentActions } from '../lifecycle/daemon-view.ts';

/** Timeout of the agent's `inspect` action, in milliseconds. */
export const INSPECT_TIMEOUT_MS = 20_000;

/** Has the agent of a database describe this host's data. Returns an encoded report, which explains any failure. */
export async function inspectData(cluster: DaemonView & AgentActions, id: string): Promise<string> {
  const unknown = (trouble: string) =>
    replicaReportToText({ node: '', role: 'stopped', atMs: Date.now(), trouble });
  const database = inspectableDatabases(cluster.configuration().configuration).find((each) => each.id === id);
  if (!database) return unknown(`${id} is not a database that can be inspected`);
  const attributes = await localAttributes(cluster, id, 'inspect');
  const result = await cluster.runAgent({
    ...database.agent,
    resource: id,
    operation: 'inspect',
    intervalMs: 0,
    isWatched: true,
    timeoutMs: INSPECT_TIMEOUT_MS,
    attributes: { ...attributes, CRM_meta_timeout: String(INSPECT_TIMEOUT_MS) },
  });
  if (result.rcCode === 0 && result.output) return result.output.trim();
  return unknown(`the data could not be inspected: ${result.exitReason ?? `exit code ${result.rcCode}`}`);
}
