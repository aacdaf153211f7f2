import { transitionKey } from '@holdfast/cluster-state';
import { type EndingTimeout, type GraphAction, OCF } from '@holdfast/model';
import type { ActionOutcome } from '@holdfast/ports';
import type { ActionRequest, Job, ResourceSlot } from './resource-slot.ts';
import { attributesFor } from './started-instance.ts';

const DEFAULT_TIMEOUT_MS = 20_000;

/** Creates a job that this node runs on its own initiative, without a command. */
export function localJob(action: GraphAction, timeoutMs: number, targetRc: number): Job {
  const { operation } = action;
  const key = transitionKey({ action: 0, transition: 0, targetRc, term: 0 });
  return { action, operation, intervalMs: 0, timeoutMs, targetRc, token: null, transitionKey: key };
}

/** Creates a stop or demotion that this node runs on its own initiative, with the attributes of the last action. */
export function localStopJob(
  { id, lastAction }: ResourceSlot,
  operation: 'stop' | 'demote',
  { ms: timeoutMs, isLimit }: EndingTimeout,
): Job {
  const { CRM_meta_timeout_limit: _, ...last } = lastAction.attributes;
  const timeout = String(timeoutMs);
  const attributes = {
    ...last,
    CRM_meta_timeout: timeout,
    ...(isLimit && { CRM_meta_timeout_limit: timeout }),
  };
  const action = { ...lastAction, id: 0, operation, operationKey: `${id}_${operation}_0`, attributes };
  return localJob(action, timeoutMs, OCF.ok);
}

/** Creates a step of a restart in place. The instance keeps the parameters that it was started with (rule 20). */
export function restartStepJob(
  { instance }: ResourceSlot,
  action: GraphAction,
  onRestartStep: (isDone: boolean) => void,
): Job {
  const attributes = {
    ...attributesFor({ ...action, operation: 'stop' }, instance),
    CRM_meta_in_place: 'true',
  };
  const { timeoutMs } = makeJob({ action, token: null });
  return { ...localJob({ ...action, attributes }, timeoutMs, OCF.ok), onRestartStep };
}

/** Creates the job for an action that an operator has requested. */
export function requestedJob(request: ActionRequest, respond: (outcome: ActionOutcome) => void): Job {
  const { resource, timeoutMs, arguments: own = {}, isForced = false } = request;
  const operation = request.action === 'prepare' ? 'setup' : request.action;
  const action: GraphAction = {
    id: 0,
    kind: 'resource',
    operation,
    operationKey: `${resource.id}_${operation}_0`,
    resource,
    attributes: { ...request.attributes, ...own, CRM_meta_timeout: String(timeoutMs) },
    ownParameters: Object.keys(own),
    downed: [],
  };
  return { ...localJob(action, timeoutMs, OCF.ok), request: { action: request.action, isForced, respond } };
}

/** Creates the job for a command, parsing its numeric attributes and filling in defaults. */
export function makeJob({ action, token }: Pick<Job, 'action' | 'token'>): Job {
  const number = (name: string, otherwise: number) => {
    const value = Number(action.attributes[name] ?? Number.NaN);
    return Number.isFinite(value) ? value : otherwise;
  };
  const targetRc = number('CRM_meta_op_target_rc', 0);
  return {
    action,
    operation: action.operation,
    intervalMs: number('CRM_meta_interval', 0),
    timeoutMs: number('CRM_meta_timeout', DEFAULT_TIMEOUT_MS),
    targetRc,
    token,
    transitionKey: transitionKey({
      action: action.id,
      transition: token?.transition ?? 0,
      targetRc,
      term: token?.term ?? 0,
    }),
  };
}
