import { expandVariables } from '@holdfast/text';
import type { AgentMetadata } from './agent-metadata.ts';

/** Common names of PID file parameters: `pid`, `pidfile`, `pid_file`, `named_pidfile`, `catalina_pid`. */
const PID_PARAMETER = /^(\w+_)?pid(_?file)?$/;

/**
 * Returns the path of an agent's PID file: the one in its Holdfast extensions, or else the value or default of its PID
 * file parameter. Returns undefined if there is none or the path is not absolute. `environment` is the environment that
 * the agent runs with.
 */
export function pidFileOf(
  { holdfast, parameters }: AgentMetadata,
  environment: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const parameter = parameters.find(({ name }) => PID_PARAMETER.test(name));
  const path =
    holdfast?.pidFile === undefined
      ? parameter && (environment[`OCF_RESKEY_${parameter.name}`] ?? parameter.default)
      : expandVariables(holdfast.pidFile, environment);
  return path?.startsWith('/') ? path : undefined;
}
