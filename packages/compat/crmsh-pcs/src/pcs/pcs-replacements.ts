import { wordTable } from '../word-table.ts';

const SETUP = 'run "holdfast cluster init" on the first host, then run "holdfast cluster join" on the others';

/** Alternatives to suggest for unsupported pcs commands, keyed by their first one or two arguments. */
const REPLACEMENTS = wordTable<string>({
  booth: 'edit /etc/booth/booth.conf and use the "booth" command itself (docs/sites.md)',
  client:
    'no action is needed, because nodes authenticate each other without a password once they have joined',
  'cluster auth': SETUP,
  'cluster cib':
    '"holdfast configure show type:KIND" shows part of the configuration; a saved file always contains all of it',
  'cluster cib-push':
    '"holdfast configure load replace FILE" with the whole configuration; the difference is computed automatically',
  'cluster corosync': '"pcs cluster config" shows the name of the cluster and the addresses of its nodes',
  'cluster destroy': '"holdfast cluster remove NODE" removes a node from the cluster',
  'cluster disable': '"systemctl disable holdfastd"',
  'cluster edit': '"holdfast configure edit"',
  'cluster enable': '"systemctl enable holdfastd"',
  'cluster node':
    'run "holdfast cluster token" on this node, then run "holdfast cluster join" on the new host',
  'cluster setup': SETUP,
  'cluster sync': 'no action is needed, because the configuration is replicated to every node automatically',
  'config backup':
    '"holdfast configure show --out FILE"; "holdfast configure versions" lists earlier configuration revisions',
  'config restore': '"holdfast configure load replace FILE"',
  host: SETUP,
  'node confirm': '"holdfast node confirm NODE --powered-off --reason TEXT"',
  qdevice: 'join a third host as a witness (see docs/two-machines.md)',
  quorum:
    'votes are derived from the node list; a third host can join as a witness (see docs/two-machines.md)',
  'resource master': '"pcs resource promotable ID"',
  'resource relations': '"holdfast configure show related:ID"',
  'status corosync': '"holdfast node list" shows the nodes, and "holdfast cluster check" tests their links',
  'status pcsd': '"holdfast node list", because holdfastd is the only daemon',
  'stonith confirm': '"holdfast node confirm NODE --powered-off --reason TEXT"',
  'stonith sbd':
    'with a shared disk, "systemctl enable --now holdfast-sbd" on every node; without one, ' +
    '"holdfast cluster watchdog" (see docs/fencing.md)',
});

/** Returns the alternative to suggest for an unsupported pcs command, if there is one. */
export function pcsReplacement([level = '', command = '']: readonly string[]): string | undefined {
  if (level === 'help' || command === 'help')
    return '"holdfast help"; docs/pacemaker-and-keepalived.md compares the commands';
  return REPLACEMENTS[`${level} ${command}`] ?? REPLACEMENTS[level];
}
