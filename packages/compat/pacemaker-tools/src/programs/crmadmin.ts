import type { XmlOutput } from '@holdfast/formats';
import { type Cluster, nodeName, nodeNumber } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { responseWithin, timeoutMsOf } from '../leader-wait.ts';
import { lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { timeText } from '../time-text.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['dc_lookup', 'dc-lookup', 'D'], value: 'none' },
  { names: ['nodes', 'N'], value: 'maybe' },
  { names: ['status', 'S'], value: 'text' },
  { names: ['pacemakerd', 'P'], value: 'none' },
  { names: ['bash-export', 'B'], value: 'none' },
  { names: ['output-as'], value: 'text' },
  { names: ['timeout', 't'], value: 'text' },
  { names: ['quiet', 'q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Implements `crmadmin`, which shows the DC, the nodes and whether a transition is in progress. */
export async function crmadmin(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const command = lastOf(given, ['dc_lookup', 'nodes', 'status', 'pacemakerd']);
  if (command === undefined) throw new CommandFailure(EXIT.usage, 'one of -D, -N, -S, -P is required');
  const isQuiet = given.has('quiet');
  const output = (text: string, name: string, attributes: Attributes, children: readonly XmlOutput[] = []) =>
    succeed(given.get('output-as') === 'xml' ? resultXml(call, [{ name, attributes, children }]) : text);
  if (command === 'nodes') {
    const types = (given.get('nodes') || 'all').split(',');
    const wantsClusterNodes = types.includes('all') || types.includes('cluster');
    // Holdfast has no guest or remote nodes, so a query for those types lists nothing.
    const nodes = wantsClusterNodes
      ? cluster.nodes().map(({ name }) => ({ name, id: nodeNumber(cluster, name) }))
      : [];
    const lines = nodes.map(({ name, id }) => {
      if (isQuiet) return `${name}\n`;
      return given.has('bash-export') ? `export ${name}=${id}\n` : `cluster node: ${name} (${id})\n`;
    });
    const elements = nodes.map((each) => {
      return { name: 'node', attributes: { type: 'member', ...each }, children: [] };
    });
    return output(lines.join('') || 'No nodes configured\n', 'nodes', {}, elements);
  }
  const { leader, transition } = await cluster.status();
  if (command === 'pacemakerd') {
    const seconds = Math.floor(Date.now() / 1000);
    const text = isQuiet
      ? 'running\n'
      : `Status of pacemakerd: 'Pacemaker is running' (last updated ${timeText(seconds)})\n`;
    return output(text, 'pacemakerd', { state: 'running', last_updated: timeText(seconds) });
  }
  if (command === 'dc_lookup') {
    if (leader === null)
      throw new CommandFailure(EXIT.notConnected, 'error: no Designated Controller has been elected');
    return output(isQuiet ? `${leader}\n` : `Designated Controller is: ${leader}\n`, 'dc', {
      node_name: leader,
    });
  }
  const node = nodeName(cluster, given.get('status') ?? '');
  if (node === undefined || !(await responds(cluster, { node, leader }, timeoutMsOf(given))))
    throw new CommandFailure(EXIT.timeout, 'error: No reply received from controller before timeout');
  const isIdle = transition === null || transition.state === 'idle';
  const state = node !== leader ? 'S_NOT_DC' : isIdle ? 'S_IDLE' : 'S_TRANSITION_ENGINE';
  const text = isQuiet ? `${state}\n` : `Controller on ${node} in state ${state}: ok\n`;
  return output(text, 'crmd', { node_name: node, state, result: 'ok' });
}

/**
 * Returns whether a node responds now. A dead node counts as online until the detection timeout, and DRBD's fence
 * handler waits for fencing only if its peer does not respond. @throws CommandFailure if the node cannot be queried
 */
async function responds(
  cluster: Cluster,
  { node, leader }: { readonly node: string; readonly leader: string | null },
  timeoutMs: number,
): Promise<boolean> {
  if (!cluster.nodes().some(({ name, online }) => name === node && online)) return false;
  if (node === cluster.self) return true;
  if (cluster.ping) return cluster.ping(node, timeoutMs);
  // Through the control socket only the leader can be queried: it confirms every read of the configuration.
  if (node === leader)
    return (await responseWithin(cluster, { kind: 'configuration' }, timeoutMs))?.ok === true;
  throw new CommandFailure(EXIT.notAllowed, `querying ${node} from another node requires root privileges`);
}

type Attributes = Readonly<Record<string, string>>;
