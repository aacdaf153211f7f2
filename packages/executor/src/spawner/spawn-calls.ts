import { closeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';

type Call = (...values: readonly unknown[]) => number;
interface CLibrary {
  func(declaration: string): Call;
}

/** Linux constants. */
const O_CLOEXEC = 0x80000;
const WNOHANG = 1;
const POLLIN = 0x01;
const POLLHUP = 0x10;
/** POSIX_SPAWN_SETSIGDEF, POSIX_SPAWN_SETSIGMASK and POSIX_SPAWN_SETSID, which give the state that Node gives. */
const SPAWN_FLAGS = 0x04 | 0x08 | 0x80;
/** More than the size of `posix_spawnattr_t`, `posix_spawn_file_actions_t` and `sigset_t` in glibc and musl. */
const STRUCT_BYTES = 1024;

export interface Command {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
}

/** A new process, and the descriptors from which its output is read. */
export interface Spawned {
  readonly pid: number;
  readonly stdout: number;
  readonly stderr: number;
}

/** Returns undefined on systems other than Linux, and with a C library that lacks one of the functions. */
export function loadSpawnCalls(): SpawnCalls | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    const koffi = createRequire(import.meta.url)('koffi') as { load(path: null): CLibrary };
    return new SpawnCalls(koffi.load(null));
  } catch {
    return undefined;
  }
}

/** posix_spawn(3) and the calls that go with it, which Node does not expose. */
export class SpawnCalls {
  readonly #c;
  readonly #attributes = Buffer.alloc(STRUCT_BYTES);
  readonly #actions = Buffer.alloc(STRUCT_BYTES);
  /** The results of the calls. They are reused, because passing a new typed array costs more than the call. */
  readonly #stdout = new Int32Array(2);
  readonly #stderr = new Int32Array(2);
  readonly #value = new Int32Array(1);
  readonly #pollfd = Buffer.alloc(8);

  constructor(library: CLibrary) {
    this.#c = {
      pipe: library.func('int pipe2(void *, int)'),
      init: library.func('int posix_spawn_file_actions_init(void *)'),
      open: library.func('int posix_spawn_file_actions_addopen(void *, int, str, int, unsigned int)'),
      dup: library.func('int posix_spawn_file_actions_adddup2(void *, int, int)'),
      chdir: library.func('int posix_spawn_file_actions_addchdir_np(void *, str)'),
      destroy: library.func('int posix_spawn_file_actions_destroy(void *)'),
      spawn: library.func('int posix_spawn(void *, str, void *, void *, const char **, const char **)'),
      wait: library.func('int waitpid(int, void *, int)'),
      poll: library.func('int poll(void *, unsigned long, int)'),
    };
    const allSignals = Buffer.alloc(STRUCT_BYTES, 0xff);
    const error =
      library.func('int posix_spawnattr_init(void *)')(this.#attributes) ||
      library.func('int posix_spawnattr_setflags(void *, short)')(this.#attributes, SPAWN_FLAGS) ||
      library.func('int posix_spawnattr_setsigdefault(void *, void *)')(this.#attributes, allSignals);
    if (error !== 0) throw new Error(`cannot set the attributes of posix_spawn: error ${error}`);
  }

  /** Starts a program in a new session, with /dev/null as its input. Returns undefined if it was not executed. */
  spawn({ file, args, env, cwd }: Command): Spawned | undefined {
    const variables = Object.keys(env).map((name) => `${name}=${env[name]}`);
    // posix_spawn does not search the PATH, and would cut a string off at a null character.
    if (!file.startsWith('/') || `${file}${cwd}${args}${variables}`.includes('\0')) return undefined;
    const c = this.#c;
    const actions = this.#actions;
    const stdout = this.#stdout.fill(-1);
    const stderr = this.#stderr.fill(-1);
    if (c.init(actions) !== 0) return undefined;
    const error =
      c.pipe(stdout, O_CLOEXEC) ||
      c.pipe(stderr, O_CLOEXEC) ||
      c.open(actions, 0, '/dev/null', 0, 0) ||
      c.dup(actions, stdout[1], 1) ||
      c.dup(actions, stderr[1], 2) ||
      c.chdir(actions, cwd) ||
      c.spawn(this.#value, file, actions, this.#attributes, [file, ...args, null], [...variables, null]);
    c.destroy(actions);
    const unused = error === 0 ? [stdout[1]!, stderr[1]!] : [...stdout, ...stderr];
    for (const descriptor of unused) if (descriptor >= 0) closeSync(descriptor);
    return error === 0 ? { pid: this.#value[0]!, stdout: stdout[0]!, stderr: stderr[0]! } : undefined;
  }

  /** Reaps a child process. Returns undefined if it has not exited. */
  reap(pid: number): { readonly code: number | null; readonly signal: string | null } | undefined {
    if (this.#c.wait(pid, this.#value, WNOHANG) !== pid) return undefined;
    const status = this.#value[0]!;
    const signal = status & 0x7f;
    if (signal === 0) return { code: (status >> 8) & 0xff, signal: null };
    const name = Object.entries(constants.signals).find(([, number]) => number === signal)?.[0];
    return { code: null, signal: name ?? `signal ${signal}` };
  }

  /** Returns whether a pipe holds data, or is empty and has lost all its writers, or neither is known. */
  stateOf(descriptor: number): 'readable' | 'ended' | 'open' {
    this.#pollfd.writeInt32LE(descriptor, 0);
    this.#pollfd.writeInt16LE(POLLIN, 4);
    const events = this.#c.poll(this.#pollfd, 1, 0) === 1 ? this.#pollfd.readInt16LE(6) : 0;
    if (events & POLLIN) return 'readable';
    return events & POLLHUP ? 'ended' : 'open';
  }
}
