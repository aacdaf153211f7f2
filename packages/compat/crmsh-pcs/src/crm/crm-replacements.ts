import { wordTable } from '../word-table.ts';

const SITES =
  'run a separate cluster at each site, and grant tickets manually with "holdfast ticket grant TICKET --force"';

/** Alternatives to suggest for unsupported crmsh commands, keyed by level or by level and command. */
const REPLACEMENTS = wordTable<string>({
  cib: 'specify the shadow CIB with each command: "crm -c NAME ...", or "holdfast --file FILE ..."',
  assist: '"crm configure assist template|weak-bond ..."',
  'configure graph': '"holdfast simulate --svg FILE" draws the transition graph',
  'configure rsctest':
    '"holdfast cluster check" reports nodes that lack an agent; ' +
    '"holdfast resource why ID" explains why a resource is not running',
  'cluster add':
    'run "holdfast cluster token" on this node, then run "holdfast cluster join" on the new host',
  'cluster crash_test': '"holdfast drill" runs a failover test and reports the downtime of resources',
  'cluster copy':
    'use scp for application files; the cluster configuration is replicated to every node automatically',
  'cluster diff':
    '"holdfast cluster check" compares the nodes; the cluster configuration is the same on every node',
  'cluster disable': '"systemctl disable holdfastd"',
  'cluster enable': '"systemctl enable holdfastd"',
  'cluster restart': '"systemctl restart holdfastd" on one node at a time',
  'cluster geo_init': SITES,
  'cluster geo_init_arbitrator': SITES,
  'cluster geo_join': SITES,
  'cluster rename': 'set the name when you create the cluster, with "holdfast cluster init --name"',
  'cluster run': 'use ssh, or "holdfast report" to collect diagnostics from all nodes',
  'cluster start': '"systemctl start holdfastd" on each node',
  corosync:
    'configure links in /etc/holdfast/holdfast.json on each node; ' +
    '"holdfast node address" changes them and "holdfast cluster check" tests them',
  history: '"holdfast history" with --since, --until, --node and --resource; every node has the full history',
  'ra validate': '"holdfast verify FILE" validates parameters against the agent metadata',
  'resource secret':
    'set the password as a parameter with "holdfast resource param ID set NAME VALUE"; ' +
    'it is hidden unless --secrets is given',
  script: 'load a file of configuration statements with "holdfast configure load FILE"',
  template: 'load a file of configuration statements with "holdfast configure load FILE"',
});

/** Returns the alternative to suggest for an unsupported crmsh command, if there is one. */
export function replacementOf(args: readonly string[]): string | undefined {
  const [level = '', command = ''] = args;
  return REPLACEMENTS[`${level} ${command.replaceAll('-', '_')}`] ?? REPLACEMENTS[level];
}
