import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';

const PROGRAM = 'packages/dashboard/dist/bundle/dashboard.mjs';

export interface DashboardProcessOptions {
  /** Control sockets of the nodes. If one does not respond, the next is tried. */
  readonly sockets: readonly string[];
  /** @default any free port */
  readonly port?: number;
  /** Callback for each single-use dashboard URL. A new URL is issued once the previous one has been used. */
  readonly onAddress: (address: string) => void;
}

/**
 * Spawns the dashboard on a loopback port, with this user's permissions on the sockets, and returns the child. The
 * child never outlives this process. @throws HoldfastError NO_SUCH_OBJECT if the dashboard is not built
 */
export function spawnDashboard({ sockets, port = 0, onAddress }: DashboardProcessOptions): ChildProcess {
  const args = sockets.flatMap((socket) => ['--socket', socket]);
  const child = spawn(process.execPath, [findDashboardBundle(), ...args, '--port', String(port)], {
    // The child detects the exit of this process by end-of-file on its standard input.
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', onAddress);
  return child;
}

/** Finds the dashboard bundle by searching upwards from this file, whose depth varies between bundles. */
function findDashboardBundle(): string {
  for (let directory = dirname(fileURLToPath(import.meta.url)); ; directory = dirname(directory)) {
    const program = join(directory, PROGRAM);
    if (existsSync(program)) return program;
    if (directory === dirname(directory))
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'program', id: PROGRAM });
  }
}
