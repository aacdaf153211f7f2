/**
 * First argument that starts the resident process of an agent, which runs one action after another. The messages travel
 * on Node's IPC channel. Agents that support it declare `resident="1"`.
 */
export const RESIDENT_ACTION = 'resident';

/** An action for a resident process. */
export interface ResidentRequest {
  readonly id: number;
  readonly action: string;
  /** Environment variables specific to this action, in addition to those with which the process was started. */
  readonly environment: Readonly<Record<string, string>>;
}

/** A message of a resident process. One that cannot serve another action exits with the code instead of sending `done`. */
export type ResidentMessage =
  /** `program` is the file from which the code was loaded. */
  | { readonly type: 'ready'; readonly program: string }
  | { readonly type: 'begun'; readonly id: number }
  /** `reasonLine` belongs at the end of the action's error output. */
  | { readonly type: 'done'; readonly id: number; readonly code: number; readonly reasonLine: string };

/** Actions that only ask the network and wait for answers. A resident process runs any number of them at once. */
export const CONCURRENT_ACTIONS: ReadonlySet<string> = new Set(['probe-address', 'announce']);

/**
 * The launcher of a resident agent receives each notify action first, with this variable set to an exit code. If the
 * launcher exits with that code, the notification succeeds at once and the resident process handles it in the
 * background.
 */
export const BACKGROUND_EXIT = { variable: 'HOLDFAST_BACKGROUND_EXIT', code: 200 } as const;

/**
 * Node.js aborts or hangs at startup if it cannot create its threads. If this variable names an agent's launcher, the
 * launcher therefore sets it to its pid and writes `loading` to stderr, and the agent writes `begun` before it acts. A
 * process that ends between the two has done nothing.
 */
export const STARTUP_SIGNS = { variable: 'HOLDFAST_LAUNCHER', loading: '\x02', begun: '\x06' } as const;

/** Whether an error code of a spawn means that the host has run out of processes, memory or file descriptors. */
export function isShortage(code: unknown): boolean {
  return code === 'EAGAIN' || code === 'ENOMEM' || code === 'EMFILE' || code === 'ENFILE';
}
