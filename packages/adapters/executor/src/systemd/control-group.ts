// These files are in memory. They are read synchronously, because the thread pool may be waiting for a stalled disk.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { UnitProperties } from './unit-properties.ts';

/** Where systemd's hierarchy is mounted in the unified and in the hybrid or legacy layout. */
const HIERARCHIES = ['/sys/fs/cgroup', '/sys/fs/cgroup/systemd'];
/** A group that is gone has no processes, and those of a threaded group are listed in its parent. */
const NO_PROCESSES: readonly unknown[] = ['ENOENT', 'ENODEV', 'ESRCH', 'ENOTSUP'];

/** Returns the processes in a unit's control group and below it. @throws Error if the group cannot be read */
export function processesOf({ ControlGroup }: UnitProperties): number[] {
  if (ControlGroup === '') return [];
  return [...new Set(HIERARCHIES.flatMap((root) => processesBelow(join(root, ControlGroup))))];
}

/**
 * Returns the main process of a unit, or 0. If systemd knows none for a running service (`GuessMainPID=no`), it is one
 * that no other process of the unit has started.
 */
export function mainProcessOf(unit: UnitProperties): number {
  if (Number(unit.MainPID) > 0) return Number(unit.MainPID);
  if (unit.Type !== 'forking' || unit.SubState !== 'running') return 0;
  const processes = processesOf(unit);
  return processes.find((pid) => !processes.includes(parentOf(pid))) ?? 0;
}

function processesBelow(group: string): number[] {
  const own = unlessGone(() => readFileSync(join(group, 'cgroup.procs'), 'utf8'))?.match(/\d+/g) ?? [];
  const entries = unlessGone(() => readdirSync(group, { withFileTypes: true })) ?? [];
  const below = entries.flatMap((each) => (each.isDirectory() ? processesBelow(join(group, each.name)) : []));
  return [...own.map(Number), ...below];
}

function parentOf(pid: number): number {
  const status = unlessGone(() => readFileSync(`/proc/${pid}/status`, 'latin1')) ?? '';
  return Number(/^PPid:\s*(\d+)/m.exec(status)?.[1]);
}

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (NO_PROCESSES.includes((error as NodeJS.ErrnoException).code)) return undefined;
    throw error;
  }
}
