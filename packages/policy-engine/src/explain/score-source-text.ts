import { TICKET_SOURCES } from '../unpack/tickets.ts';

/** Descriptions of the score sources that are not configured constraints. */
const SOURCES: Readonly<Record<string, string>> = {
  '#group-members': 'stays with the other members of its group',
  '#resource-with-container': 'stays with its container',
  '#ip-with-container': 'the address is where the container is',
  '#replica-remote-with-host-remote': 'the connection goes through the node that is connected to the host',
  '#replica': 'runs inside its own replica only',
  '#members-only': 'only full members can run it',
  '#container': 'runs inside its container only',
  '#instances': 'no more instances fit on the node',
  '#capacity': 'the node has too little capacity left',
  '#not-allowed': 'no location constraint allows this node',
  '#placement': 'follows from the placement so far',
  'node-score': 'score of the node',
  stickiness: 'stays where it is (stickiness)',
  'move-back-after': 'stays until the other node was well for long enough (move-back-after)',
  'promotion score': 'its promotion score',
  'target-role': 'is to be stopped (target-role)',
  'migration threshold': 'failed too often there (migration-threshold)',
  'shutdown-lock': 'locked to the node that shuts down',
  'hard-error': 'its agent said that it cannot run there',
  'fatal-error': 'its agent said that it is configured wrongly',
  'stop failed': 'its stop failed there',
  'failed with on-fail=migrate': 'failed there (on-fail=migrate)',
  'resource-discovery=exclusive': 'runs only where a constraint with resource-discovery=exclusive lets it',
  'not managed': 'is not managed',
  'symmetric default': 'may run anywhere',
  'inside of a bundle': 'cannot run inside of a bundle',
  'beside its container': 'runs beside its container',
};

/** Describes a score source. A constraint is described by its id. */
export function describeSource(source: string): string {
  return builtInDescription(source) ?? source;
}

function builtInDescription(source: string): string | undefined {
  const nameAfter = (prefix: string) => source.slice(prefix.length);
  const { missing, standby } = TICKET_SOURCES;
  if (source.startsWith(missing)) return `the ticket ${nameAfter(missing)} is not granted here`;
  if (source.startsWith(standby)) return `the ticket ${nameAfter(standby)} is in standby`;
  return SOURCES[source];
}

/** Describes why a resource is banned from a node: constraints by id, other sources by description. */
export function describeBans(sources: readonly string[]): string {
  const constraints: string[] = [];
  const descriptions: string[] = [];
  for (const source of new Set(sources)) {
    const text = builtInDescription(source);
    if (text === undefined) constraints.push(source);
    else descriptions.push(text);
  }
  const parts = [...(constraints.length > 0 ? [`banned by ${constraints.join(', ')}`] : []), ...descriptions];
  return parts.length > 0 ? parts.join(', ') : 'banned';
}
