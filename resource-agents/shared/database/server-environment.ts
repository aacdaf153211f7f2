import type { AgentContext } from '@holdfast/agent-sdk';

/** Returns the agent's environment with its parameters unset, so that a server inherits no password. */
export function serverEnvironment({ environment }: AgentContext): Record<string, string | undefined> {
  return Object.fromEntries(
    Object.entries(environment).map(([name, value]) => [
      name,
      name.startsWith('OCF_RESKEY_') ? undefined : value,
    ]),
  );
}
