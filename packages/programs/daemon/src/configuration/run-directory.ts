import { createHash } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { join, resolve } from 'node:path';
import { isInUse } from '@holdfast/executor';
import { linkCommands } from '../agent-commands/command-directory.ts';
import { DEFAULT_STATE_DIRECTORY } from './local-configuration.ts';

/**
 * The paths of the files that last for one boot:
 *
 *     /run/holdfast-node/   0751
 *       agents/             HA_RSCTMP of the agents, 0755
 *       commands/           cluster commands that agents call, 0711
 *       operations/         the journal of operations in flight
 *
 * They are not next to the socket, because systemd deletes that directory when the daemon stops.
 */
export interface RunPaths {
  readonly run: string;
  readonly agents: string;
  readonly commands: string;
  readonly operations: string;
}

/** Returns the paths in /run, or in the state directory for a daemon that cannot or does not use /run. */
export function runPaths(stateDir: string, socket: string, hostRun = '/run'): RunPaths {
  const usesRun =
    resolve(socket)
      .replace(/^\/var\/run\//, '/run/')
      .startsWith(`${hostRun}/`) && isWritable(hostRun);
  const run = usesRun ? join(hostRun, `holdfast-node${suffixOf(resolve(stateDir))}`) : stateDir;
  // A service that is running is found only by the path with which it started, which may be in the state directory.
  const earlier = join(stateDir, 'agents');
  return {
    run,
    agents: isInUse(earlier) ? earlier : join(run, 'agents'),
    commands: join(run, 'commands'),
    operations: join(run, 'operations'),
  };
}

/** Links the commands into the state directory, where operators and scripts find them. */
export function linkCommandsTo(stateDir: string, paths: RunPaths, warn: (message: string) => void): void {
  try {
    if (paths.run !== stateDir) linkCommands(join(stateDir, 'commands'), paths.commands);
  } catch (error) {
    warn(`cannot link the commands into ${stateDir}: ${(error as Error).message}`);
  }
}

/** Keeps the daemons of one host apart. */
function suffixOf(stateDir: string): string {
  if (stateDir === DEFAULT_STATE_DIRECTORY) return '';
  return `-${createHash('sha256').update(stateDir).digest('hex').slice(0, 8)}`;
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
