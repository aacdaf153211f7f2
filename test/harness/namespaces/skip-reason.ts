import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/** Returns the reason why hosts in network namespaces are unavailable here, or undefined. */
export function namespacesSkipReason(): string | undefined {
  if (process.getuid?.() !== 0) return 'root is needed for network namespaces';
  for (const program of ['/usr/bin/unshare', '/usr/bin/nsenter', '/usr/bin/setsid', '/usr/bin/python3']) {
    if (!existsSync(program)) return `${program} is missing`;
  }
  if (!existsSync('/usr/lib/ocf/resource.d/heartbeat/IPaddr2')) return 'resource-agents is not installed';
  if (spawnSync('unshare', ['-n', '-m', '-p', '-u', '-i', '--fork', 'true']).status !== 0) {
    return 'root is not permitted to create namespaces here';
  }
  return undefined;
}
