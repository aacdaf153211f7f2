import { writeSync } from 'node:fs';
import type { HostedRequest, HostedResponse } from '@holdfast/protocol';
import type { Agent } from './define-agent.ts';
import { executeAction } from './execute-action.ts';
import { type ActionResult, EXIT_CODE } from './exit-code.ts';
import type { Parameters } from './parameter.ts';

const RESPONSE_FD = 3;

/**
 * Serves requests for all resources of an agent until stdin closes. No error handling is needed here: if a request
 * hangs or crashes this process, the daemon retries it in a separate process.
 */
export async function hostAgent<P extends Parameters>(agent: Agent<P>): Promise<never> {
  // Loaded lazily so that one-shot actions start faster.
  const { createInterface } = process.getBuiltinModule('node:readline');
  const requests = createInterface({ input: process.stdin });
  requests.on('line', (line) => void answer(agent, JSON.parse(line) as HostedRequest));
  sendResponse({ id: 0, code: EXIT_CODE.ok, errorOutput: '' });
  await new Promise((resolve) => requests.once('close', resolve));
  process.exit(0);
}

async function answer<P extends Parameters>(agent: Agent<P>, request: HostedRequest): Promise<void> {
  const { id, action } = request;
  const environment = { ...process.env, ...request.environment };
  let errorOutput = '';
  const log = (level: string, message: string) => {
    errorOutput += `${level}: ${message}\n`;
  };
  const result = await executeAction(agent, { action, environment, log });
  errorOutput += reasonLine(result, environment);
  sendResponse({ id, code: result.code, errorOutput });
}

function sendResponse(answer: HostedResponse): void {
  writeSync(RESPONSE_FD, `${JSON.stringify(answer)}\n`);
}

/** Returns the `ocf-exit-reason` line for stderr, or an empty string if the result has no reason. */
export function reasonLine(
  { reason }: ActionResult,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  if (reason === undefined) return '';
  return `${environment.OCF_EXIT_REASON_PREFIX ?? 'ocf-exit-reason:'}${reason.replaceAll('\n', ' ')}\n`;
}
