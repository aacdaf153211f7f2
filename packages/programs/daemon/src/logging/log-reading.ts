import { spawn } from 'node:child_process';
import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { restorePriority } from '@holdfast/executor';

/** Maximum bytes read from the end of a log file. */
const MAX_READ_BYTES = 256 * 1024 * 1024;
/** Maximum characters returned, from the end of the log. Sending more would block the event loop. */
const MAX_CHARS = 4 * 1024 * 1024;
const CHUNK_BYTES = 256 * 1024;
const JOURNAL_TIMEOUT_MS = 20_000;
/** Maximum characters kept from a failed program's standard error. */
const MAX_STDERR_CHARS = 500;

/** Log lines and, if they are incomplete, the reason. */
export interface LogReading {
  readonly lines: readonly string[];
  readonly problem: string | null;
}

/** An inclusive time range in epoch milliseconds. */
export interface TimeWindow {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** The part of a log to read: a time range, limited to its last `maxChars` characters. */
interface WantedLog extends TimeWindow {
  readonly maxChars: number;
}

/** Reads the daemon's log for a time range, from the log file or else the systemd journal. Never rejects. */
export async function readLog(
  logFile: string | null,
  window: TimeWindow,
  maxChars = MAX_CHARS,
): Promise<LogReading> {
  const wanted = { ...window, maxChars: Math.min(maxChars, MAX_CHARS) };
  try {
    if (logFile !== null) return await readLogFile(logFile, wanted);
    return await readProgram(await journalCommand(window), wanted, JOURNAL_TIMEOUT_MS);
  } catch (error) {
    return { lines: [], problem: error instanceof Error ? error.message : String(error) };
  }
}

/** The matching lines, and the time of the log's first record in epoch milliseconds. */
interface StreamReading extends LogReading {
  readonly firstMs: number | undefined;
}

/** Reads the lines in a time range, chunk by chunk. A line without a timestamp belongs to the previous one. */
async function newestLines(log: Readable, { sinceMs, untilMs, maxChars }: WantedLog): Promise<StreamReading> {
  const lines: string[] = [];
  let chars = 0;
  let isTruncated = false;
  let isWanted = false;
  let rest = '';
  let firstMs: number | undefined;
  const take = (line: string): void => {
    const atMs = /"time":(\d+)/.exec(line)?.[1];
    if (atMs !== undefined) {
      firstMs ??= Number(atMs);
      isWanted = Number(atMs) >= sinceMs && Number(atMs) <= untilMs;
    }
    if (!isWanted || line === '') return;
    lines.push(line);
    chars += line.length;
  };
  for await (const chunk of log.setEncoding('utf8')) {
    const pieces = (rest + chunk).split('\n');
    rest = pieces.pop() ?? '';
    for (const line of pieces) take(line);
    if (chars > 2 * maxChars) {
      isTruncated = true;
      chars = dropOldest(lines, chars, maxChars);
    }
    await setImmediate();
  }
  take(rest);
  if (chars > maxChars) isTruncated = true;
  dropOldest(lines, chars, maxChars);
  return {
    lines,
    problem: isTruncated ? 'the log is too long: only the most recent part is included' : null,
    firstMs,
  };
}

/** Drops the oldest lines until the limit is met. Returns the number of characters left. */
function dropOldest(lines: string[], chars: number, maxChars: number): number {
  let left = chars;
  let from = 0;
  for (; left > maxChars; from++) left -= lines[from]?.length ?? left;
  lines.splice(0, from);
  return left;
}

async function readLogFile(path: string, window: WantedLog): Promise<LogReading> {
  const { size } = await stat(path);
  const start = Math.max(0, size - MAX_READ_BYTES);
  const end = Math.max(0, size - 1);
  const file = createReadStream(path, { start, end, highWaterMark: CHUNK_BYTES });
  const { lines, problem, firstMs } = await newestLines(file, window);
  const lacksPart =
    firstMs !== undefined && firstMs > window.sinceMs && (start > 0 || (await isRotated(path)));
  const gapNotice = lacksPart
    ? `${path} begins at ${new Date(firstMs).toISOString()}: earlier records are not included`
    : null;
  return { lines, problem: problem ?? gapNotice };
}

/** Returns whether rotated files such as `NAME.1` or `NAME-20260301.gz` exist next to the log. */
async function isRotated(path: string): Promise<boolean> {
  const name = basename(path);
  const files = await readdir(dirname(path));
  return files.some((each) => each.startsWith(name) && /^[.-]\d/.test(each.slice(name.length)));
}

async function journalCommand({ sinceMs, untilMs }: TimeWindow): Promise<readonly string[]> {
  const unit = /([^/\n]+\.service)$/m.exec(await readFile('/proc/self/cgroup', 'utf8'))?.[1];
  if (unit === undefined)
    throw new Error(
      'cannot locate the log: the daemon writes to standard output and is not a systemd service',
    );
  const window = [`--since=@${Math.floor(sinceMs / 1000)}`, `--until=@${Math.ceil(untilMs / 1000)}`];
  return ['journalctl', `--unit=${unit}`, '--output=cat', '--no-pager', ...window];
}

/** Reads a log from a program's output. If the program fails or times out, the log is marked incomplete. */
export async function readProgram(
  [program = '', ...args]: readonly string[],
  window: WantedLog,
  timeoutMs: number,
): Promise<LogReading> {
  // Use a new session, because the daemon's session has a raised scheduling priority.
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: timeoutMs,
    detached: true,
  });
  if (child.pid !== undefined) restorePriority(child.pid);
  const exited = new Promise<string | null>((resolve) => {
    let stderr = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-MAX_STDERR_CHARS);
    });
    child.once('error', (error) => child.stdout.destroy(error));
    child.once('close', (code) => {
      if (code === 0) resolve(null);
      else if (code === null)
        resolve(`${program} timed out after ${timeoutMs / 1000} s: the log is incomplete`);
      else resolve(`${program} exited with code ${code}${stderr === '' ? '' : `: ${stderr.trim()}`}`);
    });
  });
  const { lines, problem } = await newestLines(child.stdout, window);
  return { lines, problem: (await exited) ?? problem };
}
