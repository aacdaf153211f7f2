import type { ConfigurationDraft } from '@holdfast/formats';
import {
  dataPositionFromText,
  PRIMARY_ALONE,
  type ReplicationRecord,
  type StagedData,
} from '@holdfast/replication';
import { editConfiguration } from '../configuration/edit-configuration.ts';
import { missingPart } from './complete-database.ts';
import type { DatabaseJob } from './database-job.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { putRecord, recordIn } from './record-edits.ts';

/*
 * The steps by which a restore or an upgrade makes staged data the database. The record is replaced, never deleted: no
 * other data can be promoted meanwhile, and with `synchronous=strict` the first commit already waits for a replica.
 */

/** Staged data has been started on trial, so its promotion takes seconds. */
const PROMOTION_MS = 180_000;

/** Demotes the primary. If the command fails or is killed before `switchTo`, the cluster promotes it again. */
export async function pauseDatabase(procedure: DatabaseProcedure): Promise<void> {
  procedure.log(`stopping the primary; ${procedure.id} is unavailable from now on`);
  await procedure.keep({ noPrimary: true });
}

/**
 * Makes the record name the staged data on a node, in one transaction with any further change.
 * @param change returns the further fields of the record; it throws if the present record rules the switch out
 */
export async function switchTo<Staged extends StagedData>(
  procedure: DatabaseProcedure,
  {
    node,
    staged,
    job,
  }: { readonly node: string; readonly staged: Staged; readonly job: DatabaseJob<Staged> },
  change: (
    present: ReplicationRecord,
    draft: ConfigurationDraft,
  ) => Pick<ReplicationRecord, 'superseded' | 'hasHadReplica'> & { readonly unfinished: string },
): Promise<void> {
  const { client, id } = procedure;
  const operation = 'stopping the primary';
  await procedure.step(operation, {
    failure: (now) => now.offlineProblem(node),
    missing: (now) => (now.hasWriter ? 'the primary is still running' : undefined),
  });
  // No further command can begin while the primary is kept down.
  await job.confirm(staged, (problem) => procedure.failure('the switch to the new data', problem));
  const edit = (draft: ConfigurationDraft) => {
    const present = recordIn(draft.configuration(), id);
    const since = dataPositionFromText(staged.position);
    if (!present || !since) throw procedure.failure(operation, 'the replication record cannot be read');
    const { revision, term, hasHadReplica } = present;
    putRecord(draft, id, {
      revision,
      term: term + 1,
      primary: node,
      since,
      acknowledgement: PRIMARY_ALONE,
      ...(hasHadReplica !== undefined && { hasHadReplica }),
      shutdown: staged.shutdown,
      promotions: [],
      ...change(present, draft),
    });
  };
  await editConfiguration(client, edit, { isChecked: false });
}

/**
 * Has the data that the record names promoted. Returns at once if it has been.
 * @param fail makes the error for a failure of the instance or its node
 */
export async function promoteStaged(
  procedure: DatabaseProcedure,
  fail: (problem: string) => Error,
): Promise<DatabaseState> {
  const before = await procedure.read();
  const node = before.record?.primary ?? '';
  const wait = (missing: (now: DatabaseState) => string | undefined) =>
    procedure.step('the promotion of the new data', {
      waitMs: PROMOTION_MS,
      missing: (now) => {
        // After the first promotion, the data is that of an ordinary database, which may fail over.
        if (now.record?.unfinished === undefined && now.primary !== undefined) return undefined;
        const problem = now.failureSince(before, node);
        if (problem !== undefined) throw fail(problem);
        return missing(now);
      },
    });
  if (before.record?.unfinished !== undefined) {
    // Until then, the promotion scores are those of the former data.
    await procedure.keep({ noPrimary: true });
    await wait((now) => {
      const { verified, cutAt, trouble } = now.reportOf(node) ?? {};
      const isReady = (verified && cutAt === now.record?.revision) || now.record?.unfinished === undefined;
      return isReady ? undefined : (trouble ?? `the new data on ${node} is not ready`);
    });
    await procedure.keep({ onlyPrimary: node });
  }
  const state = await wait(() => `${node} is not promoted yet`);
  await procedure.keep(undefined);
  return state;
}

/** Waits until these nodes replicate the new data. @throws HoldfastError */
export async function awaitNewReplicas(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  nodes: readonly string[],
): Promise<DatabaseState> {
  const operation = 'building the replicas';
  procedure.log(`${before.primary} is the primary; ${operation}`);
  return procedure.step(operation, {
    missing: (now) => {
      const problem = nodes.map((node) => now.failureSince(before, node)).find(Boolean);
      if (problem !== undefined) throw procedure.unfinished(operation, problem);
      return now.obstacle ?? missingPart(now, nodes);
    },
  });
}
