import { HoldfastError } from '@holdfast/model';
import { quoteForShell } from '@holdfast/text';

/** The actions on a resource. `isHard` marks the disruptive ones, which stop a service or fence a node. */
const RESOURCE_ACTIONS = {
  start: { label: 'Start', isHard: false },
  stop: { label: 'Stop', isHard: true },
  restart: { label: 'Restart', isHard: true },
  rollingRestart: { label: 'Rolling restart', isHard: true },
  switchover: { label: 'Switch over', isHard: true },
  move: { label: 'Move', isHard: false },
  clear: { label: 'Clear move', isHard: false },
  cleanup: { label: 'Clean up', isHard: false },
  maintenance: { label: 'Maintenance', isHard: false },
  ready: { label: 'End maintenance', isHard: false },
} as const;

const NODE_ACTIONS = {
  standby: { label: 'Standby', isHard: false },
  online: { label: 'End standby', isHard: false },
  maintenance: { label: 'Maintenance', isHard: false },
  ready: { label: 'End maintenance', isHard: false },
  fence: { label: 'Fence', isHard: true },
  confirm: { label: 'Confirm power-off', isHard: true },
} as const;

export type ResourceActionKind = keyof typeof RESOURCE_ACTIONS;
export type NodeActionKind = keyof typeof NODE_ACTIONS;

/** An action that an operator can request from the dashboard. */
export type OperatorAction =
  | {
      readonly about: 'resource';
      readonly kind: ResourceActionKind;
      readonly name: string;
      /** The target node of a `move` or `switchover`. If absent, the command chooses one. */
      readonly to?: string;
    }
  | {
      readonly about: 'member';
      readonly kind: NodeActionKind;
      readonly name: string;
      /** For `confirm`: the operator states that the host is off. The command refuses to run without it. */
      readonly poweredOff?: true;
      /** For `confirm`: how the operator knows that. */
      readonly reason?: string;
    };

export function actionLabel({ about, kind }: OperatorAction): string {
  return (about === 'resource' ? RESOURCE_ACTIONS[kind] : NODE_ACTIONS[kind]).label;
}

/**
 * Returns true if an action stops a service, fences a node or declares one fenced.
 * @param nodes the number of services on each node, all of which a standby stops
 */
export function isDisruptive(
  { about, kind, name }: OperatorAction,
  nodes: readonly { readonly name: string; readonly runs: number }[] = [],
): boolean {
  if (kind === 'standby') return nodes.some((node) => node.name === name && node.runs > 0);
  return (about === 'resource' ? RESOURCE_ACTIONS[kind] : NODE_ACTIONS[kind]).isHard;
}

/** Returns true for a `db` command, which takes several steps and reports each. */
export function isProcedure({ kind }: OperatorAction): boolean {
  return kind === 'rollingRestart' || kind === 'switchover';
}

/** Returns the `holdfast` arguments that perform an action. */
export function actionArguments(action: OperatorAction): string[] {
  const { name } = action;
  if (action.kind === 'confirm') {
    const { poweredOff, reason } = action;
    // With `=`, a reason that begins with a hyphen is not parsed as a flag.
    const flags = [poweredOff && '--powered-off', reason && `--reason=${reason}`];
    return ['node', 'confirm', name, ...flags.filter((flag) => flag !== undefined)];
  }
  if (action.about === 'member')
    return action.kind === 'ready' ? ['node', 'maintenance', name, 'off'] : ['node', action.kind, name];
  if (action.kind === 'ready') return ['resource', 'maintenance', name, 'off'];
  if (action.kind === 'rollingRestart') return ['db', 'restart', name];
  if (action.kind === 'switchover')
    return ['db', 'switchover', name, ...(action.to === undefined ? [] : ['--to', action.to])];
  const to = action.kind === 'move' && action.to !== undefined ? [action.to] : [];
  return ['resource', action.kind, name, ...to];
}

/** Returns the action that `holdfast` performs with these arguments, or undefined if there is none. */
export function actionForArguments(args: readonly string[]): OperatorAction | undefined {
  const [noun, verb = '', name, last] = args;
  const kind = verb === 'maintenance' && last === 'off' ? 'ready' : verb;
  const known = noun === 'resource' ? RESOURCE_ACTIONS : noun === 'node' ? NODE_ACTIONS : {};
  if (name === undefined || !Object.hasOwn(known, kind)) return undefined;
  const action = { about: noun === 'node' ? 'member' : 'resource', kind, name } as OperatorAction;
  // The flags of a suggested confirmation are dropped, because only the operator can vouch for them.
  if (action.kind === 'confirm') return action;
  return !isProcedure(action) && actionArguments(action).length === args.length ? action : undefined;
}

/** Formats `holdfast` arguments as a shell command line. */
export function commandText(args: readonly string[]): string {
  return ['holdfast', ...args].map(quoteForShell).join(' ');
}

/** Validates an action received from the browser. @throws HoldfastError REQUEST_INVALID */
export function parseAction(value: unknown): OperatorAction {
  const { about, kind, name, to, poweredOff, reason } = (value ?? {}) as Readonly<Record<string, unknown>>;
  const known = about === 'resource' ? RESOURCE_ACTIONS : about === 'member' ? NODE_ACTIONS : {};
  if (typeof kind !== 'string' || !Object.hasOwn(known, kind))
    throw new HoldfastError('REQUEST_INVALID', { problem: 'unknown action' });
  const isMove = to !== undefined;
  if (!isName(name) || (isMove && !isName(to)))
    throw new HoldfastError('REQUEST_INVALID', { problem: 'invalid resource or node name' });
  if (kind === 'confirm') {
    if (typeof reason !== 'string' || reason.trim() === '' || /\p{Cc}/u.test(reason))
      throw new HoldfastError('REQUEST_INVALID', { problem: 'a confirmation needs a reason, on one line' });
    return { about: 'member', kind, name, reason, ...(poweredOff === true && { poweredOff }) };
  }
  return { about, kind, name, ...(isMove ? { to } : {}) } as OperatorAction;
}

/** Returns the `name` of a request from the browser. @throws HoldfastError REQUEST_INVALID */
export function parseName(value: unknown): string {
  const { name } = (value ?? {}) as { readonly name?: unknown };
  if (!isName(name)) throw new HoldfastError('REQUEST_INVALID', { problem: 'invalid name' });
  return name;
}

/** Returns true for a valid object name. A leading hyphen is rejected, as it would be parsed as a flag. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && /^[^\s\p{Cc}-][^\s\p{Cc}]{0,254}$/u.test(value);
}
