import { mkdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { AgentContext, type Parameters, parameter, unlessAbsent } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';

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

const PARAMETER = /^OCF_RESKEY_(?!CRM_meta_)/;

/** Passes the parameters of a reload to the resource's background process. A start of that process must call it too. */
export function saveParameters(context: AgentContext): void {
  const path = parameterFile(context);
  const given = Object.entries(context.environment).filter(([name]) => PARAMETER.test(name));
  mkdirSync(context.runFolder, { recursive: true });
  replaceFileSync(path, JSON.stringify(Object.fromEntries(given)), { mode: 0o600, flush: 'none' });
}

/** Returns the context of a background process with the parameters that were saved last. */
export function reloadedContext<P extends Parameters>(
  definitions: P,
  context: AgentContext<P>,
): AgentContext<P> {
  const saved = unlessAbsent(() => readFileSync(parameterFile(context), 'utf8'));
  if (saved === undefined) return context;
  const others = Object.entries(context.environment).filter(([name]) => !PARAMETER.test(name));
  return backgroundContext(definitions, context.operation, {
    ...Object.fromEntries(others),
    ...JSON.parse(saved),
  });
}

function parameterFile({ runFolder, instance }: AgentContext): string {
  return join(runFolder, `parameters-${instance}`);
}
