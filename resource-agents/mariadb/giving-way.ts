import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from './parameters.ts';

/** Milliseconds to wait for another node to be promoted before starting this server anyway. */
const PATIENCE_MS = 10_000;

/** Defers the start of the server until another node is promoted or the disk has space. */
export function giveWay(context: Context): void {
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(mark(context), '');
}

/** Returns true if the start is deferred, until the server is started or the resource is stopped. */
export function isGivingWay(context: Context): boolean {
  return existsSync(mark(context));
}

/** Returns true if the other nodes have had enough time to take over. */
export function isLeftAlone(context: Context): boolean {
  return Date.now() - statSync(mark(context)).mtimeMs > PATIENCE_MS;
}

/** Clears the marker of a deferred start. */
export function tookBack(context: Context): void {
  rmSync(mark(context), { force: true });
}

function mark({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.gives-way`);
}
