import { execFile } from 'node:child_process';
import { readFileSync, writeSync } from 'node:fs';
import { HOST_ACTION, PRESTART_ACTION, type PrestartedAction, STARTUP_SIGNS } from '@holdfast/protocol';
import type { Agent } from './define-agent.ts';
import { executeAction } from './execute-action.ts';
import { hostAgent, reasonLine } from './host-agent.ts';
import type { Parameters } from './parameter.ts';

/**
 * Entry point of a resource agent. The action is the first argument and everything else is in the environment (OCF
 * resource agent API 1.1). Prints the exit reason and exits with the OCF code.
 */
export async function runAgent<P extends Parameters>(agent: Agent<P>): Promise<never> {
  if (agent.hosted && process.argv[2] === HOST_ACTION) return hostAgent(agent);
  if (agent.prestarted && process.argv[2] === PRESTART_ACTION) await receiveAction();
  if (process.env[STARTUP_SIGNS.variable] === String(process.pid)) writeSync(2, STARTUP_SIGNS.begun);
  delete process.env[STARTUP_SIGNS.variable];
  const result = await executeAction(agent, {
    action: process.argv[2],
    environment: process.env,
    log: (level, message) => writeSync(2, `${level}: ${message}\n`),
  });
  if (result.output !== undefined) writeAll(result.output);
  const reason = reasonLine(result, process.env);
  if (reason !== '') writeSync(2, reason);
  // Exit explicitly, so that handles left open by the action do not keep the process alive.
  process.exit(result.code);
}

/** Waits for an action on stdin, then sets `argv` and the environment as if freshly started for it. */
async function receiveAction(): Promise<void> {
  // Warm up: the first child process takes several milliseconds longer because Node loads code lazily.
  await new Promise((resolve) =>
    execFile('/bin/sh', ['-c', 'echo'], { timeout: 5000 }, resolve).stdin?.end(),
  );
  writeAll('\n');
  const text = readFileSync(0, 'utf8');
  if (text === '') process.exit(0);
  const { action, environment } = JSON.parse(text) as PrestartedAction;
  process.argv[2] = action;
  Object.assign(process.env, environment);
}

/** Writes to stdout synchronously, because `process.exit` would discard buffered output. */
function writeAll(text: string): void {
  const bytes = Buffer.from(text);
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(1, bytes, done);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
  }
}
