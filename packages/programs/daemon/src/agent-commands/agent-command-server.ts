import { constants, openSync, readSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { type Cluster, EXIT, runProgram, type ToolResult } from '@holdfast/pacemaker-tools';
import { tryWriting } from '../configuration/unwritable-disk.ts';
import { type Caller, findCaller, replyToCaller } from './caller.ts';
import { CALLS, closedForCalls, openForCalls, prepareCommandDirectory } from './command-directory.ts';

/** Maximum number of concurrent calls; further calls wait in the FIFO. */
const MAX_CALLS = 64;
/** The capacity of a pipe. */
const PIPE_BYTES = 65_536;
const RETRY_MS = 2000;

const DAEMON_STOPPED: ToolResult = {
  code: EXIT.notConnected,
  stdout: '',
  stderr: 'Could not connect to the cluster: the daemon has exited\n',
};
const UNKNOWN: ToolResult = {
  code: EXIT.error,
  stdout: '',
  stderr: 'Cannot determine which command was called: run it directly by its name or path\n',
};

/** Serves the Pacemaker commands, such as `crm_attribute`, that agents on this host call. */
export class AgentCommandServer {
  readonly #directory: string;
  readonly #socket: string;
  readonly #cluster: Cluster;
  readonly #operatorView: Cluster;
  readonly #open = new Set<Caller>();
  #pipe: Socket | undefined;
  #retry: NodeJS.Timeout | undefined;
  #fd = -1;
  #rest = '';
  /** Exit hook, needed because a fatal error skips the normal shutdown. */
  readonly #atExit = () => this.stop();

  constructor(options: {
    readonly folder: string;
    readonly socket: string;
    readonly cluster: Cluster;
    /** Sends the requests of callers other than resource agents, whose writes a failover may be waiting for. */
    readonly operatorRequest?: Cluster['request'];
  }) {
    this.#directory = options.folder;
    this.#socket = options.socket;
    this.#cluster = options.cluster;
    this.#operatorView = { ...options.cluster, request: options.operatorRequest ?? options.cluster.request };
  }

  /** Starts serving calls, on a full disk as soon as there is space. @throws Error if the directory is unusable */
  start(): void {
    const isOpen = tryWriting(() => {
      prepareCommandDirectory(this.#directory, this.#socket);
      if (!this.#pipe) this.#listen();
      openForCalls(this.#directory, process.pid);
    });
    if (!isOpen) this.#retry = setTimeout(() => this.start(), RETRY_MS).unref();
  }

  #listen(): void {
    // Open the FIFO read-write so that it does not reach EOF when the last caller closes it.
    this.#fd = openSync(join(this.#directory, CALLS), constants.O_RDWR | constants.O_NONBLOCK);
    this.#pipe = new Socket({ fd: this.#fd, readable: true, writable: false });
    this.#pipe.on('data', (bytes: Buffer) => this.#onData(bytes.toString('latin1')));
    this.#pipe.on('error', () => this.stop());
    process.once('exit', this.#atExit);
  }

  /** Stops serving and sends an error to all waiting callers, which would otherwise block forever. */
  stop(): void {
    clearTimeout(this.#retry);
    const pipe = this.#pipe;
    if (!pipe) return;
    process.off('exit', this.#atExit);
    closedForCalls(this.#directory);
    this.#pipe = undefined;
    for (const caller of this.#open) replyToCaller(caller, DAEMON_STOPPED);
    this.#open.clear();
    if (!pipe.destroyed) this.#drainPipe(pipe);
    pipe.destroy();
  }

  /** Reads the calls that were still queued in the FIFO because of the concurrency limit. */
  #drainPipe(pipe: Socket): void {
    // This emits the bytes that the socket has already buffered as a `data` event.
    pipe.read();
    const bytes = Buffer.alloc(PIPE_BYTES);
    try {
      this.#onData(bytes.toString('latin1', 0, readSync(this.#fd, bytes)));
    } catch {
      // The FIFO is empty.
    }
  }

  #onData(text: string): void {
    const lines = `${this.#rest}${text}`.split('\n');
    this.#rest = lines.pop() ?? '';
    for (const pid of lines) void this.#serve(pid);
  }

  async #serve(pid: string): Promise<void> {
    const caller = findCaller(pid, this.#directory);
    if (!caller) return;
    if (!this.#pipe || !caller.call) {
      replyToCaller(caller, this.#pipe ? UNKNOWN : DAEMON_STOPPED);
      return;
    }
    this.#open.add(caller);
    if (this.#open.size >= MAX_CALLS) this.#pipe.pause();
    const isAgent = caller.call.environment.OCF_RESOURCE_INSTANCE !== undefined;
    const answer = await runProgram(caller.call, isAgent ? this.#cluster : this.#operatorView);
    // If the caller is no longer in the set, `stop` has already replied to it.
    if (!this.#open.delete(caller)) return;
    replyToCaller(caller, answer);
    if (this.#open.size < MAX_CALLS) this.#pipe?.resume();
  }
}
