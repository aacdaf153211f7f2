import { type CheckInput, type Finding, finding, good } from './finding.ts';

/**
 * The domains in which a daemon may use executable memory, and run any agent and service. Debian's `initrc_t` is not
 * among them, because the programs that agents run leave it for confined domains.
 */
const UNCONFINED = new Set(['unconfined_service_t', 'unconfined_execmem_t', 'unconfined_t']);

/** Reports the daemons that SELinux confines, or would confine if it were enforcing. */
export function checkSelinux({ machines: { machines } }: CheckInput): Finding[] {
  const confined = machines.flatMap(({ node, selinux }): Finding[] => {
    if (!selinux || UNCONFINED.has(selinux.domain)) return [];
    const effect = selinux.isEnforcing ? 'can fail' : 'can fail once SELinux is enforcing';
    const text = `the daemon of ${node} is confined to the domain ${selinux.domain}, so agents and services ${effect}`;
    const action = `on ${node}, follow /usr/share/doc/holdfast/selinux.md, and restart the daemon`;
    return [
      { ...finding('SELINUX_CONFINED', text, action), level: selinux.isEnforcing ? 'problem' : 'advice' },
    ];
  });
  const nodes = machines.filter(({ selinux }) => selinux).map(({ node }) => node);
  if (confined.length > 0 || nodes.length === 0) return confined;
  return [good('selinux', `the daemon is unconfined on ${nodes.join(', ')}`)];
}
