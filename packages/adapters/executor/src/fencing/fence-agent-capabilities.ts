import type { AgentMetadata } from '@holdfast/formats';

/** The parts of a fence agent's metadata that determine how it is invoked. */
export interface FenceAgentCapabilities {
  /** Names of the parameters that identify the target; empty if the agent takes none. */
  readonly targetArguments: readonly string[];
  /** Whether the agent supports the `list` action. */
  readonly lists: boolean;
}

/** For this agent, `nodename` means the hypervisor that hosts the target, not the target itself. */
const HOSTS_BY_NODENAME = 'fence_pve';

/** Derives the target parameters as Pacemaker does: `port`, else `plug`, plus `nodename` if it is accepted. */
export function capabilitiesOf({ name: agent, parameters, actions }: AgentMetadata): FenceAgentCapabilities {
  const names = new Set(parameters.map(({ name }) => name));
  const main = names.has('port') ? ['port'] : names.has('plug') ? ['plug'] : [];
  return {
    targetArguments: names.has('nodename') && agent !== HOSTS_BY_NODENAME ? [...main, 'nodename'] : main,
    lists: actions.some(({ name }) => name === 'list'),
  };
}

/** Returns true if the output of `list` includes the target. Each line is a port or name, then aliases. */
export function listsTarget(output: string, target: string): boolean {
  // Truncated output may have the first or last part of a longer name next to the gap.
  const complete = output.replace(/^.*\n\[\d+ bytes omitted\]\n.*$/m, '');
  return complete.split(/[\s,;]+/).includes(target);
}
