import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type Context, readRunFile, runFile } from './flavor.ts';

/** Milliseconds to wait for another node to be promoted before starting this server anyway. */
const TAKEOVER_TIMEOUT_MS = 10_000;
const MARK = '.gives-way';

/** Defers the start of the server until another node is promoted, or until an obstacle is gone. */
export function deferStart(context: Context, obstacle = ''): void {
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(mark(context), obstacle);
}

/** Returns the obstacle for which the start is deferred, if there is one. */
export function deferralOf(context: Context): string | undefined {
  return readRunFile(context, MARK) || undefined;
}

/** Returns true from `deferStart` until the server is started or the resource is stopped. */
export function isStartDeferred(context: Context): boolean {
  return existsSync(mark(context));
}

/** Returns true if the other nodes have had enough time to take over. */
export function hasDeferralExpired(context: Context): boolean {
  return Date.now() - statSync(mark(context)).mtimeMs > TAKEOVER_TIMEOUT_MS;
}

export function clearDeferredStart(context: Context): void {
  rmSync(mark(context), { force: true });
}

function mark(context: Context): string {
  return runFile(context, MARK);
}
