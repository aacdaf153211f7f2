import { rmSync, writeFileSync } from 'node:fs';
import { pathExists } from '@holdfast/agent-sdk';
import { type Context, runFile } from './flavor.ts';

/** Records whether the server is writable, for monitors that cannot get a free connection to query it. */
export function rememberWritable(context: Context, isWritable: boolean): void {
  if (!isWritable) rmSync(marker(context), { force: true });
  else if (!wasWritable(context)) writeFileSync(marker(context), '');
}

/** Returns true if the server was writable when last checked, or has been made writable since. */
export function wasWritable(context: Context): boolean {
  return pathExists(marker(context));
}

function marker(context: Context): string {
  return runFile(context, '.writable');
}
