import { writeSync } from 'node:fs';

/** Writes a warning to stderr. Never throws, since stderr may be a file on the disk that is full. */
export function logWarning(text: string): void {
  try {
    writeSync(2, `${text}\n`);
  } catch {
    // There is nowhere else to report the error.
  }
}

export function tryOrWarn<T>(consequence: string, act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    logWarning(`${consequence}: ${(error as Error).message}`);
    return undefined;
  }
}
