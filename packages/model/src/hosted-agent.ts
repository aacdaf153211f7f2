/**
 * Language between Holdfast and an agent that answers monitors in a process that stays: one JSON object per line,
 * questions on its standard input, answers on descriptor 3, the first one to nothing (id 0) when it is ready. Agents
 * are built with the SDK of their time, so this stays as it is.
 */
export interface HostedQuestion {
  readonly id: number;
  readonly action: string;
  /** Environment that a process of its own would have, beside what all have. */
  readonly environment: Readonly<Record<string, string>>;
}

/** As a process of its own would have ended. */
export interface HostedAnswer {
  readonly id: number;
  readonly code: number;
  /** Text for standard error, exit reason included. */
  readonly errorOutput: string;
}

/** First argument that makes an agent stay and answer; its metadata says `hosted="1"`. */
export const HOST_ACTION = 'host';

/**
 * First argument that makes an agent load its code, write a newline to standard output, and run the one
 * `PrestartedAction` that it then reads as JSON from standard input. Its metadata says `prestarted="1"`.
 */
export const PRESTART_ACTION = 'prestart';

/** The action for a process that was started in advance. */
export type PrestartedAction = Omit<HostedQuestion, 'id'>;

/**
 * The launcher of such an agent gets a notification first, with this variable set to an exit code. If it exits with
 * that code, the notification succeeds at once and a prestarted process handles it in the background.
 */
export const BACKGROUND_EXIT = { variable: 'HOLDFAST_BACKGROUND_EXIT', code: 200 } as const;
