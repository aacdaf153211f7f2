import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';

const PROGRAM = 'packages/dashboard/dist/bundle/dashboard.mjs';

export interface PageProgramOptions {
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
export function servePage({ sockets, port = 0, onAddress }: PageProgramOptions): ChildProcess {
  const args = sockets.flatMap((socket) => ['--socket', socket]);
  const child = spawn(process.execPath, [pageProgram(), ...args, '--port', String(port)], {
    // The child detects the exit of this process by end-of-file on its standard input.
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', onAddress);
  return child;
}

/** Finds the dashboard bundle by searching upwards from this file, whose depth varies between bundles. */
function pageProgram(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); ; folder = dirname(folder)) {
    const program = join(folder, PROGRAM);
    if (existsSync(program)) return program;
    if (folder === dirname(folder))
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'program', id: PROGRAM });
  }
}
