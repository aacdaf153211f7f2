import { AgentContext, AgentError, type CommandResult } from '@holdfast/agent-sdk';

const MIN_TIMEOUT_MS = 5000;
export const KILLED_CODE = 128;

/** A program has failed. */
export class ToolError extends AgentError {
  readonly code: number;

  constructor(command: string, { code, stderr }: CommandResult) {
    const cause = code === KILLED_CODE ? 'was killed or timed out' : `failed with code ${code}`;
    super(`${command}: ${stderr.trim().split('\n')[0] || cause}`);
    this.code = code;
  }
}

/**
 * Runs a program with the given stdin. @returns its stdout @throws ToolError with its first line of stderr
 * @param timeoutMs @default half of the operation's timeout (in the controller process, the start's), but at least 5 s
 */
export async function runTool(
  command: string,
  args: readonly string[],
  input = '',
  timeoutMs?: number,
): Promise<string> {
  // The controller process runs no action, and so has no context of its own.
  const context = new AgentContext({
    parameters: {},
    operation: '',
    environment: process.env,
    log: () => undefined,
  });
  const result = await context.run(command, args, {
    timeoutMs: timeoutMs ?? Math.max(MIN_TIMEOUT_MS, context.timeoutMs / 2),
    input,
  });
  if (result.code !== 0) throw new ToolError(command, result);
  return result.stdout;
}
