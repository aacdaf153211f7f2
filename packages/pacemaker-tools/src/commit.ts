import { ConfigurationDraft, commitEdit, type EditTarget } from '@holdfast/formats';
import { type Configuration, changeToJson, HoldfastError } from '@holdfast/model';
import { type Cluster, failure, readBarrier } from './cluster.ts';

/** Commits an edit through `commitEdit`, and waits until this node has applied it. @throws CommandFailure */
export async function commit(
  cluster: Cluster,
  edit: (before: Configuration) => Configuration,
  shouldRetry?: EditTarget['shouldRetry'],
): Promise<void> {
  const target: EditTarget = {
    shouldRetry,
    async read(attempt) {
      if (attempt > 1) await readBarrier(cluster);
      return cluster.configuration();
    },
    async commit(change) {
      const response = await cluster.request({
        kind: 'change',
        change: changeToJson(change),
        origin: 'agent',
      });
      if (response.ok) return readBarrier(cluster);
      const { code, details } = response.error;
      throw code === 'CONFIG_CONFLICT' ? new HoldfastError(code, details) : failure(response.error);
    },
  };
  await commitEdit(target, edit).catch((error: unknown) => {
    throw error instanceof HoldfastError && error.code === 'CONFIG_CONFLICT'
      ? failure(error.toJSON())
      : error;
  });
}

/** Commits an edit of a draft, and returns the message from its last attempt. @throws CommandFailure */
export async function commitDraft(
  cluster: Cluster,
  edit: (draft: ConfigurationDraft) => string,
): Promise<string> {
  let message = '';
  await commit(cluster, (before) => {
    const draft = new ConfigurationDraft(before);
    message = edit(draft);
    return draft.configuration();
  });
  return message;
}
