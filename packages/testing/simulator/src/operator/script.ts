import type { EventQueue } from '../world/event-queue.ts';

/** A sequence of steps in virtual time. It yields the number of milliseconds to wait before its next step. */
export type Script<Result = void> = Generator<number, Result, void>;

/** Runs a script concurrently with everything else. */
export function spawn(queue: EventQueue, script: Script): { readonly isDone: () => boolean } {
  let isDone = false;
  const step = () => {
    const next = script.next();
    if (next.done) isDone = true;
    else queue.after(next.value, step);
  };
  queue.after(0, step);
  return { isDone: () => isDone };
}

/** Waits until a condition holds. Returns false after the timeout. */
export function* waitFor(condition: () => boolean, timeoutMs: number, pollMs = 100): Script<boolean> {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += pollMs) {
    if (condition()) return true;
    yield pollMs;
  }
  return condition();
}
