import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, findProcess, unlessAbsent } from '@holdfast/agent-sdk';
import { bootId, writeRunFile } from './run-files.ts';

/** Returns whether a resource is started that has no process or other state on its node. */
export function isStarted(context: AgentContext): boolean {
  return unlessAbsent(() => readFileSync(markerOf(context), 'utf8')) === thisBoot();
}

export function recordStarted(context: AgentContext, started: boolean): void {
  if (started) writeRunFile(markerOf(context), thisBoot());
  else rmSync(markerOf(context), { force: true });
}

function markerOf({ runFolder, instance }: AgentContext): string {
  return join(runFolder, `${instance}.started`);
}

/** A container keeps the kernel's boot id when it reboots, but gets a new init process. */
function thisBoot(): string {
  return `${bootId()} ${findProcess(1)?.startedAt}`;
}
