import { ConfigurationDraft, commitEdit, containsChange, type EditTarget } from '@holdfast/formats';
import { type Configuration, changeToJson, HoldfastError } from '@holdfast/model';
import { type Cluster, type CommandRequest, failure, readBarrier } from './cluster.ts';
import type { LeaderWait } from './leader-wait.ts';

interface CommitOptions {
  readonly shouldRetry?: EditTarget['shouldRetry'];
  /** Carries the commit across elections. @default the commit fails if there is no leader or the leader changes */
  readonly wait?: LeaderWait;
}

/** Commits an edit through `commitEdit`, and waits until this node has applied it. @throws CommandFailure */
export async function commit(
  cluster: Cluster,
  edit: (before: Configuration) => Configuration,
  { shouldRetry, wait }: CommitOptions = {},
): Promise<void> {
  const catchUp = () => (wait ? wait.readBarrier() : readBarrier(cluster));
  const target: EditTarget = {
    shouldRetry,
    async read(attempt) {
      if (attempt > 1) await catchUp();
      return cluster.configuration();
    },
    async commit(change, _before, after) {
      const request: CommandRequest = { kind: 'change', change: changeToJson(change), origin: 'agent' };
      const isApplied = () => containsChange(cluster.configuration().configuration, change, after);
      const response = await (wait ? wait.write(request, isApplied) : cluster.request(request));
      if (response.ok) return catchUp();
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
