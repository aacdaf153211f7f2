const SITES =
  'each site is a cluster of its own; "holdfast ticket grant TICKET --force" says which one runs what';

/** Alternatives to suggest for unsupported crmsh commands, keyed by level or by level and command. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  cib: 'name the copy with each command: "crm -c NAME ...", or "holdfast --file FILE ..."',
  assist: '"crm configure assist template|weak-bond ..."',
  'configure graph': '"holdfast simulate --svg FILE" draws what the cluster would do',
  'configure rsctest':
    '"holdfast cluster check" tells which machines lack an agent, "holdfast resource why ID" why a resource does not run',
  'cluster add': 'run "holdfast cluster token" here, and the line it prints on the new machine',
  'cluster crash_test': '"holdfast drill" tries out failures and tells how long services were away',
  'cluster copy':
    'nothing needs copying: the configuration is on every member; use scp for files of your services',
  'cluster diff':
    'nothing can differ: every member has the same configuration; "holdfast cluster check" compares the machines',
  'cluster disable': '"systemctl disable holdfastd"',
  'cluster enable': '"systemctl enable holdfastd"',
  'cluster restart': '"systemctl restart holdfastd" on each machine in turn',
  'cluster geo_init': SITES,
  'cluster geo_init_arbitrator': SITES,
  'cluster geo_join': SITES,
  'cluster rename': 'a cluster has its name from "holdfast cluster init --name"',
  'cluster run': 'use ssh, or "holdfast report" to collect what all machines know',
  'cluster start': '"systemctl start holdfastd" on each machine',
  corosync:
    'links are in /etc/holdfast/holdfast.json of each machine; "holdfast node address" changes them, "holdfast cluster check" tests them',
  history: '"holdfast history" with --since, --until, --node and --resource; every member has all of it',
  'ra validate': '"holdfast verify FILE" compares parameters with what the agents take',
  'resource secret':
    'a password is a parameter: "holdfast resource param ID set NAME VALUE"; it is shown to nobody without --secrets',
  script: 'load a file with statements: "holdfast configure load FILE"',
  template: 'load a file with statements: "holdfast configure load FILE"',
};

/** Returns the alternative to suggest for an unsupported crmsh command, if there is one. */
export function replacementOf(args: readonly string[]): string | undefined {
  const [level = '', command = ''] = args;
  return REPLACEMENTS[`${level} ${command.replaceAll('-', '_')}`] ?? REPLACEMENTS[level];
}
