import {
  INFINITY_SCORE,
  OCF,
  OP_STATUS,
  type OperationRecord,
  stateOfExitCode,
  withoutDegradation,
} from '@holdfast/model';
import type { OnFail } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { stopAction } from '../steps/create-action.ts';
import { expectedRc } from '../steps/expected-rc.ts';
import { canFence } from '../steps/fence-action.ts';
import { adjustScore, adjustScoreEverywhere } from '../steps/locations.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import { isExpired } from './expired-failure.ts';
import { failureStrategy, isAtMost, moreSevereOnFail } from './failure-strategy.ts';
import { migrateFromFailed, migrateToFailed, migrateToSucceeded } from './migration-history.ts';
import type { OperationHistory, UnpackContext } from './unpack-context.ts';

export interface FailureState {
  lastFailure: OperationRecord | undefined;
  onFail: OnFail;
}

/** Operations whose results determine a resource's state. Nodes record a successful reload as a start. */
const STATE_TASKS: ReadonlySet<string> = new Set([
  'monitor',
  'asyncmon',
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
]);

/** Unpacks one recorded operation, updating the resource's role, its failures and the required recovery. */
export function unpackOperation(
  context: UnpackContext,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
  failures: FailureState,
): void {
  const task = record.operation;
  // Ignore other tasks, and cancelled operations whatever their exit code.
  if (!STATE_TASKS.has(task) || record.opStatus === OP_STATUS.cancelled) return;
  const history: OperationHistory = {
    resource,
    node,
    record,
    id: record.id,
    key: record.operationKey,
    task,
    intervalMs: record.intervalMs,
    callId: record.callId,
    expectedRc: expectedRc(record),
    rc: record.rcCode,
    status: record.opStatus,
  };
  const isMasked = !isBundled(resource) && isMaskedProbe(history);
  // A missing agent will not appear by itself, so a "not installed" failure never expires.
  const expired = history.status !== OP_STATUS.notInstalled && isExpired(context, history);
  remapResult(history, isMasked);
  if (isFinished(history, isMasked)) applyExitCode(context, history, failures, { expired, isMasked });
  if (expired && discardExpired(context, history, isMasked)) return;
  if (isMasked) {
    // A masked probe failure (see `isMaskedProbe`) means stopped and banned here, whatever `on-fail` says.
    resource.role = Role.stopped;
    banForHardError(history);
    context.state.failedOperations.push({ resource, node, record });
    return;
  }
  switch (history.status) {
    case OP_STATUS.pending:
      if (!hasFailedSince(record, failures.lastFailure)) unpackPending(context, history);
      return;
    case OP_STATUS.done:
      applyResult(context, history, history.rc, failures);
      return;
    case OP_STATUS.notInstalled: {
      const strategy = failureStrategy(context.state, resource, history);
      banForHardError(history);
      recordFailure(
        context,
        history,
        strategy.onFail === 'ignore' ? 'ban' : strategy.onFail,
        strategy.failRole,
        failures,
      );
      return;
    }
    case OP_STATUS.notConnected:
      if (node.isRemoteKind && node.connection?.managed) {
        node.connection.failed = true;
        node.connection.stopByFailure = true;
      }
      break;
  }
  unpackFailure(context, history, failures);
}

/** Returns whether to ignore an expired result. Only failures are ignored; a success stays valid at any age. */
function discardExpired(context: UnpackContext, history: OperationHistory, isMasked: boolean): boolean {
  const { resource, node, record } = history;
  if (isMasked && record.rcCode !== history.expectedRc) {
    // Without this probe result the resource's state is unknown, so it is probed again.
    if (resource.role <= Role.stopped) resource.role = Role.unknown;
    return true;
  }
  if (history.rc === history.expectedRc) return false;
  if (history.intervalMs === 0) return true;
  if (!node.online || node.unclean) return false;
  if (history.status !== OP_STATUS.pending) context.state.expiredRecurring.add(record);
  return true;
}

/** Statuses that a retry on the same node cannot fix, such as a missing fence device or secret. */
const HARD_STATUSES: ReadonlySet<number> = new Set([
  OP_STATUS.hard,
  OP_STATUS.noFenceDevice,
  OP_STATUS.noSecrets,
]);

/** Returns whether a node has recorded that the agent could not run. Pacemaker uses that status for other errors. */
export function isBrokenAgent(state: ClusterState, record: OperationRecord | undefined): boolean {
  return record?.opStatus === OP_STATUS.invalid && !state.pacemakerCompatible;
}

function unpackFailure(context: UnpackContext, history: OperationHistory, failures: FailureState): void {
  const { resource, record } = history;
  const isBroken = isBrokenAgent(context.state, record);
  if (isBroken && record.rcCode === OCF.notInstalled) {
    // Nothing was started, so there is no failure of the service for `on-fail` to react to.
    recordFailure(context, history, 'restart', Role.started, failures);
    banForHardError(history);
    return;
  }
  const lacksSecret =
    history.status === OP_STATUS.noSecrets && history.task !== 'start' && !context.state.pacemakerCompatible;
  if (isBroken || lacksSecret) {
    // The resource may be healthy, and without its agent or secret no stop can be confirmed (rule 20).
    if (record.rcCode === OCF.promoted) resource.role = Role.promoted;
    recordFailure(context, history, 'block', Role.started, failures);
    return;
  }
  const strategy = failureStrategy(context.state, resource, history);
  if (strategy.onFail === 'ignore' || (strategy.onFail === 'restart-container' && history.task === 'stop')) {
    // Treat the failure as if the operation had returned the expected result.
    applyResult(context, history, history.expectedRc, failures);
    resource.ignoreFailure = true;
    if (strategy.onFail === 'restart-container' && isAtMost(failures.onFail, 'restart')) {
      failures.onFail = strategy.onFail;
    }
    return;
  }
  recordFailure(context, history, strategy.onFail, strategy.failRole, failures);
  if (HARD_STATUSES.has(history.status) || isFaultOfHost(history)) banForHardError(history);
  else if (history.status === OP_STATUS.fatal) {
    adjustScoreEverywhere(context.state, banTarget(resource), -INFINITY_SCORE, 'fatal-error');
  }
}

/** A configuration error concerns only its node if that node has failed a check which another node has passed. */
function isFaultOfHost({ status, node, resource }: OperationHistory): boolean {
  return (
    status === OP_STATUS.fatal &&
    (node.status?.restrictions ?? []).some(
      (each) => each.kind === 'unready' && each.resource === resource.id && !each.isUnfenceable,
    )
  );
}

/** Returns the resource to ban after a failure: the whole clone for an anonymous instance. */
function banTarget(resource: ResourceInstance): ResourceInstance {
  const top = resource.top();
  return top.isClone && !top.unique ? top : resource;
}

function banForHardError(history: OperationHistory): void {
  adjustScore(banTarget(history.resource), history.node, -INFINITY_SCORE, 'hard-error');
}

function isProbe(history: OperationHistory): boolean {
  return history.task === 'monitor' && history.intervalMs === 0;
}

/** Returns whether a probe failed for a missing agent or invalid parameter, which counts as "not running". */
function isMaskedProbe(history: OperationHistory): boolean {
  if (!isProbe(history)) return false;
  const { rcCode, opStatus } = history.record;
  return (
    rcCode === OCF.notInstalled || rcCode === OCF.invalidParameter || opStatus === OP_STATUS.notInstalled
  );
}

/** Maps a recorded result to success or to an ordinary, hard (this node) or fatal (all nodes) failure. */
function remapResult(history: OperationHistory, isMasked: boolean): void {
  if (history.task === 'monitor')
    history.resource.degraded = stateOfExitCode(history.rc)?.condition === 'degraded';
  else if (history.task === 'start' || history.task === 'stop') history.resource.degraded = false;
  history.rc = withoutDegradation(history.rc);
  if (isMasked) {
    history.status = OP_STATUS.done;
    history.rc = OCF.notRunning;
  }
  if (!isFinished(history, isMasked)) return;
  if (history.expectedRc < 0) {
    if (history.rc !== OCF.ok && history.rc !== OCF.notRunning && history.rc !== OCF.promoted) {
      history.status = OP_STATUS.error;
    } else if (history.rc === OCF.ok) history.status = OP_STATUS.done;
  } else {
    history.status = history.rc === history.expectedRc ? OP_STATUS.done : OP_STATUS.error;
  }
  history.status = statusByCode(history);
}

/** Returns whether the operation completed, so that its exit code is the agent's or is treated as such. */
function isFinished({ record }: OperationHistory, isMasked: boolean): boolean {
  return isMasked || record.opStatus === OP_STATUS.done || record.opStatus === OP_STATUS.error;
}

function statusByCode(history: OperationHistory): number {
  const { rc, expectedRc, status, resource } = history;
  const probe = isProbe(history);
  switch (rc) {
    case OCF.ok:
      return probe && expectedRc === OCF.notRunning ? OP_STATUS.done : status;
    case OCF.notRunning:
      return probe || expectedRc === rc || !resource.managed ? OP_STATUS.done : status;
    case OCF.promoted:
      return probe && rc !== expectedRc ? OP_STATUS.done : status;
    case OCF.notConfigured:
      return OP_STATUS.fatal;
    case OCF.unimplemented:
      return history.intervalMs > 0 ? OP_STATUS.notSupported : OP_STATUS.hard;
    case OCF.notInstalled:
    case OCF.insufficientPrivileges:
    case OCF.invalidParameter:
      return OP_STATUS.hard;
    default:
      // All other codes are errors or unknown, so they are failures even if they were expected.
      return OP_STATUS.error;
  }
}

/** Applies what an exit code implies about the resource, for any operation. Expired failures are ignored. */
function applyExitCode(
  context: UnpackContext,
  history: OperationHistory,
  failures: FailureState,
  { expired, isMasked }: { expired: boolean; isMasked: boolean },
): void {
  const { resource } = history;
  switch (history.rc) {
    case OCF.notRunning:
      if (history.status !== OP_STATUS.done) return;
      resource.role = Role.stopped;
      // A masked probe did not check anything, so a resource that failed to stop may still be running.
      if (isMasked && failures.lastFailure?.operation === 'stop') return;
      // The resource was found cleanly stopped, so earlier failures no longer need recovery.
      failures.onFail = 'ignore';
      setNextRole(resource, Role.unknown, 'not running');
      return;
    case OCF.promoted:
      if (!expired || history.rc === history.expectedRc) resource.role = Role.promoted;
      return;
    case OCF.failedPromoted:
      if (!expired) resource.role = Role.promoted;
      return;
    case OCF.unimplemented:
    case OCF.notInstalled:
    case OCF.insufficientPrivileges:
    case OCF.invalidParameter:
      if (!expired && history.task === 'stop' && !canFence(context.state, history.node)) {
        resource.managed = false;
        resource.blocked = true;
      }
  }
}

/** Returns whether a pending operation has a later recorded failure, and so is no longer pending. */
function hasFailedSince(record: OperationRecord, failure: OperationRecord | undefined): boolean {
  return (
    failure !== undefined &&
    failure.operation === record.operation &&
    failure.intervalMs === record.intervalMs &&
    (failure.lastRcChange ?? 0) >= (record.lastRcChange ?? 0)
  );
}

function isBundled(resource: ResourceInstance): boolean {
  return resource.top(true).isBundle;
}

function unpackPending(context: UnpackContext, history: OperationHistory): void {
  const { resource, node } = history;
  if (history.task === 'start') {
    resource.startPending = true;
    setActive(resource);
  } else if (history.task === 'promote') {
    resource.role = Role.promoted;
  } else if (history.task === 'migrate_to' && node.unclean) {
    const target = context.state.nodesByName.get(history.record.migrateTarget ?? '');
    if (target !== undefined) stopAction(context.state, resource, target, false);
  }
  if (resource.pendingTask === undefined && (history.intervalMs !== 0 || history.task !== 'monitor')) {
    resource.pendingTask = history.task;
    resource.pendingNode = node;
  }
}

/** Sets the lowest active role: unpromoted for an instance of a promotable clone, otherwise started. */
function setActive(resource: ResourceInstance): void {
  resource.role = resource.top().promotable ? Role.unpromoted : Role.started;
}

/** Sets the role that a successful operation leads to, and clears the earlier failures that it resolves. */
function applyResult(
  context: UnpackContext,
  history: OperationHistory,
  rc: number,
  failures: FailureState,
): void {
  const { resource, task } = history;
  let clearsFailures = false;
  if (rc === OCF.notInstalled) {
    resource.role = Role.stopped;
  } else if (rc === OCF.notRunning) {
    // The role is left unset, because an ignored failure does not prove a stop. The resource is then probed again.
    clearsFailures = true;
  } else {
    clearsFailures = applyTask(context, history, failures);
  }
  if (!clearsFailures) return;
  switch (failures.onFail) {
    case 'stop':
    case 'ban':
    case 'fence':
    case 'standby':
      return;
    case 'reset-remote':
      if (resource.remoteReconnectMs !== 0) return;
      break;
  }
  if (failures.onFail !== 'ignore' || task !== 'monitor') {
    failures.onFail = 'ignore';
    setNextRole(resource, Role.unknown, 'clear past failures');
  }
}

/** Sets the role after a successful operation. Returns whether the success resolves earlier failures. */
function applyTask(context: UnpackContext, history: OperationHistory, failures: FailureState): boolean {
  const { resource, task } = history;
  switch (task) {
    case 'monitor':
      if (resource.role < Role.started) setActive(resource);
      return failures.lastFailure !== undefined && failures.lastFailure.operationKey === history.key;
    case 'start':
    case 'migrate_from':
      // Even a promotable instance only counts as started here. A demote or a monitor makes it unpromoted.
      resource.role = Role.started;
      return true;
    case 'stop':
      resource.role = Role.stopped;
      return true;
    case 'promote':
      resource.role = Role.promoted;
      return true;
    case 'demote':
      resource.role = Role.unpromoted;
      return failures.onFail === 'demote';
    case 'migrate_to':
      migrateToSucceeded(context, history);
      return false;
    default:
      // The only remaining task is `asyncmon`.
      if (resource.role < Role.started) setActive(resource);
      return false;
  }
}

function recordFailure(
  context: UnpackContext,
  history: OperationHistory,
  onFail: OnFail,
  failRole: Role,
  failures: FailureState,
): void {
  const { resource, node, task } = history;
  failures.lastFailure = history.record;
  failures.onFail = moreSevereOnFail(failures.onFail, onFail);
  context.state.failedOperations.push({ resource, node, record: history.record });
  if (task === 'stop') {
    adjustScore(resource, node, -INFINITY_SCORE, 'stop failed');
  } else if (task === 'migrate_to') migrateToFailed(context, history);
  else if (task === 'migrate_from') migrateFromFailed(context, history);
  else if (task === 'promote') resource.role = Role.promoted;
  else if (task === 'demote') {
    if (onFail === 'block') {
      resource.role = Role.promoted;
      setNextRole(resource, Role.stopped, 'demote with on-fail=block');
    } else resource.role = history.rc === OCF.notRunning ? Role.stopped : Role.unpromoted;
  }
  // Inside a bundle, a probe that finds no agent is a failure, but the resource is known to be stopped.
  if (isProbe(history) && history.rc === OCF.notInstalled) resource.role = Role.stopped;
  else if (resource.role < Role.started) setActive(resource);
  if (failRole !== Role.started && resource.nextRole < failRole) setNextRole(resource, failRole, 'failure');
  if (failRole === Role.stopped) banEverywhere(resource);
}

/** Bans a resource from all nodes for `on-fail=stop`. For an anonymous instance, the whole clone is banned. */
function banEverywhere(resource: ResourceInstance): void {
  banTarget(resource).allowed.banAll('on-fail=stop');
}
