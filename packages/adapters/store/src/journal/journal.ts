import { appendFile, mkdir, rm } from 'node:fs/promises';
import { formatLine, type JournalLine, readLinesInChunks } from './journal-line.ts';
import { SegmentFiles } from './segment-files.ts';
import { SerialQueue } from './serial-queue.ts';

/** The location and size limits of a journal. */
export interface JournalOptions {
  readonly folder: string;
  /** The file name prefix. */
  readonly name: string;
  /** Maximum disk usage, not counting the current segment. The oldest segments are deleted first. */
  readonly totalBytes: number;
  /** Size at which a segment is compressed and the next one is started. @default 1 MiB */
  readonly segmentBytes?: number;
  /** A queue shared with other file I/O, so that together they use only one thread. @default not shared */
  readonly lane?: SerialQueue;
  /** Called when writes start failing, and not again until one succeeds. Lines are lost in the meantime. */
  readonly onProblem: (problem: string) => void;
}

interface WritePosition {
  readonly number: number;
  readonly bytes: number;
}

/** How long lines are buffered so that they can be written together. Milliseconds. */
const FLUSH_DELAY_MS = 100;
/** Maximum characters buffered for writing; further lines are dropped. */
const MAX_WAITING_CHARS = 16 * 1024 * 1024;
const SEGMENT_BYTES = 1024 * 1024;
/**
 * How much newer than its file's mtime a line may be. The kernel takes the mtime from its last tick, and lines from
 * other nodes carry those nodes' timestamps. Milliseconds.
 */
const MAX_CLOCK_SKEW_MS = 60_000;

/**
 * An append-only log for operators, kept in files of bounded size. Unlike the store it is best effort: appending never
 * waits for the disk, a failed write only loses lines, and corruption affects only the damaged lines.
 */
export class Journal {
  readonly #options: JournalOptions;
  readonly #files: SegmentFiles;
  readonly #queue: SerialQueue;
  #waiting: string[] = [];
  #waitingChars = 0;
  #timer: NodeJS.Timeout | undefined;
  /** The segment being written; undefined before the first write and after an error. */
  #current: WritePosition | undefined;
  #hasProblem = false;
  /** Whether the next write is synced to disk. */
  #mustSync = false;

  constructor(options: JournalOptions) {
    this.#options = options;
    this.#queue = options.lane ?? new SerialQueue();
    this.#files = new SegmentFiles(options.folder, options.name);
  }

  append(line: JournalLine): void {
    if (this.#waitingChars > MAX_WAITING_CHARS) return;
    const text = formatLine(line);
    this.#waiting.push(text);
    this.#waitingChars += text.length;
    this.#timer ??= setTimeout(() => void this.flush(), FLUSH_DELAY_MS);
  }

  /** Starts writing the appended lines at once and syncs them, so that they survive a reset of the host. */
  sync(): void {
    this.#mustSync = true;
    void this.flush();
  }

  /** Resolves when all lines appended so far have been written or dropped. */
  flush(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return this.#queue.run(() => this.#write());
  }

  /** Deletes every segment but the current one. */
  discardOld(): Promise<void> {
    return this.#queue.run(async () => {
      for (const { path } of (await this.#files.list()).slice(0, -1)) await rm(path, { force: true });
    });
  }

  /** Yields the lines of each segment, newest segment first. Lines within a segment are in write order. */
  async *read(sinceMs = 0): AsyncGenerator<readonly JournalLine[]> {
    await this.flush();
    const segments = await this.#queue.run(() => this.#files.list()).catch(() => []);
    // The host's clock may have been wrong at a segment's last write, so its successor must be too old as well.
    for (const [at, segment] of [...segments.entries()].reverse())
      if (Math.max(segment.changedMs, segments[at + 1]?.changedMs ?? sinceMs) + MAX_CLOCK_SKEW_MS >= sinceMs)
        yield await readLinesInChunks(await this.#queue.run(() => this.#files.read(segment)));
  }

  async #write(): Promise<void> {
    const text = this.#waiting.join('');
    this.#waiting = [];
    this.#waitingChars = 0;
    const flush = this.#mustSync;
    this.#mustSync = false;
    if (text === '') return;
    try {
      // Retry once, which recreates the directory if it was removed.
      await this.#writeTo(text, flush).catch(() => this.#writeTo(text, flush));
      this.#hasProblem = false;
    } catch (error) {
      if (!this.#hasProblem) this.#options.onProblem(error instanceof Error ? error.message : String(error));
      this.#hasProblem = true;
    }
  }

  async #writeTo(text: string, flush: boolean): Promise<void> {
    const known = this.#current;
    this.#current = undefined;
    const { number, bytes } = await this.#writableSegment(known);
    // Start a new line on the first write, because a previous writer may have crashed in the middle of one.
    await appendFile(this.#files.pathOf(number), known ? text : `\n${text}`, { mode: 0o600, flush });
    this.#current = { number, bytes: bytes + Buffer.byteLength(text) };
  }

  async #writableSegment(known: WritePosition | undefined): Promise<WritePosition> {
    const { segmentBytes = SEGMENT_BYTES } = this.#options;
    const { number, bytes } = known ?? (await this.#open());
    if (bytes < segmentBytes) return { number, bytes };
    await this.#files.compress(number);
    await this.#prune();
    return { number: number + 1, bytes: 0 };
  }

  async #open(): Promise<WritePosition> {
    await mkdir(this.#options.folder, { recursive: true, mode: 0o700 });
    await this.#files.clean();
    const newest = (await this.#files.list()).at(-1);
    if (!newest) return { number: 1, bytes: 0 };
    return newest.isCompressed ? { number: newest.number + 1, bytes: 0 } : newest;
  }

  async #prune(): Promise<void> {
    const segments = await this.#files.list();
    let bytes = segments.reduce((sum, segment) => sum + segment.bytes, 0);
    for (const segment of segments) {
      if (bytes <= this.#options.totalBytes) return;
      await rm(segment.path, { force: true });
      bytes -= segment.bytes;
    }
  }
}
