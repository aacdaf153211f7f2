import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathExists } from './absence.ts';
import type { AgentContext } from './agent-context.ts';

type Resource = Pick<AgentContext, 'runFolder' | 'instance' | 'log'>;

/**
 * Records whether a resource was last seen active. A stop whose parameters have become invalid cannot look for the
 * resource, and needs this record to tell whether there is nothing to stop.
 */
export function recordActive(resource: Resource, isActive: boolean): void {
  try {
    if (isActive === wasActive(resource)) return;
    if (isActive) {
      mkdirSync(resource.runFolder, { recursive: true });
      writeFileSync(markerPath(resource), '');
    } else rmSync(markerPath(resource), { force: true });
  } catch (error) {
    // A full or read-only directory must not fail a healthy resource.
    resource.log('debug', `cannot record the state of the resource: ${(error as Error).message}`);
  }
}

/** Returns whether the resource has been seen active, and not stopped since. @throws AgentError if that is unknown */
export function wasActive(resource: Resource): boolean {
  return pathExists(markerPath(resource));
}

function markerPath({ runFolder, instance }: Resource): string {
  return join(runFolder, `${encodeURIComponent(instance)}.active`);
}
