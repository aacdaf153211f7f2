import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DEFAULT_TRACE_DIRECTORY, isTrue } from '@holdfast/model';
import type { AgentContext } from './agent-context.ts';

/**
 * Returns a function that adds to the trace of an action, or undefined if `trace_ra` is not set. The file is where the
 * OCF shell library would put it.
 */
export function openTrace(
  type: string,
  action: string | undefined,
  { environment, log }: Pick<AgentContext, 'environment' | 'log'>,
): ((text: string) => void) | undefined {
  if (!isTrue(environment.OCF_TRACE_RA ?? environment.OCF_RESKEY_trace_ra)) return undefined;
  const { OCF_RESOURCE_INSTANCE = 'default', OCF_RESOURCE_TYPE = type, OCF_TRACE_FILE = '' } = environment;
  const name = `${OCF_RESOURCE_INSTANCE}.${action}.${new Date().toISOString()}`;
  const directory = environment.OCF_RESKEY_trace_dir || DEFAULT_TRACE_DIRECTORY;
  const file = OCF_TRACE_FILE.startsWith('/') ? OCF_TRACE_FILE : join(directory, OCF_RESOURCE_TYPE, name);
  let hasFailed = false;
  return (text) => {
    if (hasFailed) return;
    try {
      mkdirSync(dirname(file), { recursive: true });
      appendFileSync(file, `${new Date().toISOString()} ${text.trimEnd().replaceAll('\n', '\n  ')}\n`, {
        mode: 0o600,
      });
    } catch (error) {
      // A full disk must not fail the action: a failed stop gets the node fenced.
      hasFailed = true;
      log('warn', `cannot write the trace: ${(error as Error).message}`);
    }
  };
}
