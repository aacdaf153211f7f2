import { closeSync, mkdirSync, openSync, write, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DestinationStream } from 'pino';

/** The log's destination and its error callbacks. */
export interface LogFileOptions {
  /** The file to append to; null for standard output. */
  readonly path: string | null;
  /** Called with the reason when writes start failing. */
  readonly onProblem: (problem: string) => void;
  /** Called when writes succeed again, with the number of records that were lost. */
  readonly onRepaired: (lost: number) => void;
}

/** Maximum characters buffered while writes fail; further records are dropped. */
const MAX_BUFFERED_CHARS = 1024 * 1024;
/** Delay before retrying a failed write. Milliseconds. */
const RETRY_MS = 1000;
/** Delay before retrying after EAGAIN from a slow reader. Milliseconds. */
const BUSY_MS = 100;
export const STANDARD_OUTPUT = 1;
const NOTHING = Buffer.alloc(0);

/**
 * The log destination. A write error does not stop the daemon: a write to a full disk is retried after reopening the
 * file, which may have been deleted to free space. (Pino's own writer would block forever on such a disk when the
 * process exits.)
 */
export class LogFile implements DestinationStream {
  readonly #options: LogFileOptions;
  #descriptor: number | undefined;
  #lines: string[] = [];
  #chars = 0;
  /** Data that was passed to a write but has not been written yet. */
  #unwritten = NOTHING;
  #isWriting = false;
  /** Whether the file must be reopened before the next write. */
  #isStale = false;
  #turn: NodeJS.Immediate | undefined;
  #retry: NodeJS.Timeout | undefined;
  #lost = 0;
  #problem: string | undefined;

  constructor(options: LogFileOptions) {
    this.#options = options;
  }

  /** The reason that writes currently fail; undefined if they succeed. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Buffers a line. Lines from one turn of the event loop are written together. */
  write(line: string): void {
    if (this.#unwritten.length + this.#chars + line.length > MAX_BUFFERED_CHARS) {
      this.#lost++;
      return;
    }
    this.#lines.push(line);
    this.#chars += line.length;
    this.#scheduleWrite();
  }

  /** Reopens the file by name, after log rotation. */
  reopen(): void {
    this.#isStale = true;
    clearTimeout(this.#retry);
    this.#retry = undefined;
    this.#scheduleWrite();
  }

  /** Writes buffered lines synchronously before the process exits. Any that cannot be written are lost. */
  flush(): void {
    // Skip data that is already being written, or it would appear twice.
    let text = this.#take(this.#isWriting ? NOTHING : this.#unwritten);
    if (!this.#isWriting) this.#unwritten = NOTHING;
    try {
      const descriptor = this.#open();
      while (text.length > 0) text = text.subarray(writeSync(descriptor, text));
    } catch {
      // There is nowhere left to report the error.
    }
  }

  #scheduleWrite(): void {
    if (this.#isWriting || this.#retry !== undefined) return;
    this.#turn ??= setImmediate(() => {
      this.#turn = undefined;
      this.#writeBuffered();
    });
  }

  #writeBuffered(): void {
    let descriptor: number;
    try {
      descriptor = this.#open();
    } catch (error) {
      this.#onWriteError(error as NodeJS.ErrnoException);
      return;
    }
    this.#unwritten = this.#take(this.#unwritten);
    if (this.#unwritten.length === 0) return;
    this.#isWriting = true;
    write(descriptor, this.#unwritten, (error, written = 0) => {
      this.#isWriting = false;
      this.#unwritten = this.#unwritten.subarray(written);
      if (error) {
        this.#onWriteError(error);
        return;
      }
      this.#onWriteSuccess();
      if (this.#unwritten.length + this.#lines.length > 0 || this.#isStale) this.#scheduleWrite();
    });
  }

  /** Empties the buffer, and returns its lines after `earlier`. */
  #take(earlier: Buffer): Buffer<ArrayBuffer> {
    const text = Buffer.concat([earlier, Buffer.from(this.#lines.join(''))]);
    this.#lines = [];
    this.#chars = 0;
    return text;
  }

  #open(): number {
    const { path } = this.#options;
    if (path === null) return STANDARD_OUTPUT;
    if (this.#isStale && this.#descriptor !== undefined) {
      closeSync(this.#descriptor);
      this.#descriptor = undefined;
    }
    this.#isStale = false;
    if (this.#descriptor === undefined) {
      mkdirSync(dirname(path), { recursive: true });
      this.#descriptor = openSync(path, 'a', 0o640);
    }
    return this.#descriptor;
  }

  #onWriteError({ code, message }: NodeJS.ErrnoException): void {
    const isBusy = code === 'EAGAIN';
    this.#retry = setTimeout(
      () => {
        this.#retry = undefined;
        this.#writeBuffered();
      },
      isBusy ? BUSY_MS : RETRY_MS,
    );
    this.#retry.unref();
    if (isBusy) return;
    this.#isStale = true;
    if (this.#problem === undefined) this.#options.onProblem(message);
    this.#problem = message;
  }

  #onWriteSuccess(): void {
    if (this.#problem === undefined) return;
    this.#problem = undefined;
    const lost = this.#lost;
    this.#lost = 0;
    this.#options.onRepaired(lost);
  }
}
