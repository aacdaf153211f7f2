import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';

const PROGRAM = 'packages/dashboard/dist/bundle/dashboard.mjs';

export interface PageProgramOptions {
  /** Sockets of members: where one does not answer the next one is asked. */
  readonly sockets: readonly string[];
  /** @default any free port */
  readonly port?: number;
  /** Told each address that opens the page: the next one once it was used. */
  readonly onAddress: (address: string) => void;
}

/**
 * Serves the page on a loopback port, with the rights that this user has at the sockets. It ends with this process at
 * the latest. Returns the process that serves. @throws HoldfastError NO_SUCH_OBJECT when the page was not built
 */
export function servePage({ sockets, port = 0, onAddress }: PageProgramOptions): ChildProcess {
  const args = sockets.flatMap((socket) => ['--socket', socket]);
  const child = spawn(process.execPath, [pageProgram(), ...args, '--port', String(port)], {
    // It reads the end of this process from its standard input.
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', onAddress);
  return child;
}

/** Found from this file upwards: bundles lie as deep as they are named. */
function pageProgram(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); ; folder = dirname(folder)) {
    const program = join(folder, PROGRAM);
    if (existsSync(program)) return program;
    if (folder === dirname(folder))
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'program', id: PROGRAM });
  }
}
