const SETUP = 'run "holdfast cluster init" on the first machine, and the line it prints on the others';

/** Alternatives to suggest for unsupported pcs commands, keyed by their first one or two arguments. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  booth: '"holdfast ticket grant NAME" grants one to this site; nothing here elects the site that has it',
  client: 'members know each other since they joined; no password is needed',
  'cluster auth': SETUP,
  'cluster cib': '"holdfast configure show type:KIND" shows a part; a file has all of it',
  'cluster cib-push':
    '"holdfast configure load replace FILE", with the whole configuration: the difference is worked out by itself',
  'cluster destroy': '"holdfast cluster remove NODE" takes a machine out of the cluster',
  'cluster disable': '"systemctl disable holdfastd"',
  'cluster edit': '"holdfast configure edit"',
  'cluster enable': '"systemctl enable holdfastd"',
  'cluster node': 'run "holdfast cluster token" here, and the line it prints on the new machine',
  'cluster setup': SETUP,
  'cluster start': '"systemctl start holdfastd" on each machine',
  'cluster stop': '"holdfast cluster stop" on that machine, or with --all for the whole cluster',
  'cluster sync': 'nothing needs copying: the configuration is on every member',
  'config backup':
    '"holdfast configure show > FILE"; every change is kept, see "holdfast configure versions"',
  'config restore': '"holdfast configure load replace FILE"',
  host: SETUP,
  'node confirm': '"holdfast node confirm NODE --powered-off --reason TEXT"',
  qdevice: 'a third machine can join as a witness: see docs/two-machines.md',
  quorum: 'votes follow from the members; a third machine can join as a witness: see docs/two-machines.md',
  'resource relations': '"holdfast configure show related:ID"',
  'stonith confirm': '"holdfast node confirm NODE --powered-off --reason TEXT"',
  'stonith sbd': 'a watchdog is set in /etc/holdfast/holdfast.json; "holdfast cluster check" tests it',
};

/** Returns the alternative to suggest for an unsupported pcs command, if there is one. */
export function pcsReplacement([level = '', command = '']: readonly string[]): string | undefined {
  return REPLACEMENTS[`${level} ${command}`] ?? REPLACEMENTS[level];
}
