import { INFINITY_SCORE, parseScore } from '@holdfast/model';
import type { ClusterOptions, NodeInstance } from '@holdfast/policy-engine';
import { type StatusContext, type StatusLine, statusLine } from './status-line.ts';

/**
 * Formats the node list: one line per node in a special state, then the other nodes grouped by kind. An offline guest
 * node is omitted, because its container is already listed as a stopped resource.
 */
export function nodeListLines(context: StatusContext): StatusLine[] {
  const { state } = context;
  const lines: StatusLine[] = [];
  const lists: Record<ListName, string[]> = {
    Online: [],
    OFFLINE: [],
    RemoteOnline: [],
    RemoteOFFLINE: [],
    GuestOnline: [],
  };
  for (const node of state.nodes) {
    const condition = nodeStateText(node, state.options);
    if (condition === 'online') lists[onlineList(node)].push(node.name);
    else if (condition !== 'OFFLINE') lines.push(nodeLine(node, context));
    else if (!node.isGuest) lists[node.isRemote ? 'RemoteOFFLINE' : 'OFFLINE'].push(node.name);
  }
  for (const [name, nodes] of Object.entries(lists)) {
    if (nodes.length > 0) lines.push(statusLine(`${context.plain ? '' : `${name}: `}[ ${nodes.join(' ')} ]`));
  }
  return lines;
}

type ListName = 'Online' | 'OFFLINE' | 'RemoteOnline' | 'RemoteOFFLINE' | 'GuestOnline';

function onlineList(node: NodeInstance): ListName {
  return node.isGuest ? 'GuestOnline' : node.isRemote ? 'RemoteOnline' : 'Online';
}

/** Describes one node: `Node n1 (1): online`. */
export function nodeLine(node: NodeInstance, context: StatusContext): StatusLine {
  const label = node.isGuest ? 'GuestNode' : node.isRemote ? 'RemoteNode' : 'Node';
  const text = `${label} ${nodeTitle(node, context)}: ${nodeStateText(node, context.state.options)}`;
  return { text, children: [], node };
}

/** Returns the name of a node, followed by its id if the context asks for ids and the two differ. */
export function nodeTitle(node: NodeInstance, { nodeId }: StatusContext): string {
  const id = nodeId?.(node) ?? node.name;
  return id === node.name ? id : `${node.name} (${id})`;
}

/** Returns the feature set of an online cluster node. Pacemaker has published it as an attribute since 3.15.1. */
export function featureSet({ online, kind, attributes }: NodeInstance): string | undefined {
  return online && kind === 'cluster' ? (attributes.get('#feature-set') ?? '<3.15.1') : undefined;
}

/** Returns a node's state as the status display shows it. */
export function nodeCondition(node: NodeInstance): string {
  if (node.unclean)
    return node.online ? 'UNCLEAN (online)' : node.pending ? 'UNCLEAN (pending)' : 'UNCLEAN (offline)';
  if (node.pending) return 'pending';
  if (node.standbyOnFail && node.online) return 'standby (on-fail)';
  if (node.standby) {
    if (!node.online) return 'OFFLINE (standby)';
    return node.running.length > 0 ? 'standby (with active resources)' : 'standby';
  }
  if (node.maintenance) return node.online ? 'maintenance' : 'OFFLINE (maintenance)';
  return node.online ? 'online' : 'OFFLINE';
}

function nodeStateText(node: NodeInstance, options: ClusterOptions): string {
  const health = nodeHealth(node, options);
  return nodeCondition(node) + (health === 'green' ? '' : ` (health is ${health.toUpperCase()})`);
}

/**
 * Returns the worst colour among a node's health attributes. `red` and `yellow` count as written. Any other value is
 * converted to a score, which is red or yellow if it is at most the strategy's score for that colour. Yellow applies
 * only if its score differs from green's.
 */
export function nodeHealth(node: NodeInstance, options: ClusterOptions): 'green' | 'yellow' | 'red' {
  if (options.healthStrategy === 'none') return 'green';
  const { red, yellow, green } = healthScores(options);
  let worst = 0;
  for (const [name, value] of node.attributes) {
    if (name.startsWith('#health')) worst = Math.max(worst, severity(value.toLowerCase()));
  }
  return (['green', 'yellow', 'red'] as const)[worst] ?? 'green';

  function severity(value: string): number {
    if (value === 'red') return 2;
    if (value === 'yellow') return 1;
    const score = value === 'green' ? green : (parseScore(value) ?? 0);
    if (score <= red) return 2;
    return yellow !== green && score <= yellow ? 1 : 0;
  }
}

function healthScores(options: ClusterOptions): { red: number; yellow: number; green: number } {
  switch (options.healthStrategy) {
    case 'migrate-on-red':
      return { red: -INFINITY_SCORE, yellow: 0, green: 0 };
    case 'only-green':
      return { red: -INFINITY_SCORE, yellow: -INFINITY_SCORE, green: 0 };
    default:
      return { red: options.healthRed, yellow: options.healthYellow, green: options.healthGreen };
  }
}
