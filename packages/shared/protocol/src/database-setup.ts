/** Body of POST /v1/database-setup. It runs one step of a database agent's action `setup` on a node. */
export interface DatabaseSetupRequest {
  readonly node: string;
  /** The agent's type. Only `postgres` has the action. */
  readonly engine: string;
  /** The resource, which need not be configured yet. */
  readonly resource: string;
  readonly step: string;
  /** The agent's parameters and the arguments of the step. They take precedence over those of a configured resource. */
  readonly parameters: Readonly<Record<string, string>>;
}

/** Response of POST /v1/database-setup. */
export interface DatabaseSetupReport {
  /** The result of the step, as JSON. Absent if it has failed. */
  readonly output?: string;
  readonly problem?: string;
}

/** How long one step may take. Milliseconds. */
export const DATABASE_SETUP_TIMEOUT_MS = 50_000;
