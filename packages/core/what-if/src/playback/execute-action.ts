import { type GraphAction, OCF, type OperationRecord, recordedReload, roleShownBy } from '@holdfast/model';
import { actionDigest } from '@holdfast/policy-engine';
import { countFailure } from '../events/count-failure.ts';
import type { Modification } from '../events/modification.ts';
import { recordIds, type StatusEditor } from '../events/status-editor.ts';

/** An operation that is made to fail during playback: `RSC_TASK_INTERVALMS@NODE=RC`. */
export interface InjectedFailure {
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly node: string;
  readonly rcCode: number;
}

/** The simulated time of a playback, and the operations that fail during it. */
export interface ExecuteOptions {
  readonly nowSeconds: number;
  readonly failures: readonly InjectedFailure[];
  /** The nodes whose fencing does not succeed. Actions that wait for it never run. */
  readonly unfenceable?: readonly string[];
  /** Whether a monitor finds an instance stopped whose process has exited while no monitor ran. */
  readonly findsExits?: boolean | undefined;
}

export interface ExecuteContext extends ExecuteOptions {
  /** Ids of all resource histories at the start of the playback. */
  readonly historyNames: ReadonlySet<string>;
}

/** An action that was executed during playback. */
export interface ExecutedAction {
  readonly kind: 'resource' | 'pseudo' | 'cluster' | 'fencing';
  /** The operation name. For a pseudo-action this is its key, and for fencing `reboot`, `off` or `on`. */
  readonly task: string;
  readonly node?: string;
  readonly resource?: string;
  readonly intervalMs?: number;
  readonly failed: boolean;
  /** Details of the injected failure, if the action was made to fail. */
  readonly pretended?: {
    readonly actionId: number;
    readonly rcCode: number;
    readonly modifications: readonly Modification[];
  };
}

/** Formats one line of the playback, without the bullet. */
export function formatExecuted({ kind, task, node, resource, intervalMs = 0 }: ExecutedAction): string {
  const place = node === undefined ? '' : ` on ${node}`;
  switch (kind) {
    case 'pseudo':
      return `Pseudo action:   ${task}${place}`;
    case 'fencing':
      return `Fencing ${node} (${task})`;
    case 'cluster':
      return `Cluster action:  ${task}${resource === undefined ? '' : ` for ${resource}`}${place}`;
    case 'resource': {
      const suffix = intervalMs > 0 ? `=${intervalMs}` : '';
      return `Resource action: ${(resource ?? '').padEnd(15)} ${task}${suffix}${place}`;
    }
  }
}

/** Simulates one action by writing its result to the status, as if the cluster had run it. */
export function executeAction(
  action: GraphAction,
  editor: StatusEditor,
  options: ExecuteContext,
): ExecutedAction {
  if (action.kind === 'pseudo') {
    const place = action.onNode === undefined ? {} : { node: action.onNode };
    return { kind: 'pseudo', task: action.operationKey, ...place, failed: false };
  }
  if (action.kind === 'resource') return executeResourceAction(action, editor, options);
  return executeClusterAction(action, editor);
}

function executeClusterAction(action: GraphAction, editor: StatusEditor): ExecutedAction {
  const { operation, onNode = '', onNodeUuid, resource, attributes } = action;
  if (operation !== 'stonith') {
    const subject = resource === undefined ? {} : { resource: resource.id };
    return { kind: 'cluster', task: operation, node: onNode, ...subject, failed: false };
  }
  const direction = attributes['CRM_meta_stonith_action'] ?? 'reboot';
  if (direction !== 'on') {
    const node = editor.node(onNode, onNodeUuid);
    Object.assign(node, { inCcm: 'false', crmd: 'offline', join: 'down', expected: 'down' });
    editor.clearNode(onNode);
  }
  return { kind: 'fencing', task: direction, node: onNode, failed: false };
}

function executeResourceAction(
  action: GraphAction,
  editor: StatusEditor,
  options: ExecuteContext,
): ExecutedAction {
  const { operation, onNode = '', resource, attributes } = action;
  const { id, longId } = resource ?? { id: action.operationKey };
  const intervalMs = Number(attributes['CRM_meta_interval'] ?? 0);
  // An anonymous instance is recorded under the configured id if any history uses it, else under its instance id.
  const name = longId === undefined || options.historyNames.has(id) ? id : longId;
  const executed = { kind: 'resource', task: operation, node: onNode, resource: name, intervalMs } as const;
  if (operation === 'delete') editor.deleteHistory(onNode, name);
  if (operation === 'delete' || operation === 'cancel' || operation === 'notify' || resource === undefined) {
    return { ...executed, failed: false };
  }
  const expected = Number(attributes['CRM_meta_op_target_rc'] ?? 0);
  // An injected failure may name the instance by its instance id or by its history id.
  const names = new Set([name, id, longId]);
  const isExit = options.findsExits && operation === 'monitor' && editor.history(onNode, name)?.exited;
  const failure = isExit
    ? { resource: name, rcCode: OCF.notRunning }
    : options.failures.find(
        ({ node, resource: wanted, task, intervalMs: every }) =>
          node === onNode && names.has(wanted) && task === operation && every === intervalMs,
      );
  const rcCode = failure?.rcCode ?? expected;
  const record = makeRecord({
    action,
    name,
    intervalMs,
    rcCode,
    expected,
    editor,
    nowSeconds: options.nowSeconds,
  });
  const failed = failure !== undefined && rcCode !== expected;
  const task = record.operation;
  for (const each of recordIds({ resource: name, task, intervalMs, failed }))
    editor.record(onNode, action.onNodeUuid, name, resource, { ...record, id: each });
  if (!failed) return { ...executed, failed };
  const modifications = countFailure(editor, {
    resource: failure.resource,
    task,
    intervalMs,
    node: onNode,
    nodeId: action.onNodeUuid,
    nowSeconds: options.nowSeconds,
  });
  // The monitors of all exited instances run at once, so none of them aborts the others.
  if (isExit) return { ...executed, failed: false };
  return { ...executed, failed, pretended: { actionId: action.id, rcCode, modifications } };
}

/** The controller UUID in simulated results. It matches the one that `crm_simulate` uses. */
const SIMULATION_UUID = 'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx';

interface RecordInit {
  readonly action: GraphAction;
  readonly name: string;
  readonly intervalMs: number;
  readonly rcCode: number;
  readonly expected: number;
  readonly editor: StatusEditor;
  readonly nowSeconds: number;
}

function makeRecord(init: RecordInit): OperationRecord {
  const { action, name, intervalMs, rcCode, expected, nowSeconds } = init;
  const { onNode = '', attributes } = action;
  const records = init.editor.history(onNode, name)?.operations ?? [];
  const failed = rcCode !== expected;
  const last = failed ? undefined : records.find(({ id }) => id === `${name}_last_0`);
  const operation =
    action.operation === 'reload-agent' ? recordedReload(roleShownBy(last)) : action.operation;
  const callId = Math.max(0, ...records.map((each) => each.callId)) + 1;
  // Transition number -1 makes the record sort after any pending operation.
  const transitionKey = `${callId}:-1:${expected}:${SIMULATION_UUID}`;
  const migrateSource = attributes['CRM_meta_migrate_source'];
  const migrateTarget = attributes['CRM_meta_migrate_target'];
  return {
    id: '',
    operation,
    operationKey: `${name}_${operation}_${intervalMs}`,
    intervalMs,
    callId,
    rcCode,
    opStatus: 0,
    transitionKey,
    transitionMagic: `0:${rcCode};${transitionKey}`,
    exitReason: failed ? 'User-injected result' : '',
    onNode,
    lastRcChange: init.editor.timeAfter(onNode, name, nowSeconds),
    execTimeMs: 0,
    queueTimeMs: 0,
    opDigest: actionDigest(attributes, intervalMs),
    ...(migrateSource === undefined ? {} : { migrateSource }),
    ...(migrateTarget === undefined ? {} : { migrateTarget }),
  };
}
