import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type RunPaths, runPaths } from './run-directory.ts';
import { useSetting } from './setting-errors.ts';
import { tryWriting } from './unwritable-disk.ts';

/**
 * The paths in a daemon's state directory:
 *
 *     STATE_DIR/            0751
 *       identity.key        private Ed25519 key, 0600
 *       dashboard.pem       generated dashboard certificate and its key, 0600
 *       store/              LevelDB: term, vote, log, snapshots, node-owned records
 *       commands/           links to the cluster commands
 *       history/            event history, incidents and configuration versions, 0700
 *
 * While the daemon runs, `holdfastd.pid` is next to the control socket.
 */
export interface StatePaths extends RunPaths {
  readonly root: string;
  readonly identity: string;
  readonly certificate: string;
  readonly store: string;
  readonly history: string;
  readonly pidFile: string;
}

/** Returns the paths for a given state directory and control socket. */
export function statePaths(stateDir: string, socket: string): StatePaths {
  return {
    root: stateDir,
    identity: join(stateDir, 'identity.key'),
    certificate: join(stateDir, 'dashboard.pem'),
    store: join(stateDir, 'store'),
    ...runPaths(stateDir, socket),
    history: join(stateDir, 'history'),
    pidFile: join(dirname(socket), 'holdfastd.pid'),
  };
}

/**
 * Creates the state directory, the run directory and the control socket's directory.
 * @param socketGroup the group given access to newly created socket directories; null for the process's own
 * @throws HoldfastError SETTING_UNUSABLE, naming the setting
 */
export function prepareDirectories(paths: StatePaths, socket: string, socketGroup: number | null): void {
  useSetting('stateDir', paths.root, () => {
    mkdirSync(paths.root, { recursive: true });
    // Services that run as other users read their agents' files, as they do in /run/resource-agents.
    for (const [directory, mode] of [
      [paths.root, 0o751],
      [paths.run, 0o751],
      [paths.agents, 0o755],
    ] as const) {
      tryWriting(() => {
        mkdirSync(directory, { recursive: true });
        chmodSync(directory, mode);
      });
    }
  });
  useSetting('socket', socket, () => {
    const made = mkdirSync(dirname(socket), { recursive: true, mode: 0o750 });
    if (made === undefined || socketGroup === null) return;
    for (let directory = dirname(socket); directory.startsWith(made); directory = dirname(directory)) {
      chownSync(directory, 0, socketGroup);
    }
  });
}

/** Writes the PID file. Call it with the store's lock held, so that it names the state directory's owner. */
export function writePidFile(paths: StatePaths, pid: number): void {
  useSetting('socket', paths.pidFile, () => {
    try {
      writeFileSync(paths.pidFile, `${pid}\n`, { mode: 0o644 });
    } catch (error) {
      // The PID file is only for operators and scripts, so a full /run must not prevent the node from starting.
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
      rmSync(paths.pidFile, { force: true });
    }
  });
}

/** Removes the PID file if it still names this process. */
export function removePidFile(paths: StatePaths, pid: number): void {
  try {
    if (readFileSync(paths.pidFile, 'utf8').trim() === String(pid)) rmSync(paths.pidFile);
  } catch {
    // The file has already been removed.
  }
}
