import { readdirSync, readFileSync } from 'node:fs';

/** Stops a process and all its descendants. A parent is stopped first, so that it starts no further children. */
export function freeze(pid: number): void {
  try {
    process.kill(pid, 'SIGSTOP');
    for (const thread of readdirSync(`/proc/${pid}/task`))
      for (const child of readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [])
        freeze(Number(child));
  } catch {
    // The process has exited.
  }
}
