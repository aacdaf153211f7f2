/** Returns whether a full agent name, such as `stonith:fence_ipmilan`, names a fence agent. */
export function isFenceAgent(agent: string): boolean {
  return agent.startsWith('stonith:');
}
