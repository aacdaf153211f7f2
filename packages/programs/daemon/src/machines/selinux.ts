import { readFileSync } from 'node:fs';
import type { MachineFacts } from '@holdfast/protocol';

/** Returns the SELinux domain of this process, or nothing on a host without a loaded policy. */
export function findSelinux(read = readIfPresent): Pick<MachineFacts, 'selinux'> {
  const enforce = read('/sys/fs/selinux/enforce');
  // A context is user:role:type[:level]. Without a policy, the file holds "kernel" or another module's label.
  const domain = read('/proc/self/attr/current')?.match(/^[^:]+:[^:]+:(\w+)/)?.[1];
  if (enforce === undefined || domain === undefined) return {};
  return { selinux: { domain, isEnforcing: enforce.trim() === '1' } };
}

function readIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
