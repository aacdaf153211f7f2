import { constants } from 'node:os';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
type Signal = (typeof SIGNALS)[number];

/** Runs a task until it finishes or a signal arrives. Returns the signal, if any, so the caller can clean up. */
export async function orInterrupted(task: () => Promise<void>): Promise<Signal | undefined> {
  const { promise, resolve } = Promise.withResolvers<Signal>();
  for (const signal of SIGNALS) process.once(signal, resolve);
  try {
    return await Promise.race([task().then(() => undefined), promise]);
  } finally {
    for (const signal of SIGNALS) process.off(signal, resolve);
  }
}

/** Exits with the status that a shell gives a process killed by this signal. */
export function exitFor(signal: NodeJS.Signals): never {
  process.exit(128 + constants.signals[signal]);
}
