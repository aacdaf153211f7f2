import type { AccessQuery, AccessVerdict, RestrictedUser } from '@holdfast/access';
import type { Configuration } from '@holdfast/model';
import { TaskThread } from '../threads/task-thread.ts';

/** An ACL check as sent to the worker thread. */
export interface AccessTask {
  readonly bound: RestrictedUser;
  readonly question: AccessQuery;
}

/** Evaluates ACLs in a worker thread. They run one at a time, so that a runaway XPath fails only its own request. */
export class AccessThread extends TaskThread<AccessTask, AccessVerdict> {
  /** @param entry the worker's script */
  constructor(entry: URL) {
    super({ entry, name: 'access', operation: 'the ACL check', timeoutMs: 20_000, concurrency: 1 });
  }

  /** Queues an ACL check. @throws HoldfastError TOO_MANY_REQUESTS, or TIMEOUT if there is no result */
  check(configuration: Configuration, bound: RestrictedUser, question: AccessQuery): Promise<AccessVerdict> {
    return this.run(configuration, { bound, question });
  }
}
