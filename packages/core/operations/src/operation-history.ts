import { isFailedMigration, MIGRATION_CHECK } from '@holdfast/cluster-state';
import {
  type GraphAction,
  hasFailed,
  type InstanceRole,
  OCF,
  OP_STATUS,
  type OperationRecord,
  type ResourceHistory,
  recordedReload,
  roleAfter,
  stateOfExitCode,
} from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import type { AgentFacts } from './agent-metadata-cache.ts';
import { type OperationDigests, operationDigests } from './operation-digests.ts';
import type { PersistedResource } from './persisted-resource.ts';

const RELOAD = 'reload-agent';

/** Identifies one execution of an operation for its history record. */
export interface ExecutedOperation {
  readonly action: GraphAction;
  /** Name of the operation as recorded (`monitor`, `start`, ...). */
  readonly operation: string;
  readonly intervalMs: number;
  readonly callId: number;
  readonly targetRc: number;
  /** `action:transition:rc:uuid`. */
  readonly transitionKey: string;
  readonly node: string;
  /** Start time in epoch seconds. */
  readonly beganAt: number;
}

/**
 * The operation records of one resource on this node, in the CIB's layout: the last one-time operation, the last
 * failure, one record per recurring operation, and one each for `migrate_to` and `migrate_from`.
 */
export class OperationHistory {
  readonly resource: NonNullable<GraphAction['resource']>;
  /** The agent's parameter metadata, once it has been read. */
  #facts: AgentFacts | undefined;
  readonly #records = new Map<string, OperationRecord>();
  #role: InstanceRole = 'unknown';
  /** Records made before the agent's metadata was read. Their digests are completed later. */
  readonly #incomplete = new Map<string, ExecutedOperation>();
  /** Digests of the parameters that the service was started with or, failing that, found running with. */
  #started: OperationDigests | undefined;
  /** State persisted by an earlier incarnation. The first probe merges it into the history. */
  #remembered: PersistedResource | undefined;

  constructor(resource: NonNullable<GraphAction['resource']>, remembered?: PersistedResource) {
    this.resource = resource;
    this.#remembered = remembered;
  }

  /** The role of the instance. It does not depend on which records have since been replaced or removed. */
  get role(): InstanceRole {
    return this.#role;
  }

  record(requested: ExecutedOperation, reported: AgentResult, wallSeconds: number): void {
    const isReload = requested.operation === RELOAD;
    const result = isReload ? resultOfReload(reported) : reported;
    const failed =
      hasFailed(result.opStatus, result.rcCode, requested.targetRc) && !isConclusiveProbe(requested, result);
    const { id } = this.resource;
    this.#role = roleAfter(this.#role, { ...result, operation: requested.operation });
    const reloadedAs = failed ? 'monitor' : recordedReload(this.#role);
    const executed = isReload ? { ...requested, operation: reloadedAs } : requested;
    const { operation, intervalMs } = executed;
    const make = (recordId: string) => this.#make(recordId, executed, result, wallSeconds);
    this.#adoptPersisted(result);
    this.#trackRecovery(operation);
    if (this.#outdatesMigration(executed, result)) this.#forgetMigration();
    if (this.#isMigrationCheck(executed, result)) {
      // A running instance keeps its start record, which also shows that earlier failures were recovered.
      this.#put(make(`${id}${MIGRATION_CHECK}`));
      if (isRunning(result)) return;
      this.#records.delete(`${id}_migrate_from_0`);
      this.#put(make(`${id}_last_0`));
    } else if (operation.startsWith('migrate_')) {
      this.#put(make(`${id}_${operation}_0`));
    } else if (failed) {
      this.#put(make(`${id}_last_failure_0`));
      if (intervalMs === 0) this.#put(make(`${id}_last_0`));
    } else {
      this.#put(make(intervalMs > 0 ? `${id}_${operation}_${intervalMs}` : `${id}_last_0`));
      if (isReload) this.#started = operationDigests(executed.action, executed, this.#facts);
    }
  }

  /**
   * Records an operation as pending. A reload is not recorded, so that the start record still shows the resource as
   * running. Otherwise a new leader would stop the resource's dependents.
   */
  recordPending(executed: ExecutedOperation): void {
    const { id } = this.resource;
    if (executed.intervalMs > 0 || executed.operation === RELOAD) return;
    if (executed.operation === 'demote') this.#trackRecovery(executed.operation);
    const pending: AgentResult = {
      runId: 0,
      rcCode: OCF.unknown,
      opStatus: OP_STATUS.pending,
      execTimeMs: 0,
      queueTimeMs: 0,
    };
    this.#role = roleAfter(this.#role, { ...pending, operation: executed.operation });
    const isMigration = executed.operation.startsWith('migrate_');
    if (isMigration) this.forgetCheckedMigration(true);
    const recordId = isMigration ? `${id}_${executed.operation}_0` : `${id}_last_0`;
    this.#put(this.#make(recordId, executed, pending, executed.beganAt));
  }

  /** Completes the digests once the agent's metadata is known. Returns whether any record was incomplete. */
  complete(facts: AgentFacts): boolean {
    this.#facts = facts;
    for (const [recordId, executed] of this.#incomplete) {
      const record = this.#records.get(recordId);
      if (!record) continue;
      const digests = operationDigests(executed.action, executed, facts);
      if (this.#started?.opDigest !== undefined && this.#started.opDigest === record.opDigest)
        this.#started = digests;
      this.#put({ ...record, ...digests });
    }
    const completed = this.#incomplete.size > 0;
    this.#incomplete.clear();
    return completed;
  }

  /** Removes the record of a cancelled recurring operation. */
  forgetRecurring(operation: string, intervalMs: number): void {
    this.#records.delete(`${this.resource.id}_${operation}_${intervalMs}`);
  }

  /**
   * Keeps the record of a promotion that followed a failure when a demotion replaces it. The promotion proves that the
   * failure was recovered and the demotion does not, so the policy engine would otherwise recover again.
   */
  #trackRecovery(operation: string): void {
    const { id } = this.resource;
    const last = this.#records.get(`${id}_last_0`);
    const failure = this.#records.get(`${id}_last_failure_0`);
    if (operation === 'start' || operation === 'stop') this.#records.delete(`${id}_promote_0`);
    else if (
      operation === 'demote' &&
      failure &&
      last?.operation === 'promote' &&
      last.callId > failure.callId
    )
      this.#put({ ...last, id: `${id}_promote_0` });
  }

  /**
   * Returns true if a result shows that the instance has been started or stopped since its migration. Its absence here
   * then no longer means that it has arrived on the target.
   */
  #outdatesMigration(executed: ExecutedOperation, result: AgentResult): boolean {
    const { id } = this.resource;
    const last = this.#records.get(`${id}_last_0`);
    // The result of an action by hand is recorded as that of a probe.
    const begun = last?.opStatus === OP_STATUS.pending ? last.operation : undefined;
    if ([executed.operation, begun].some((each) => each === 'start' || each === 'stop')) return true;
    const hasStayed = this.#records.get(`${id}${MIGRATION_CHECK}`)?.rcCode === OCF.ok;
    return hasStayed && isConclusiveProbe(executed, result) && !isRunning(result);
  }

  #isMigrationCheck(executed: ExecutedOperation, result: AgentResult): boolean {
    const migration = this.#records.get(`${this.resource.id}_migrate_to_0`);
    return migration !== undefined && isFailedMigration(migration) && isConclusiveProbe(executed, result);
  }

  /**
   * Removes a failed `migrate_to` whose outcome on this node is known, and returns whether there was one. Unless
   * another migration starts, a probe that found the instance gone is kept: the leader needs it to judge the target.
   */
  forgetCheckedMigration(isSuperseded = false): boolean {
    const { id } = this.resource;
    const check = this.#records.get(`${id}${MIGRATION_CHECK}`);
    if (!check) return false;
    if (isSuperseded || check.rcCode === OCF.ok) this.#records.delete(check.id);
    return this.#records.delete(`${id}_migrate_to_0`);
  }

  /** Removes the migration records, which a later start or stop on this node has made obsolete. */
  #forgetMigration(): void {
    const { id } = this.resource;
    this.#records.delete(`${id}${MIGRATION_CHECK}`);
    for (const half of ['migrate_to', 'migrate_from']) {
      const record = this.#records.get(`${id}_${half}_0`);
      this.#records.delete(`${id}_${half}_0`);
      if (!record || !isFailedMigration(record)) continue;
      // Keep the failure for the operator, but without the node names, so that it implies nothing about the other node.
      const { migrateSource: _source, migrateTarget: _target, ...failure } = record;
      this.#put({ ...failure, id: `${id}_last_failure_0` });
    }
  }

  forgetFailures(): void {
    this.#records.delete(`${this.resource.id}_last_failure_0`);
    this.#records.delete(`${this.resource.id}_promote_0`);
  }

  get lastFailure(): OperationRecord | undefined {
    return this.#records.get(`${this.resource.id}_last_failure_0`);
  }

  /** Whether nothing but a demotion has followed the failure of a monitor. */
  get isDemotedAfterFailure(): boolean {
    const { callId = 0, intervalMs = 0 } = this.lastFailure ?? {};
    const later = [...this.#records.values()].filter((each) => each.callId > callId);
    return intervalMs > 0 && later.length === 1 && later[0]?.operation === 'demote';
  }

  get hasFailure(): boolean {
    return this.lastFailure !== undefined;
  }

  toResourceHistory(): ResourceHistory {
    const { id, provider, type } = this.resource;
    const operations = [...this.#records.values()].sort((left, right) => left.callId - right.callId);
    return { id, class: this.resource.class, ...(provider ? { provider } : {}), type, operations };
  }

  /** Returns the state to persist for a later incarnation, or undefined if there is none. */
  toPersisted(): PersistedResource | undefined {
    if (this.#remembered) return this.#remembered;
    if (!this.#started || this.#role === 'stopped') return undefined;
    const { id, provider, type } = this.resource;
    return {
      id,
      class: this.resource.class,
      ...(provider ? { provider } : {}),
      type,
      started: this.#started,
    };
  }

  /** On the first result of this incarnation, adopts the persisted start digests unless the resource is not running. */
  #adoptPersisted({ opStatus, rcCode }: AgentResult): void {
    const remembered = this.#remembered;
    this.#remembered = undefined;
    if (remembered && (opStatus !== OP_STATUS.done || rcCode !== OCF.notRunning))
      this.#started = remembered.started;
  }

  #make(
    recordId: string,
    executed: ExecutedOperation,
    result: AgentResult,
    wallSeconds: number,
  ): OperationRecord {
    const { operation, intervalMs, action } = executed;
    const isProbe = operation === 'monitor' && intervalMs === 0;
    const record = makeRecord(recordId, this.resource.id, executed, result, wallSeconds);
    if (isProbe && this.#started) return { ...record, ...this.#started };
    if (!this.#facts) this.#incomplete.set(recordId, executed);
    const digests = operationDigests(action, executed, this.#facts);
    if (operation === 'start' || operation === 'migrate_from' || (isProbe && isRunning(result)))
      this.#started = digests;
    return { ...record, ...digests };
  }

  #put(record: OperationRecord): void {
    this.#records.set(record.id, record);
  }
}

/** Returns true for a probe that found a clean state, expected or not. It must not replace the last failure. */
function isConclusiveProbe(
  { operation, intervalMs }: ExecutedOperation,
  { opStatus, rcCode }: AgentResult,
): boolean {
  if (operation !== 'monitor' || intervalMs > 0 || opStatus !== OP_STATUS.done) return false;
  const found = stateOfExitCode(rcCode);
  return found !== undefined && found.condition !== 'failed';
}

/** A failed reload is recorded as a monitor, so its exit code must not read as a finding about the role. */
function resultOfReload(result: AgentResult): AgentResult {
  const { opStatus, rcCode, exitReason = `the reload exited with code ${rcCode}` } = result;
  const isFinding = hasFailed(opStatus, rcCode, OCF.ok) && stateOfExitCode(rcCode) !== undefined;
  return isFinding ? { ...result, rcCode: OCF.error, exitReason } : result;
}

function isRunning({ rcCode }: AgentResult): boolean {
  return stateOfExitCode(rcCode)?.active === true;
}

function makeRecord(
  recordId: string,
  resource: string,
  executed: ExecutedOperation,
  result: AgentResult,
  wallSeconds: number,
): OperationRecord {
  const { action, operation, intervalMs, transitionKey } = executed;
  const { CRM_meta_migrate_source: migrateSource, CRM_meta_migrate_target: migrateTarget } =
    action.attributes;
  return {
    id: recordId,
    operation,
    operationKey: `${resource}_${operation}_${intervalMs}`,
    intervalMs,
    callId: executed.callId,
    rcCode: result.rcCode,
    opStatus: result.opStatus,
    transitionKey,
    transitionMagic: `${result.opStatus}:${result.rcCode};${transitionKey}`,
    ...(result.exitReason ? { exitReason: result.exitReason } : {}),
    onNode: executed.node,
    lastRcChange: wallSeconds,
    ...(intervalMs === 0 ? { lastRun: executed.beganAt } : {}),
    execTimeMs: result.execTimeMs,
    queueTimeMs: result.queueTimeMs,
    ...(migrateSource === undefined ? {} : { migrateSource }),
    ...(migrateTarget === undefined ? {} : { migrateTarget }),
  };
}
