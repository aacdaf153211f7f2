/** Connection settings and defaults of a `ControlClient`. */
export interface ControlClientOptions {
  /** @default DEFAULT_SOCKET */
  readonly socketPath?: string;
  /** @default DEFAULT_TIMEOUT_MS, or four detection timeouts if that is longer */
  readonly timeoutMs?: number;
  /**
   * Repeats a request that fails with NO_LEADER while the daemon expects an election to end, for up to `timeoutMs`.
   * `onWait` is called before each repetition. A call with a timeout of its own is not repeated.
   * @default the error is thrown
   */
  readonly awaitElection?: { readonly timeoutMs: number; readonly onWait?: () => void };
  /** A description for the audit record, e.g. the command line without secrets. @default `client` */
  readonly origin?: string;
  /** A dashboard token, whose owner's permissions then apply. @default the permissions of the OS user */
  readonly token?: string | undefined;
  /**
   * Handles requests instead of a daemon, e.g. from a file. Receives a CONTROL_PATHS route with its query, and the
   * body.
   * @default requests go to the daemon's socket
   */
  readonly answer?: (route: string, body: unknown) => Promise<unknown>;
}

/** The timeout and abort signal of one call. */
export interface CallOptions {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}
