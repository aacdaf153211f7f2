import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';
import { TICKET_SOURCES } from '../unpack/tickets.ts';

/** Descriptions of the score sources that are not configured constraints. */
const SOURCES: Readonly<Record<string, string>> = {
  '#group-members': 'must run with the other members of its group',
  '#resource-with-container': 'must run with its container',
  '#ip-with-container': 'the IP address must run with its container',
  '#replica-remote-with-host-remote': 'the connection must run with the connection to the container host',
  '#replica': 'can run only inside its own bundle replica',
  '#members-only': 'can run only on full cluster nodes',
  '#container': 'can run only inside its container',
  '#instances': 'the node cannot run any more instances',
  '#capacity': 'the node has insufficient free capacity',
  '#not-allowed': 'no location constraint allows this node',
  '#placement': 'result of earlier placement decisions',
  'node-score': 'node score',
  stickiness: 'prefers its current node (stickiness)',
  'move-back-after':
    'failback is delayed until the other node has been healthy long enough (move-back-after)',
  'promotion score': 'promotion score',
  'target-role': 'configured to be stopped (target-role)',
  'migration threshold': 'fail count has reached migration-threshold',
  'repeated failures': 'its restart on the node is delayed after repeated failures',
  'crash loop': 'it kept failing on the node, which is avoided until it has been stable',
  'shutdown-lock': 'locked to a node that was shut down (shutdown-lock)',
  'hard-error': 'its agent reported that it cannot run on the node',
  'fatal-error': 'its agent reported a configuration error',
  'stop failed': 'failed to stop on the node',
  'failed with on-fail=migrate': 'failed on the node (on-fail=migrate)',
  'resource-discovery=exclusive': 'restricted to nodes with a resource-discovery=exclusive constraint',
  'not managed': 'the resource is unmanaged',
  'symmetric default': 'allowed on any node (symmetric-cluster)',
  'inside of a bundle': 'cannot run inside a bundle',
  'beside its container': 'runs on the same node as its container',
};

/** Describes a score source. A constraint is described by its id. */
export function describeSource(source: string): string {
  return builtInDescription(source) ?? source;
}

function builtInDescription(source: string): string | undefined {
  const nameAfter = (prefix: string) => source.slice(prefix.length);
  const { missing, standby } = TICKET_SOURCES;
  if (source.startsWith(DESCRIBED_SOURCE)) return nameAfter(DESCRIBED_SOURCE);
  if (source.startsWith(missing)) return `the ticket ${nameAfter(missing)} is not granted to this site`;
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
