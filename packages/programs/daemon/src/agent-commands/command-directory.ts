import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PROGRAMS, STANDALONE } from '@holdfast/pacemaker-tools';
import { quoteForShell } from '@holdfast/text';
import { builtProgram } from '../lifecycle/built-program.ts';

/** Name of the FIFO to which callers write their PID. */
export const CALLS = 'calls';
/** The file descriptor on which a caller reads its reply. */
export const REPLY_DESCRIPTOR = 3;
/** The file descriptor on which a caller holds the FIFO open while it waits. */
export const CALLS_DESCRIPTOR = 4;

/** A separate Node program, which agents call only when their cloud announces an event, never in monitors. */
const SIMULATOR = builtProgram('cli', 'crm_simulate');
/** The CLI. Commands that the daemon does not serve are run through it, in a separate process. */
const COMMAND_LINE = builtProgram('cli', 'holdfast');

/** Sent instead of an exit code to make the caller run the command through the CLI. */
export const DELEGATE_TO_CLI = 'apart';

/** Name of the file that holds the daemon's PID while it is serving calls. */
const DAEMON = 'daemon';
/** Name of the script to which all commands are symlinked. */
export const CLIENT = 'client';
/** Name of the file from which that script reads the paths of this daemon. */
const SETTINGS = 'client.settings';

/** The links in the directory, each with its target. It holds no programs, because /run is often mounted noexec. */
const LINKS: Readonly<Record<string, string>> = {
  [CLIENT]: fileURLToPath(new URL('./client.sh', import.meta.url)),
  ...Object.fromEntries(PROGRAMS.map((name) => [name, CLIENT])),
  crm_simulate: SIMULATOR,
  dlm_tool: fileURLToPath(new URL('./dlm_tool.sh', import.meta.url)),
};

/**
 * Creates the directory of commands for agents. Every user may run them, because a service that has dropped its
 * privileges would otherwise find Pacemaker's programs later in its PATH. Only root and the daemon's user may open the
 * FIFO, whose calls are not subject to ACLs, or list the directory.
 * @param socket path of the daemon's control socket
 */
export function prepareCommandDirectory(directory: string, socket: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const values = {
    folder: directory,
    socket,
    holdfast: COMMAND_LINE,
    standalone: ` ${STANDALONE.join(' ')} `,
  };
  const text = Object.entries(values)
    .map(([name, value]) => `${name}=${quoteForShell(value)}\n`)
    .join('');
  const settings = join(directory, SETTINGS);
  // Nothing is written again, so that the commands of an earlier run keep working on a full disk.
  if (!existsSync(settings) || readFileSync(settings, 'utf8') !== text)
    replace(settings, (path) => writeFileSync(path, text));
  chmodSync(settings, 0o644);
  for (const [name, target] of Object.entries(LINKS)) replaceLink(join(directory, name), target);
  prepareFifo(join(directory, CALLS));
  chmodSync(directory, 0o711);
}

/** Makes the commands of `target` available in another directory. */
export function linkCommands(directory: string, target: string): void {
  mkdirSync(directory, { recursive: true });
  chmodSync(directory, 0o711);
  for (const name of [...Object.keys(LINKS), SETTINGS])
    replaceLink(join(directory, name), join(target, name));
}

function replaceLink(path: string, target: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() && readlinkSync(path) === target) return;
  replace(path, (next) => symlinkSync(target, next));
}

/** Replaces a file atomically, because services may call a command at any time. */
function replace(path: string, create: (next: string) => void): void {
  rmSync(`${path}.new`, { force: true });
  create(`${path}.new`);
  renameSync(`${path}.new`, path);
}

/** Creates the FIFO. An existing one is kept, because it may hold calls to the previous daemon. */
function prepareFifo(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isFIFO()) {
    chmodSync(path, 0o600);
    return;
  }
  rmSync(path, { force: true, recursive: true });
  // Create a file first, whose error code tells a full disk from other causes.
  writeFileSync(path, '');
  rmSync(path);
  execFileSync('mkfifo', ['-m', '600', path], { timeout: 5000 });
}

/** Signals to callers that the daemon is serving calls. */
export function openForCalls(directory: string, pid: number): void {
  writeFileSync(join(directory, DAEMON), `${pid}\n`, { mode: 0o600 });
}

/** Signals to callers that the daemon has stopped serving calls. */
export function closedForCalls(directory: string): void {
  try {
    rmSync(join(directory, DAEMON), { force: true });
  } catch {
    // On a read-only disk the file remains, but callers will find that its PID no longer exists.
  }
}
