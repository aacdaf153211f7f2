import { instancesOf } from '../assign/instance-placement.ts';
import { compareLexically } from '../assign/sort-nodes.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { Notification } from '../state/clone-state.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { compareNames } from '../state/compare-names.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { createAction, createPseudo, findAction, notifyKey } from '../steps/create-action.ts';

/*
 * With `notify=true`, every instance of a clone is notified before and after instances are started, stopped, promoted
 * or demoted. Four pseudo-actions surround each operation: pre, confirmed-pre, (operation), post, confirmed-post. They
 * are created with the clone's own pseudo-actions. The notify actions, which list the affected instances and nodes, are
 * created only after all orderings are resolved.
 */

type NotifiedTask = Notification['task'];

const SURVIVES_ABORT = 1_000_000;

/** Creates the notification pseudo-actions around a clone operation that runs from `begin` to `done`. */
function createNotifyPseudos(
  state: ClusterState,
  clone: ResourceInstance,
  task: NotifiedTask,
  begin: Action | undefined,
  done: Action,
): Notification {
  const pseudo = (type: string, about: Action, name: string): Action => {
    const action = createPseudo(state, {
      resource: clone,
      key: notifyKey(clone.id, type, about.task),
      task: name,
      optional: about.is(ActionFlag.optional),
      runnable: true,
    });
    action.meta.set('notify_key_type', type);
    action.meta.set('notify_key_operation', about.task);
    action.meta.set('notify_type', type.replace('confirmed-', ''));
    action.meta.set('notify_operation', task);
    return action;
  };
  const notification: Notification = {
    task,
    pre: undefined,
    preDone: undefined,
    post: undefined,
    postDone: undefined,
  };
  if (begin !== undefined) {
    notification.pre = pseudo('pre', begin, 'notify');
    notification.preDone = pseudo('confirmed-pre', begin, 'notified');
    orderActions(notification.pre, notification.preDone, OrderFlag.ordered);
    orderActions(notification.preDone, begin, OrderFlag.ordered);
  }
  const post = pseudo('post', done, 'notify');
  const postDone = pseudo('confirmed-post', done, 'notified');
  for (const action of [post, postDone]) {
    action.priority = SURVIVES_ABORT;
    if (!done.is(ActionFlag.runnable)) action.flags &= ~ActionFlag.runnable;
  }
  notification.post = post;
  notification.postDone = postDone;
  orderActions(done, post, OrderFlag.firstImpliesThen);
  orderActions(post, postDone, OrderFlag.firstImpliesThen);
  if (notification.preDone !== undefined) orderActions(notification.preDone, post, OrderFlag.ordered);
  return notification;
}

/** Creates the notification pseudo-actions around a clone's start and stop. */
export function createStartStopNotifyPseudos(state: ClusterState, clone: ResourceInstance): void {
  const list = clone.clone?.notifications;
  if (list === undefined || !clone.notify) return;
  for (const [task, end] of [
    ['start', 'running'],
    ['stop', 'stopped'],
  ] as const)
    addNotifyPseudos(state, clone, task, end);
  orderNotifications(clone, 'stop', 'start');
}

/** Creates the notification pseudo-actions around promote or demote. Call it for promote first. */
export function createRoleNotifyPseudos(
  state: ClusterState,
  clone: ResourceInstance,
  task: 'promote' | 'demote',
  end: string,
): void {
  if (clone.clone?.notifications === undefined || !clone.notify) return;
  addNotifyPseudos(state, clone, task, end);
  if (task === 'promote') return;
  orderNotifications(clone, 'start', 'promote');
  orderNotifications(clone, 'stop', 'promote');
  orderNotifications(clone, 'demote', 'promote');
  orderNotifications(clone, 'demote', 'start');
  orderNotifications(clone, 'demote', 'stop');
}

function addNotifyPseudos(
  state: ClusterState,
  clone: ResourceInstance,
  task: NotifiedTask,
  end: string,
): void {
  const begin = findAction(clone, { task });
  const done = findAction(clone, { task: end });
  if (begin === undefined || done === undefined) return;
  clone.clone?.notifications.push(createNotifyPseudos(state, clone, task, begin, done));
}

function orderNotifications(clone: ResourceInstance, first: NotifiedTask, then: NotifiedTask): void {
  const list = clone.clone?.notifications ?? [];
  const before = list.find(({ task }) => task === first)?.postDone;
  const after = list.find(({ task }) => task === then)?.pre;
  if (before !== undefined && after !== undefined) orderActions(before, after, OrderFlag.ordered);
}

/** Creates the notify actions of all clones. Must run after the orderings are resolved. */
export function createNotifications(state: ClusterState): void {
  const visit = (resource: ResourceInstance): void => {
    for (const notification of resource.clone?.notifications ?? [])
      notifyInstances(state, resource, notification);
    resource.children.forEach(visit);
  };
  state.resources.forEach(visit);
}

interface Entry {
  readonly resource: ResourceInstance;
  readonly node: NodeInstance | undefined;
}

type ListName = 'stop' | 'start' | 'promote' | 'demote' | 'active' | 'inactive' | 'unpromoted' | 'promoted';

type Lists = Record<ListName, Entry[]>;

function notifyInstances(state: ClusterState, clone: ResourceInstance, notification: Notification): void {
  const lists = collect(clone, true);
  if (isRequiredByAnyInstance(clone, notification.task)) {
    for (const pseudo of [notification.pre, notification.preDone, notification.post, notification.postDone]) {
      if (pseudo !== undefined) pseudo.flags &= ~ActionFlag.optional;
    }
  }
  // Outside bundles, Pacemaker also sends notifications for starts and stops that cannot run.
  if (clone.parent?.isBundle || !state.pacemakerCompatible) suppressIfUnrunnable(clone, notification);
  const environment = notifyEnvironment(state, clone, lists);
  const visit = (resource: ResourceInstance): void => {
    if (resource.isPrimitive) notifyInstance(state, resource, notification, lists, environment);
    else resource.children.forEach(visit);
  };
  clone.children.forEach(visit);
}

/** Returns whether any instance requires the operation, even if it is unrunnable or no instance is left to notify. */
function isRequiredByAnyInstance(resource: ResourceInstance, task: NotifiedTask): boolean {
  if (!resource.isPrimitive) return resource.children.some((child) => isRequiredByAnyInstance(child, task));
  return (resource.actionsByTask.get(task) ?? []).some(
    (action) => !action.is(ActionFlag.optional) && action.node !== undefined,
  );
}

/** Drops the notifications for actions that turned out to be unrunnable. */
function suppressIfUnrunnable(clone: ResourceInstance, notification: Notification): void {
  for (const pseudo of [notification.pre, notification.preDone, notification.post, notification.postDone]) {
    const about = findAction(clone, { task: pseudo?.readonlyMeta.get('notify_key_operation') ?? '' });
    if (pseudo !== undefined && about !== undefined && !about.is(ActionFlag.runnable)) {
      pseudo.flags &= ~ActionFlag.runnable;
    }
  }
}

function collect(clone: ResourceInstance, withActions: boolean): Lists {
  const lists: Lists = {
    stop: [],
    start: [],
    promote: [],
    demote: [],
    active: [],
    inactive: [],
    unpromoted: [],
    promoted: [],
  };
  const visit = (resource: ResourceInstance): void => {
    if (!resource.isPrimitive) resource.children.forEach(visit);
    else collectInstance(resource, lists, withActions);
  };
  clone.children.forEach(visit);
  for (const list of Object.values(lists)) list.sort(compareEntries);
  return lists;
}

function collectInstance(resource: ResourceInstance, lists: Lists, withActions: boolean): void {
  const here: Entry = { resource, node: resource.runningOn[0] };
  // Agents wait for the replicas that are listed as active, and a lost one would never answer.
  const isLostReplica = resource.isLost && resource.role !== Role.promoted;
  if (resource.role === Role.stopped || isLostReplica) lists.inactive.push({ resource, node: undefined });
  else if (resource.role !== Role.unknown) {
    lists.active.push(here);
    if (resource.role === Role.unpromoted) lists.unpromoted.push(here);
    else if (resource.role === Role.promoted) lists.promoted.push(here);
  }
  if (!withActions) return;
  for (const action of resource.actions) {
    const { node } = action;
    if (action.is(ActionFlag.optional) || node === undefined) continue;
    // Unrunnable actions are not listed, except that an instance on an unclean node is listed as stopping even if the
    // node cannot be fenced.
    if (!action.is(ActionFlag.runnable) && !(action.task === 'stop' && node.unclean)) continue;
    const list = lists[action.task as ListName];
    if (isNotifiedTask(action.task) && list !== undefined) list.push({ resource, node });
  }
}

function isNotifiedTask(task: string): task is NotifiedTask {
  return task === 'start' || task === 'stop' || task === 'promote' || task === 'demote';
}

function compareEntries(a: Entry, b: Entry): number {
  return (
    compareLexically(a.resource.id, b.resource.id) || compareNames(a.node?.name ?? '', b.node?.name ?? '')
  );
}

/** Builds the `notify_*` variables passed to notified agents. An empty list is a single space. */
function notifyEnvironment(state: ClusterState, clone: ResourceInstance, lists: Lists): Map<string, string> {
  const result = new Map<string, string>();
  const set = (name: string, values: readonly string[]): void => {
    result.set(`notify_${name}`, values.length === 0 ? ' ' : values.join(' '));
  };
  const both = (name: string, list: readonly Entry[]): void => {
    set(
      `${name}_resource`,
      list.map(({ resource }) => resource.id),
    );
    set(
      `${name}_uname`,
      list.flatMap(({ node }) => (node === undefined ? [] : [node.name])),
    );
  };
  for (const name of ['stop', 'start', 'promote', 'demote', 'active', 'unpromoted', 'promoted'] as const) {
    both(name, lists[name]);
  }
  both('slave', lists.unpromoted);
  both('master', lists.promoted);
  set(
    'inactive_resource',
    lists.inactive.map(({ resource }) => resource.id),
  );
  set(
    'available_uname',
    state.nodes.filter(({ index }) => clone.allowed.has(index)).map(({ name }) => name),
  );
  set(
    'all_uname',
    state.nodes.map(({ name }) => name),
  );
  if (clone.meta.get('container-attribute-target')?.toLowerCase() === 'host') {
    set(
      'all_hosts',
      state.nodes.map((node) => hostOf(node).name),
    );
  }
  return result;
}

function hostOf(node: NodeInstance): NodeInstance {
  return (node.isGuest ? node.connection?.launcher?.runningOn[0] : undefined) ?? node;
}

function notifyInstance(
  state: ClusterState,
  resource: ResourceInstance,
  notification: Notification,
  lists: Lists,
  environment: Map<string, string>,
): void {
  for (const action of resource.actions) {
    if (!isNotifiedTask(action.task) || action.is(ActionFlag.optional) || action.node === undefined) continue;
    action.notification = environment;
  }
  const { task } = notification;
  // Stop notifications are sent even if no instance is listed, because fencing may imply the stop.
  if (task !== 'stop' && lists[task].length === 0) return;
  if (task === 'stop' || task === 'demote') {
    if (resource.role > Role.stopped) notifyOfStopOrDemote(state, resource, notification, environment);
  } else if (resource.nextRole > Role.stopped && resource.assignedTo !== undefined) {
    const start = findAction(resource, { task: 'start' });
    if (hasUnrunnableConnection(start)) return;
    const starts = task === 'start' && start !== undefined && !start.is(ActionFlag.optional);
    // An instance that has not started yet cannot receive the pre-notification.
    if (!starts) notify(state, resource, resource.assignedTo, notification, 'pre', environment);
    notify(state, resource, resource.assignedTo, notification, 'post', environment);
  }
}

/** Returns whether a start is on a remote or guest node whose connection cannot start, which rules out notifying. */
function hasUnrunnableConnection(start: Action | undefined): boolean {
  const connection = start?.node?.connection;
  const connecting = connection === undefined ? undefined : findAction(connection, { task: 'start' });
  return connecting !== undefined && !connecting.is(ActionFlag.runnable);
}

function notifyOfStopOrDemote(
  state: ClusterState,
  resource: ResourceInstance,
  notification: Notification,
  environment: Map<string, string>,
): void {
  const stops = resource.actionsByTask.get('stop') ?? [];
  const stopsAnywhere = stops.some((stop) => !stop.is(ActionFlag.optional));
  for (const node of resource.runningOn) {
    const stop = findAction(resource, { task: 'stop' }, node);
    // Instances on a node that is about to be fenced are not notified.
    if (stop?.is(ActionFlag.pseudo) && (node.unclean || node.remoteRequiresReset)) continue;
    notify(state, resource, node, notification, 'pre', environment);
    if (notification.task === 'demote' || !stopsAnywhere) {
      notify(state, resource, node, notification, 'post', environment);
    }
  }
}

function notify(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  notification: Notification,
  type: 'pre' | 'post',
  environment: Map<string, string>,
): void {
  const pseudo = type === 'pre' ? notification.pre : notification.post;
  const done = type === 'pre' ? notification.preDone : notification.postDone;
  if (pseudo === undefined || done === undefined || !node.online || !pseudo.is(ActionFlag.runnable)) return;
  const action = createAction(state, {
    resource,
    key: notifyKey(resource.id, type, notification.task),
    task: 'notify',
    node,
    optional: pseudo.is(ActionFlag.optional),
  });
  // A notify action may belong to several pseudo-actions. It keeps the meta attributes of the first.
  for (const [name, value] of pseudo.meta) if (!action.meta.has(name)) action.meta.set(name, value);
  action.notification = environment;
  orderActions(pseudo, action, OrderFlag.ordered);
  orderActions(action, done, OrderFlag.ordered);
  if (type === 'pre') return;
  action.priority = SURVIVES_ABORT;
  // Recurring monitors start only after all instances have been notified.
  for (const monitor of resource.actions) {
    if (monitor.intervalMs > 0 && monitor.task !== 'cancel') orderActions(done, monitor, OrderFlag.ordered);
  }
}

/** Notifies the other instances of a clone that fencing stopped one of them. */
export function notifyAfterFencing(
  state: ClusterState,
  resource: ResourceInstance,
  stop: Action,
  fencing: Action,
): void {
  if (stop.node === undefined) return;
  const notification = createNotifyPseudos(state, resource, 'stop', undefined, fencing);
  const environment = new Map([
    ['notify_stop_resource', resource.id],
    ['notify_stop_uname', stop.node.name],
  ]);
  // For a bundle's container these variables are final. For a clone instance the complete lists replace them later.
  stop.notification = environment;
  const top = resource.top();
  for (const instance of top.isPrimitive ? [top] : instancesOf(top)) {
    for (const part of instance.isPrimitive ? [instance] : instance.children) {
      if (part.isPrimitive && part.role > Role.stopped)
        notifyOfStopOrDemote(state, part, notification, environment);
    }
  }
}
