import type { AgentContext, CommandOptions } from './agent-context.ts';
import { AgentError } from './exit-code.ts';
import type { CommandResult } from './process/run-command.ts';

/** Exit codes of Pacemaker's command-line tools. */
export const CLUSTER_EXIT = {
  noSuchAttribute: 78,
  noContact: 102,
  notFound: 105,
  exists: 108,
  timeout: 124,
} as const;

/** Runs a cluster tool such as `crm_attribute`. @throws AgentError unless it exits with 0 or `expected` */
export async function runClusterCommand(
  context: AgentContext,
  [command, ...args]: readonly [string, ...string[]],
  expected: readonly number[] = [],
  env: CommandOptions['env'] = {},
): Promise<CommandResult> {
  const result = await context.run(command, args, { env });
  if (result.code === 0 || expected.includes(result.code)) return result;
  throw clusterCommandError(command, result);
}

/** Builds the error for a cluster command that exited with an unexpected code. */
export function clusterCommandError(command: string, { code, stderr }: CommandResult): AgentError {
  const lastLine = stderr.trim().split('\n').at(-1);
  return new AgentError(
    `cluster request failed: ${command} exited with code ${code}${lastLine ? `: ${lastLine}` : ''}`,
  );
}
