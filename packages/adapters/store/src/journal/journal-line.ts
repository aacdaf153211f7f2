import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';

export interface JournalLine {
  /** The record type; a single token. */
  readonly kind: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** The record id; must not contain spaces. */
  readonly id: string;
  /** The JSON payload. */
  readonly text: string;
}

/** Formats `CHECKSUM KIND TIME ID TEXT`, which can be filtered and merged without parsing the JSON. */
export function formatLine({ kind, atMs, id, text }: JournalLine): string {
  const body = `${kind} ${Math.round(atMs)} ${id} ${text}`;
  return `${crc32(body).toString(16).padStart(8, '0')} ${body}\n`;
}

/** Characters parsed before yielding to the event loop; a few milliseconds of work. */
const CHUNK_CHARS = 128 * 1024;

/** Parses journal lines like `readLines`, but in chunks so that a long input does not block the event loop. */
export async function readLinesInChunks(text: string): Promise<JournalLine[]> {
  const lines: JournalLine[] = [];
  for (let from = 0; from < text.length;) {
    const end = text.indexOf('\n', from + CHUNK_CHARS);
    const to = end < 0 ? text.length : end + 1;
    for (const line of readLines(text.slice(from, to))) lines.push(line);
    from = to;
    await setImmediate();
  }
  return lines;
}

/** Parses journal lines, skipping any that are corrupt or truncated. */
export function readLines(text: string): JournalLine[] {
  const lines: JournalLine[] = [];
  for (const line of text.split('\n')) {
    const match = /^([0-9a-f]{8}) ((\S+) (\d+) (\S+) (.*))$/s.exec(line);
    if (!match || Number.parseInt(match[1] ?? '', 16) !== crc32(match[2] ?? '')) continue;
    lines.push({ kind: match[3] ?? '', atMs: Number(match[4]), id: match[5] ?? '', text: match[6] ?? '' });
  }
  return lines;
}
