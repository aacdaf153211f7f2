import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from './parameters.ts';

/** If nobody was promoted by then, this copy is needed. Milliseconds. */
const PATIENCE_MS = 10_000;

/** Defers the start of the server: until another copy is promoted in its place, or until its disk has space. */
export function giveWay(context: Context): void {
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(mark(context), '');
}

/** True from then on until the copy returns or is stopped. */
export function isGivingWay(context: Context): boolean {
  return existsSync(mark(context));
}

/** True if the others had time enough. */
export function isLeftAlone(context: Context): boolean {
  return Date.now() - statSync(mark(context)).mtimeMs > PATIENCE_MS;
}

/** The copy is started like any other. */
export function tookBack(context: Context): void {
  rmSync(mark(context), { force: true });
}

function mark({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.gives-way`);
}
