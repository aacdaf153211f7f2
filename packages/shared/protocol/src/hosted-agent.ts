/**
 * A request to a hosted agent, which is a long-lived process that serves monitor operations. The protocol is one JSON
 * object per line, with requests on standard input and responses on descriptor 3. An unsolicited response with id 0
 * signals readiness. The protocol is frozen because agents may be built with older SDKs.
 */
export interface HostedRequest {
  readonly id: number;
  readonly action: string;
  /** Environment variables specific to this action, in addition to those common to all actions. */
  readonly environment: Readonly<Record<string, string>>;
}

/** The response of a hosted agent: the exit code and error output that a separate process would have produced. */
export interface HostedResponse {
  readonly id: number;
  readonly code: number;
  /** Standard error output, including the exit reason. */
  readonly errorOutput: string;
}

/** First argument that starts an agent in hosted mode. Agents that support it declare `hosted="1"`. */
export const HOST_ACTION = 'host';

/** The code with which a long-lived process leaves an action to a separate one, before it has changed anything. */
export const HOST_DECLINED_CODE = 76;

/**
 * First argument that starts an agent in advance. The agent loads its code and writes a newline to standard output. It
 * then reads one `PrestartedAction` as JSON from standard input and runs it. Agents that support this mode declare
 * `prestarted="1"`.
 */
export const PRESTART_ACTION = 'prestart';

/** The action for a process that was started in advance. */
export type PrestartedAction = Omit<HostedRequest, 'id'>;

/**
 * The launcher of a prestarted agent receives each notify action first, with this variable set to an exit code. If the
 * launcher exits with that code, the notification succeeds at once and a prestarted process handles it in the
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
