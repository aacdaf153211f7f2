import { createHash } from 'node:crypto';
import { accessSync, constants, cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isInUse } from '@holdfast/executor';
import { linkCommands } from '../agent-commands/command-directory.ts';
import { DEFAULT_STATE_DIRECTORY } from './local-configuration.ts';
import { tryWriting } from './unwritable-disk.ts';

/** The feature level from which no node can return to 0.10.0, whose agents keep their state in the state directory. */
export const RUN_DIRECTORY_LEVEL = 8;
/** Marks the agents' directory in the state directory as one that the next boot may abandon. */
const RETIRED = '.retired';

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
  // Up to 0.10.0, agents used the state directory. Running services are found only by the path they started with.
  const earlier = join(stateDir, 'agents');
  const mayDowngrade = existsSync(earlier) && !existsSync(join(earlier, RETIRED));
  return {
    run,
    agents: mayDowngrade || isInUse(earlier) ? earlier : join(run, 'agents'),
    commands: join(run, 'commands'),
    operations: join(run, 'operations'),
  };
}

/**
 * Takes over the runtime files that version 0.10.0 left in the state directory, and links the commands there, where
 * operators and scripts find them. Call it with the store's lock held.
 */
export function adoptRunFiles(stateDir: string, paths: RunPaths, warn: (message: string) => void): void {
  if (paths.run === stateDir) return;
  const [agents, operations] = [join(stateDir, 'agents'), join(stateDir, 'operations')];
  const steps = [
    () => existsSync(operations) && cpSync(operations, paths.operations, { recursive: true }),
    () => rmSync(operations, { recursive: true, force: true }),
    () => paths.agents !== agents && rmSync(agents, { recursive: true, force: true }),
    () => linkCommands(join(stateDir, 'commands'), paths.commands),
  ];
  for (const step of steps) {
    try {
      step();
    } catch (error) {
      warn(`cannot update the runtime files in ${stateDir}: ${(error as Error).message}`);
    }
  }
}

/** Lets the agents' state move to /run at the next boot. Call it once the cluster has `RUN_DIRECTORY_LEVEL`. */
export function retireEarlierDirectory(stateDir: string, paths: RunPaths): void {
  if (paths.run !== stateDir && paths.agents === join(stateDir, 'agents'))
    tryWriting(() => writeFileSync(join(paths.agents, RETIRED), ''));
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
