import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathExists } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';

/** Records whether the server is writable, for monitors that cannot get a free connection to query it. */
export function rememberWritable(context: Context, isWritable: boolean): void {
  if (!isWritable) rmSync(marker(context), { force: true });
  else if (!wasWritable(context)) writeFileSync(marker(context), '');
}

/** Returns true if the server was writable when last checked, or has been made writable since. */
export function wasWritable(context: Context): boolean {
  return pathExists(marker(context));
}

function marker({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.writable`);
}
