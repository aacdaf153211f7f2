import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';

/** Matches Holdfast's programs with Pacemaker's names: the packaged launcher, and the daemon's commands for agents. */
const OWN_PROGRAM = /\/(?:cluster-tool|commands\/[^/]+)$/;

/**
 * Returns the path of one of Pacemaker's programs, or undefined if it is not installed. In that case the path may be a
 * link to Holdfast's program, which would query Holdfast.
 */
export function pacemakerProgram(name: string): string | undefined {
  const path = join('/usr/sbin', name);
  return existsSync(path) && !OWN_PROGRAM.test(realpathSync(path)) ? path : undefined;
}
