import { readdirSync, readFileSync } from 'node:fs';

/** Stops or resumes a process and its descendants. A parent is first, so that it starts no further children. */
export function freeze(pid: number, signal: 'SIGSTOP' | 'SIGCONT' = 'SIGSTOP'): void {
  try {
    process.kill(pid, signal);
    for (const thread of readdirSync(`/proc/${pid}/task`))
      for (const child of readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [])
        freeze(Number(child), signal);
  } catch {
    // The process has exited.
  }
}
