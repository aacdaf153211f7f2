// Entry point of the worker thread that checks changes and other planned work.
import { awaitReports, type CheckSource, checkChange, checkCosts, withoutNode } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import type { ChangeVerdict } from '@holdfast/protocol';
import { serveTasks } from '../threads/serve-tasks.ts';
import type { CheckQuery, CheckTask } from './change-guard.ts';

serveTasks<CheckTask, CheckQuery>(async (configuration, { work, options }, ask): Promise<ChangeVerdict> => {
  const query = <T>(each: CheckQuery) => ask(each) as Promise<T>;
  const source: CheckSource = {
    status: (given) => query({ kind: 'status', ...(given?.leader && { ofLeader: true }) }),
    preview: (change) =>
      // A change that had to be sent in parts does not fit into a request to the leader.
      'parts' in work && change !== undefined
        ? Promise.reject(new HoldfastError('REQUEST_TOO_LARGE'))
        : query({ kind: 'preview', change }),
    describeAgents: (agents) => query({ kind: 'agents', agents }),
    machines: (agents) => query({ kind: 'machines', agents }),
    databaseSetup: (step) => query({ kind: 'database', step }),
  };
  if ('change' in work) return checkChange(source, configuration, work.change, options);
  if ('parts' in work) {
    const operations = work.parts.flatMap((part): unknown[] => JSON.parse(part));
    return checkChange(source, configuration, { operations }, options);
  }
  // Without a leader or a report nothing is promoted, and a daemon must still be able to stop.
  const preview = await awaitReports(source).catch(() => undefined);
  if (!preview) return {};
  const after = await withoutNode(preview.now, work.leaving);
  return { warnings: await checkCosts(source, { ...preview, after, unreported: [] }, options.accept) };
});
