// Node.js starts a program with fork, which copies the page tables of the spawner and makes it fault on every page that
// it writes afterwards. posix_spawn does neither, and so halves the spawner's CPU time for a monitor.

import { EventEmitter } from 'node:events';
import { closeSync, constants as files } from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import type { Readable, Writable } from 'node:stream';
import { cFunction } from '@holdfast/linux';

/** Emits `data` with each chunk, and then `close`. */
type Output = Pick<EventEmitter, 'on'> & { destroy(): void };

/** The part of `ChildProcess` that the supervision of an operation needs. */
export interface Child<Stream extends Output = Output> {
  readonly pid?: number | undefined;
  readonly stdin: Writable | null;
  readonly stdout: Stream | null;
  readonly stderr: Stream | null;
  kill(signal: NodeJS.Signals): void;
  on(event: 'exit', listener: (code: number | null, signal: string | null) => void): void;
}

const O_CLOEXEC = 0x80000;
const WNOHANG = 1;
/** POSIX_SPAWN_SETSIGDEF, POSIX_SPAWN_SETSIGMASK and POSIX_SPAWN_SETSID. */
const SPAWN_FLAGS = 0x8c;
/** More than any of the C library's opaque structures needs. */
const STRUCT_BYTES = 1024;

const unreaped = new Map<number, EventEmitter>();
/** Null if the C library cannot be called or lacks a function. */
let library: ReturnType<typeof loadLibrary> | null | undefined;

/**
 * Starts a program in a new session, without input and with default signal handling. Returns undefined if it has not
 * been started for any reason, so that `child_process.spawn` remains the only source of errors.
 */
export function posixSpawn(
  file: string,
  args: readonly string[],
  { env, cwd }: { readonly env: Readonly<Record<string, string>>; readonly cwd: string },
): Child<Readable> | undefined {
  const libc = libraryOnce();
  const variables = Object.keys(env).map((name) => `${name}=${env[name]}`);
  if (!libc || !file.startsWith('/') || `${file}${cwd}${args}${variables}`.includes('\0')) return undefined;
  const { actions, attributes, result } = libc;
  if (libc.initActions(actions) !== 0) return undefined;
  const pipes: { readonly read: number; readonly write: number }[] = [];
  const addPipe = (target: number) => {
    if (libc.pipe(result, O_CLOEXEC) !== 0) return false;
    pipes.push({ read: result[0]!, write: result[1]! });
    return libc.addDup(actions, result[1], target) === 0;
  };
  const isStarted =
    libc.addOpen(actions, 0, '/dev/null', files.O_RDONLY, 0) === 0 &&
    libc.addChdir(actions, cwd) === 0 &&
    [1, 2].every(addPipe) &&
    libc.spawn(result, file, actions, attributes, [file, ...args, null], [...variables, null]) === 0;
  libc.destroyActions(actions);
  for (const { read, write } of pipes) {
    closeSync(write);
    if (!isStarted) closeSync(read);
  }
  if (!isStarted) return undefined;
  const pid = result[0]!;
  const [stdout = null, stderr = null] = pipes.map(({ read }) => new Socket({ fd: read, writable: false }));
  const events = new EventEmitter();
  unreaped.set(pid, events);
  const kill = (signal: NodeJS.Signals) => unreaped.get(pid) === events && process.kill(pid, signal);
  return Object.assign(events, { pid, stdin: null, stdout, stderr, kill });
}

/** Waits for each child by its pid, because the other children belong to Node.js. */
function reap(): void {
  for (const [pid, events] of unreaped) {
    if (library?.wait(pid, library.result, WNOHANG) !== pid) continue;
    unreaped.delete(pid);
    const status = library.result[0]!;
    const signal = status & 0x7f;
    if (signal === 0) events.emit('exit', (status >> 8) & 0xff, null);
    else {
      const name = Object.entries(constants.signals).find(([, number]) => number === signal)?.[0];
      events.emit('exit', null, name ?? `signal ${signal}`);
    }
  }
}

function libraryOnce(): typeof library {
  if (library !== undefined) return library;
  try {
    library = loadLibrary();
    process.on('SIGCHLD', reap);
  } catch {
    library = null;
  }
  return library;
}

function loadLibrary() {
  const attributes = Buffer.alloc(STRUCT_BYTES);
  const errors = [
    cFunction('int posix_spawnattr_init(void *)')(attributes),
    cFunction('int posix_spawnattr_setsigdefault(void *, void *)')(
      attributes,
      Buffer.alloc(STRUCT_BYTES, 0xff),
    ),
    cFunction('int posix_spawnattr_setsigmask(void *, void *)')(attributes, Buffer.alloc(STRUCT_BYTES)),
    cFunction('int posix_spawnattr_setflags(void *, short)')(attributes, SPAWN_FLAGS),
  ];
  if (errors.some((error) => error !== 0)) throw new Error('cannot set the attributes of posix_spawn');
  return {
    attributes,
    actions: Buffer.alloc(STRUCT_BYTES),
    result: new Int32Array(new ArrayBuffer(8)),
    initActions: cFunction('int posix_spawn_file_actions_init(void *)'),
    destroyActions: cFunction('int posix_spawn_file_actions_destroy(void *)'),
    addOpen: cFunction('int posix_spawn_file_actions_addopen(void *, int, str, int, unsigned int)'),
    addChdir: cFunction('int posix_spawn_file_actions_addchdir_np(void *, str)'),
    addDup: cFunction('int posix_spawn_file_actions_adddup2(void *, int, int)'),
    pipe: cFunction('int pipe2(void *, int)'),
    spawn: cFunction('int posix_spawn(void *, str, void *, void *, str *, str *)'),
    wait: cFunction('int waitpid(int, void *, int)'),
  };
}
