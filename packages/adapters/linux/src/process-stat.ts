import { readFileSync } from 'node:fs';

interface ProcessStat {
  /** The state of the first thread: `R` runs, `S` waits for an event, `D` for a device, and `T` or `t` is stopped. */
  readonly state: string;
  readonly parentPid: number;
  readonly groupId: number;
  readonly sessionId: number;
  /** Start time in clock ticks since boot, which distinguishes processes that reuse the same pid. */
  readonly startedAt: string;
}

/**
 * Reads the state of a process, or of one of its threads. Returns undefined for a zombie, which runs no code.
 * @throws the error of the read, of which only ENOENT and ESRCH prove that the process is gone
 */
export function readProcessStat(pid: number, threadId?: number): ProcessStat | undefined {
  const thread = threadId === undefined ? '' : `/task/${threadId}`;
  return parseProcessStat(readFileSync(`/proc/${pid}${thread}/stat`, 'latin1'));
}

/** Parses the content of `/proc/PID/stat`. Returns undefined for a zombie. */
export function parseProcessStat(text: string): ProcessStat | undefined {
  // The command name in parentheses can contain any character, so count fields from the last `)`.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ', 20);
  const state = fields[0] ?? '';
  // The state is that of the first thread. Until the last one has exited, the process holds its files and ports.
  if ((state === 'Z' || state === 'X') && Number(fields[17]) <= 1) return undefined;
  return {
    state,
    parentPid: Number(fields[1]),
    groupId: Number(fields[2]),
    sessionId: Number(fields[3]),
    startedAt: fields[19] ?? '',
  };
}
