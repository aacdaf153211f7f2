import { writeSync } from 'node:fs';
import { AgentContext, type Parameters, parameter } from '@holdfast/agent-sdk';

/** Returns the context of a process that an action has left running with its environment. */
export function backgroundContext<P extends Parameters>(
  definitions: P,
  operation: string,
  environment = process.env,
): AgentContext<P> {
  return new AgentContext<P>({
    parameters: parameter.readParameters(definitions, (name) => environment[`OCF_RESKEY_${name}`]),
    operation,
    environment,
    log: (level, message) => writeSync(2, `${new Date().toISOString()} ${level}: ${message}\n`),
  });
}
