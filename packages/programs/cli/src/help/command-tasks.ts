/** The commands for each task. `TOPIC *` stands for all commands of a topic. */
const TASKS: Readonly<Record<string, readonly string[]>> = {
  'See what is happening': [
    'status',
    'resource list',
    'resource why',
    'node list',
    'pool status',
    'dashboard',
    'metrics',
  ],
  'Find out what happened': [
    'history',
    'history show',
    'history incident',
    'history diff',
    'resource operations',
    'audit',
    'report',
  ],
  'Set up a cluster': [
    'cluster init',
    'cluster token',
    'cluster join',
    'cluster remove',
    'cluster watchdog',
    'cluster tiebreaker',
    'cluster timing',
    'node address',
    'node vote',
    'dashboard token',
    'dashboard authority',
  ],
  'Change the configuration': [
    'configure',
    'configure show',
    'configure edit',
    'configure load',
    'configure apply',
    'configure delete',
    'configure rename',
    'configure modgroup',
    'example',
    'shell',
  ],
  'Change one value': [
    'resource param',
    'resource meta',
    'resource utilization',
    'node attribute',
    'node status-attr',
    'node utilization',
  ],
  'Review and undo changes': ['configure versions', 'configure diff', 'configure restore'],
  'Start, stop and move services': [
    'resource start',
    'resource stop',
    'resource restart',
    'resource reload',
    'resource move',
    'resource ban',
    'resource clear',
    'resource promote',
    'resource demote',
    'ticket',
  ],
  'Operate databases': ['db *'],
  'Do maintenance': [
    'maintenance',
    'node maintenance',
    'resource maintenance',
    'resource unmanage',
    'resource manage',
    'node standby',
    'node online',
    'node drain',
    'cluster stop',
  ],
  'Recover from a failure': [
    'resource cleanup',
    'resource refresh',
    'resource failcount',
    'node fence',
    'node confirm',
    'cluster recover',
    'alert acknowledge',
  ],
  'Check and test': ['verify', 'simulate', 'cluster check', 'alert test', 'drill', 'drill *', 'dev'],
  'Write and debug agents': ['agent *', 'resource trace', 'resource untrace'],
  'Come from Pacemaker or keepalived': ['import *', 'crm', 'pcs', 'tool'],
  'Get help': ['help'],
};

/** Groups the names of commands by task, for the help and the reference. */
export function groupByTask(names: readonly string[]): [task: string, names: string[]][] {
  const matching = (pattern: string): string[] =>
    names.filter((name) => name === pattern || name.replace(/ .*/, ' *') === pattern);
  return Object.entries(TASKS)
    .map(([task, patterns]): [string, string[]] => [task, patterns.flatMap(matching)])
    .filter(([, found]) => found.length > 0);
}
