import { EventEmitter } from 'node:events';
import { closeSync, readSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { type Command, loadSpawnCalls, type SpawnCalls, type Spawned } from './spawn-calls.ts';

/** The part of a `ChildProcess` that is needed to supervise it. */
export interface Program {
  readonly pid?: number | undefined;
  readonly stdin: Writable | null;
  readonly stdout: Output | null;
  readonly stderr: Output | null;
  kill(signal: NodeJS.Signals): void;
  on(event: 'exit', listener: (code: number | null, signal: string | null) => void): void;
}

interface Output {
  on(event: 'data' | 'close', listener: (chunk: Buffer) => void): void;
  destroy(): void;
}

/** The usual capacity of a pipe. */
const PIPE_BYTES = 65_536;

const running = new Map<number, LightProcess>();
let calls: SpawnCalls | null | undefined;

/**
 * Starts a program that usually ends soon and prints little, for a fraction of the CPU time that Node needs. Node
 * forks, which copies page tables only for the child to discard them, and sets up a stream for each output.
 *
 * @param streamAfterMs the output is read at the exit, or from this time on. A full pipe blocks until then.
 * @returns undefined if the program was not executed. Node's `spawn` then either can run it or reports the reason.
 */
export function spawnLightProcess(command: Command, streamAfterMs: number): Program | undefined {
  if (calls === undefined) {
    calls = loadSpawnCalls() ?? null;
    process.on('SIGCHLD', () => {
      for (const child of running.values()) child.checkExit();
    });
  }
  const spawned = calls?.spawn(command);
  return calls && spawned ? new LightProcess(calls, spawned, streamAfterMs) : undefined;
}

class LightProcess extends EventEmitter implements Program {
  readonly pid: number;
  readonly stdin = null;
  readonly stdout: PipeOutput;
  readonly stderr: PipeOutput;
  readonly #calls: SpawnCalls;
  readonly #timer: NodeJS.Timeout;

  constructor(calls: SpawnCalls, { pid, stdout, stderr }: Spawned, streamAfterMs: number) {
    super();
    this.pid = pid;
    this.stdout = new PipeOutput(calls, stdout);
    this.stderr = new PipeOutput(calls, stderr);
    this.#calls = calls;
    this.#timer = setTimeout(() => this.#read(), streamAfterMs);
    running.set(pid, this);
  }

  kill(signal: NodeJS.Signals): void {
    try {
      // Once the process has been reaped, its pid may belong to another.
      if (running.get(this.pid) === this) process.kill(this.pid, signal);
    } catch {
      // The program has changed its user. Its timeout deals with it.
    }
  }

  checkExit(): void {
    const exit = this.#calls.reap(this.pid);
    if (exit === undefined) return;
    running.delete(this.pid);
    clearTimeout(this.#timer);
    this.#read();
    this.emit('exit', exit.code, exit.signal);
  }

  #read(): void {
    this.stdout.read();
    this.stderr.read();
  }
}

/** The reading end of a pipe. It gets a stream only if a writer is left when it is first read. */
class PipeOutput extends EventEmitter implements Output {
  readonly #calls: SpawnCalls;
  /** Undefined once it is closed or belongs to the stream. */
  #descriptor: number | undefined;
  #stream: Socket | undefined;

  constructor(calls: SpawnCalls, descriptor: number) {
    super();
    this.#calls = calls;
    this.#descriptor = descriptor;
  }

  read(): void {
    const fd = this.#descriptor;
    if (fd === undefined) return;
    let state = this.#calls.stateOf(fd);
    if (state === 'readable') {
      const chunk = Buffer.allocUnsafe(PIPE_BYTES);
      this.emit('data', chunk.subarray(0, readSync(fd, chunk)));
      state = this.#calls.stateOf(fd);
    }
    if (state === 'ended') {
      this.destroy();
      this.emit('close');
      return;
    }
    this.#descriptor = undefined;
    this.#stream = new Socket({ fd, readable: true, writable: false })
      .on('data', (chunk) => this.emit('data', chunk))
      .on('close', () => this.emit('close'));
  }

  destroy(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
    this.#stream?.destroy();
  }
}
