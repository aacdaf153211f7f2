import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, pathExists } from '@holdfast/agent-sdk';
import { writeRunFile } from './run-files.ts';

/** Returns whether a resource is started that has no process or other state on its node. */
export function isStarted(context: AgentContext): boolean {
  return pathExists(markerOf(context));
}

export function recordStarted(context: AgentContext, started: boolean): void {
  if (started) writeRunFile(markerOf(context), '');
  else rmSync(markerOf(context), { force: true });
}

function markerOf({ runFolder, instance }: AgentContext): string {
  return join(runFolder, `${instance}.started`);
}
