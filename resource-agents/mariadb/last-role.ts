import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from './parameters.ts';

/** Records whether the server may take writes, for monitors that find no free connection to ask it. */
export function rememberWritable(context: Context, isWritable: boolean): void {
  if (!isWritable) rmSync(marker(context), { force: true });
  else if (!wasWritable(context)) writeFileSync(marker(context), '');
}

/** True if the server took writes when it was last seen, or has been told to since. */
export function wasWritable(context: Context): boolean {
  return existsSync(marker(context));
}

function marker({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.writable`);
}
