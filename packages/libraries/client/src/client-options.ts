/** Connection settings and defaults of a `ControlClient`. */
export interface ControlClientOptions {
  /** @default DEFAULT_SOCKET */
  readonly socketPath?: string;
  /** @default DEFAULT_TIMEOUT_MS, or four detection timeouts if that is longer */
  readonly timeoutMs?: number;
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
