import { execFileSync, spawnSync } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { createRequire } from 'node:module';

const CLONE_NEWNET = 0x4000_0000;

/**
 * Moves this thread, and so every program that it starts, into a network namespace that has only a loopback interface.
 * Commands dial the addresses in a cluster's configuration, and must not reach the hosts that really have them. Does
 * nothing without the privilege.
 */
export function enterPrivateNetwork(): void {
  const loopbackUp = ['link', 'set', 'lo', 'up'];
  if (spawnSync('unshare', ['-n', 'ip', ...loopbackUp]).status !== 0) return;
  const koffi = createRequire(import.meta.url)('koffi');
  if (koffi.load(null).func('int unshare(int)')(CLONE_NEWNET) !== 0)
    throw new Error(`unshare(2) failed with errno ${koffi.errno()}`);
  execFileSync('ip', loopbackUp);
}

/** Returns the command that runs a program in the test runner's network, where it can reach a package registry. */
export function downloadCommand(program: string, ...args: string[]): [string, string[]] {
  const outer = `/proc/${process.ppid}/ns/net`;
  const isPrivate = process.getuid?.() === 0 && readlinkSync(outer) !== readlinkSync('/proc/self/ns/net');
  return isPrivate ? ['nsenter', [`--net=${outer}`, program, ...args]] : [program, args];
}
