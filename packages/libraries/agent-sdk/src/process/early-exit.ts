import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { AgentContext } from '../agent-context.ts';
import { currentAction, type StartedProgram } from '../current-action.ts';
import { SupervisedProcess } from './supervised-process.ts';

type Resource = Pick<AgentContext, 'pidFile' | 'waitUntil' | 'remainingMs'>;

/** Time in which a program that rejects its arguments or settings has usually exited. */
const EARLY_EXIT_MS = 300;
const TAIL_BYTES = 4096;
const TAIL_LINES = 3;

/** Gives the program that this action has started a moment to fail, unless the agent has waited for it. */
export async function awaitEarlyExit(resource: Resource): Promise<void> {
  const action = currentAction.getStore();
  if (action?.hasWaited || !action?.started.has(resource.pidFile)) return;
  await resource.waitUntil(() => hasExited(resource.pidFile), Math.min(EARLY_EXIT_MS, resource.remainingMs));
}

/** Quotes a program that this action has started and that has exited. Returns undefined if there is none. */
export function describeEarlyExit(): string | undefined {
  try {
    const [, program] =
      [...(currentAction.getStore()?.started ?? [])].find(([file]) => hasExited(file)) ?? [];
    if (!program) return undefined;
    const output = lastOutput(program);
    return output === ''
      ? 'the program exited without output'
      : `the program exited: ${output} (see ${program.logFile})`;
  } catch {
    // The failure of the start is reported in any case.
    return undefined;
  }
}

function hasExited(pidFile: string): boolean {
  return new SupervisedProcess({ pidFile }).find() === undefined;
}

function lastOutput({ logFile, logOffset }: StartedProgram): string {
  const log = openSync(logFile, 'r');
  try {
    const tail = Buffer.alloc(TAIL_BYTES);
    const length = readSync(log, tail, 0, TAIL_BYTES, Math.max(logOffset, fstatSync(log).size - TAIL_BYTES));
    const lines = tail
      .toString('utf8', 0, length)
      .split('\n')
      .map((line) => line.trim());
    return lines.filter(Boolean).slice(-TAIL_LINES).join('; ');
  } finally {
    closeSync(log);
  }
}
