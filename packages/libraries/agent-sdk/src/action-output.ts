import { writeSync } from 'node:fs';
import type { ActionOptions } from './execute-action.ts';
import type { ActionResult } from './exit-code.ts';

export const logToStderr: ActionOptions['log'] = (level, message) => writeAll(2, `${level}: ${message}\n`);

/** Returns the `ocf-exit-reason` line for stderr, or an empty string if the result has no reason. */
export function reasonLine({ reason }: ActionResult, environment: ActionOptions['environment']): string {
  if (reason === undefined) return '';
  return `${environment.OCF_EXIT_REASON_PREFIX ?? 'ocf-exit-reason:'}${reason.replaceAll('\n', ' ')}\n`;
}

/** Writes synchronously, because `process.exit` would discard buffered output. */
export function writeAll(descriptor: 1 | 2, text = ''): void {
  const bytes = Buffer.from(text);
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(descriptor, bytes, done);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
  }
}
