import { OCF } from '@holdfast/model';

/** Exit codes of the OCF resource agent API 1.1, section "exit status codes". */
export const EXIT_CODE = {
  ok: OCF.ok,
  generic: OCF.error,
  arguments: OCF.invalidParameter,
  unimplemented: OCF.unimplemented,
  permission: OCF.insufficientPrivileges,
  notInstalled: OCF.notInstalled,
  notConfigured: OCF.notConfigured,
  notRunning: OCF.notRunning,
  runningPromoted: OCF.promoted,
  failedPromoted: OCF.failedPromoted,
  degraded: OCF.degraded,
  degradedPromoted: OCF.degradedPromoted,
} as const;

/** Result of an action. */
export interface ActionResult {
  /** OCF exit code. */
  readonly code: number;
  /** Exit reason of a failed action, shown to the operator. */
  readonly reason?: string;
  /** Text for standard output. */
  readonly output?: string;
}

/** A failed action. The message is shown to the operator as the exit reason. */
export class AgentError extends Error {
  override readonly name: string = 'AgentError';
  /** OCF exit code. */
  readonly exitCode: number;

  constructor(message: string, exitCode: number = EXIT_CODE.generic) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** The action does not exist or is not supported (3). */
export class UnimplementedError extends AgentError {
  override readonly name = 'UnimplementedError';
  constructor(message: string) {
    super(message, EXIT_CODE.unimplemented);
  }
}

/** The parameters are invalid on this node only (2). The resource is moved off this node. */
export class ArgumentError extends AgentError {
  override readonly name = 'ArgumentError';
  constructor(message: string) {
    super(message, EXIT_CODE.arguments);
  }
}

/** The agent has insufficient privileges (4). The resource is moved off this node. */
export class PermissionError extends AgentError {
  override readonly name = 'PermissionError';
  constructor(message: string) {
    super(message, EXIT_CODE.permission);
  }
}

/** A program or device is missing on this node (5). The resource is moved off this node. */
export class NotInstalledError extends AgentError {
  override readonly name = 'NotInstalledError';
  constructor(message: string) {
    super(message, EXIT_CODE.notInstalled);
  }
}

/** The configuration is invalid on every node (6). The resource is stopped everywhere. */
export class NotConfiguredError extends AgentError {
  override readonly name = 'NotConfiguredError';
  constructor(message: string) {
    super(message, EXIT_CODE.notConfigured);
  }
}

/** A promoted instance has failed (9). */
export class FailedPromotedError extends AgentError {
  override readonly name = 'FailedPromotedError';
  constructor(message: string) {
    super(message, EXIT_CODE.failedPromoted);
  }
}
