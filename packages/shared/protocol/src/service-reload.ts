/** Body of POST /v1/reload: a primitive, and a node on which it runs. */
export interface ReloadRequest {
  readonly resource: string;
  readonly node: string;
}

/** Response of POST /v1/reload. */
export interface ReloadReport {
  /** `unsupported`: the agent has no reload action. */
  readonly state: 'reloaded' | 'unsupported' | 'failed';
  /** The reason for `unsupported` or `failed`. */
  readonly problem?: string;
}

/** How long a service may take to reload. Milliseconds. */
export const RELOAD_TIMEOUT_MS = 60_000;
