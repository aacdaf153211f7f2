import type { OnFail } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { findOperation, operationMeta } from '../steps/operation-meta.ts';

/** The `on-fail` values from least to most severe. A later failure can only raise the severity. */
const SEVERITY: readonly OnFail[] = [
  'ignore',
  'demote',
  'restart',
  'reset-remote',
  'restart-container',
  'ban',
  'block',
  'stop',
  'standby',
  'fence',
];

/** Returns the more severe of two `on-fail` values. */
export function moreSevereOnFail(a: OnFail, b: OnFail): OnFail {
  return SEVERITY.indexOf(b) > SEVERITY.indexOf(a) ? b : a;
}

export function isAtMost(a: OnFail, b: OnFail): boolean {
  return SEVERITY.indexOf(a) <= SEVERITY.indexOf(b);
}

/** Returns the `on-fail` response to a failed operation, and the highest role allowed after the failure. */
export function failureStrategy(
  state: ClusterState,
  resource: ResourceInstance,
  init: { node: NodeInstance; task: string; intervalMs: number },
): { onFail: OnFail; failRole: Role } {
  const onFail = parseOnFail(
    state,
    resource,
    init.task,
    init.intervalMs,
    configuredOnFail(state, resource, init),
  );
  return { onFail, failRole: roleAfter(resource, init.task, onFail) };
}

/** Returns an operation's `on-fail` in lower case, if the operation or the operation defaults set it. */
export function configuredOnFail(
  state: ClusterState,
  resource: ResourceInstance,
  init: { node: NodeInstance; task: string; intervalMs: number },
): string | undefined {
  const config = findOperation(resource, init.task, init.intervalMs, true);
  return operationMeta(state, resource, { ...init, config })
    .get('on-fail')
    ?.toLowerCase();
}

function parseOnFail(
  state: ClusterState,
  resource: ResourceInstance,
  task: string,
  intervalMs: number,
  text: string | undefined,
): OnFail {
  const fencing = state.options.fencingEnabled;
  const isLostConnection =
    resource.isRemoteConnection &&
    resource.launcher === undefined &&
    !(task === 'monitor' && intervalMs === 0) &&
    task !== 'start';
  // The failure of an unmanaged connection never affects a node, whatever `on-fail` is set to.
  if (isLostConnection && !resource.managed) return 'stop';
  switch (text) {
    case 'ignore':
    case 'nothing':
      return 'ignore';
    case 'block':
      return 'block';
    case 'fence':
      return fencing ? 'fence' : 'stop';
    case 'standby':
      return 'standby';
    case 'migrate':
      return 'ban';
    case 'stop':
      return 'stop';
    case 'restart':
      return 'restart';
    case 'demote':
      return 'demote';
  }
  // An explicit `restart-container` also falls through to here. A resource outside a container then gets the default,
  // so it is not restarted after a failed stop.
  if (resource.launcher !== undefined) return 'restart-container';
  if (isLostConnection) return 'reset-remote';
  return task === 'stop' ? stopDefault(fencing) : 'restart';
}

function stopDefault(fencing: boolean): OnFail {
  return fencing ? 'fence' : 'block';
}

function roleAfter(resource: ResourceInstance, task: string, onFail: OnFail): Role {
  if (onFail === 'stop') return Role.stopped;
  if (onFail === 'reset-remote' && resource.remoteReconnectMs !== 0) return Role.stopped;
  return task === 'promote' ? Role.unpromoted : Role.started;
}
