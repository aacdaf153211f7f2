import type { ServerResponse } from 'node:http';
import { HoldfastError } from '@holdfast/client';
import {
  actionArguments,
  commandText,
  isProcedure,
  type OperatorAction,
} from '../actions/operator-action.ts';
import type { CommandRunner } from './command-runner.ts';

/** A procedure limits each of its steps, and a rolling restart has several per node. This only ends one that hangs. */
const TIMEOUT_MS = 4 * 3_600_000;
const KEEP_ALIVE_MS = 5_000;

/**
 * Runs a `db` command, and sends a `line` event for each line of its output and then a `result` event. The command
 * continues if the browser goes away, because a closed tab is no reason to leave a restart half done.
 * @throws HoldfastError REQUEST_INVALID, TOO_MANY_REQUESTS
 */
export async function streamProcedure(
  runner: CommandRunner,
  action: OperatorAction,
  environment: Readonly<Record<string, string>>,
  response: ServerResponse,
): Promise<void> {
  if (!isProcedure(action)) throw new HoldfastError('REQUEST_INVALID', { problem: 'unknown procedure' });
  const args = actionArguments(action);
  const send = (event: string, value: unknown) =>
    response.write(`event: ${event}\ndata: ${JSON.stringify(value)}\n\n`);
  // A refusal is thrown here, while it can still be answered with an error status.
  const running = runner.run(args, environment, {
    timeoutMs: TIMEOUT_MS,
    onLine: (line) => send('line', line),
  });
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  const keepAlive = setInterval(() => response.write(': here\n\n'), KEEP_ALIVE_MS);
  const result = await running.finally(() => clearInterval(keepAlive));
  send('result', { command: commandText(args), ...result });
  response.end();
}
