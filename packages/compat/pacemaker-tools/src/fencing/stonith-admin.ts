import { userInfo } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseDurationMs } from '@holdfast/model';
import type { FenceReport } from '@holdfast/protocol';
import { type Cluster, nodeName, nodeNumber, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { fenceXml } from '../crm-mon/crm-mon-xml.ts';
import { type GivenOptions, lastOf, type OptionRule, parameterOf, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { timeText } from '../time-text.ts';
import { DEVICE_QUERIES, queryFenceDevices } from './fence-device-queries.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['reboot', 'B'], value: 'text' },
  { names: ['fence', 'F', 'off'], value: 'text' },
  { names: ['unfence', 'U'], value: 'text' },
  { names: ['history', 'H'], value: 'text' },
  { names: ['tag', 'T'], value: 'text' },
  { names: ['confirm', 'C'], value: 'text' },
  { names: ['last', 'h'], value: 'text' },
  { names: ['list-registered', 'L'], value: 'none' },
  { names: ['list', 'l'], value: 'text' },
  { names: ['list-targets', 's'], value: 'text' },
  { names: ['query', 'Q'], value: 'text' },
  { names: ['validate', 'K'], value: 'none' },
  { names: ['list-installed', 'I'], value: 'none' },
  { names: ['metadata', 'M'], value: 'none' },
  { names: ['register', 'R'], value: 'text' },
  { names: ['deregister', 'D'], value: 'text' },
  { names: ['register-level', 'r'], value: 'text' },
  { names: ['deregister-level', 'd'], value: 'text' },
  { names: ['agent', 'a'], value: 'text' },
  { names: ['option', 'o'], value: 'text' },
  { names: ['device', 'v'], value: 'text' },
  { names: ['index', 'i'], value: 'text' },
  { names: ['as-node-id', 'n'], value: 'none' },
  { names: ['tolerance'], value: 'text' },
  { names: ['delay', 'y'], value: 'text' },
  { names: ['cleanup', 'c'], value: 'none' },
  { names: ['broadcast', 'b'], value: 'none' },
  { names: ['timeout', 't'], value: 'text' },
  { names: ['output-as'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
  { names: ['quiet', 'q'], value: 'none' },
];

const STATUS = { pending: 'pending', done: 'success', failed: 'failed' } as const;

const DEVICE =
  'fence devices are configured as resources: use "crm configure primitive NAME stonith:AGENT params ..."';
const LEVEL = 'fencing levels are part of the configuration: use "crm configure fencing_topology ..."';
/** Unsupported commands, each with its alternative. In Pacemaker their effect lasts only until a restart. */
const DEFINITIONS = {
  register: DEVICE,
  deregister: DEVICE,
  'register-level': LEVEL,
  'deregister-level': LEVEL,
} as const;

/** Implements `stonith_admin`, which fences nodes and shows fence devices and the fencing history. */
export async function stonithAdmin(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const parameters: Record<string, string> = {};
  const given = readOptions(call.args, RULES, (name, value) => {
    if (name === 'option') Object.assign(parameters, parameterOf(value));
  });
  const question = lastOf(given, DEVICE_QUERIES);
  if (question) return queryFenceDevices(call, cluster, { question, given, parameters });
  const definition = lastOf(given, Object.keys(DEFINITIONS) as (keyof typeof DEFINITIONS)[]);
  if (definition) throw new CommandFailure(EXIT.unimplemented, DEFINITIONS[definition]);
  const command = lastOf(given, ['reboot', 'fence', 'unfence', 'history', 'confirm', 'last']);
  if (command === undefined)
    throw new CommandFailure(
      EXIT.usage,
      'one of --reboot, --fence, --unfence, --confirm, --history, --last is required',
    );
  const wanted = targetOf(cluster, given, given.get(command) ?? '');
  if (command !== 'history' && command !== 'last') {
    const node = nodeName(cluster, wanted);
    if (node === undefined) throw new CommandFailure(EXIT.noSuchObject, `Node '${wanted}' not found`);
    if (command === 'confirm') {
      const reason = 'stonith_admin --confirm';
      await sendRequest(cluster, {
        kind: 'confirmFenced',
        node,
        operator: process.getuid?.() === 0 ? 'root' : userInfo().username,
        reason,
      });
    } else if (command === 'unfence' || !(await wasFenced(cluster, node, given.get('tolerance')))) {
      await awaitDelay(given.get('delay'));
      const action = ({ reboot: 'reboot', fence: 'off', unfence: 'on' } as const)[command];
      await sendRequest(cluster, { kind: 'fence', node, action, origin: given.get('tag') ?? 'agent' });
    }
    return succeed('');
  }
  const { fencing } = await cluster.status();
  const matchesTarget = ({ target }: FenceReport) => wanted === '*' || target === nodeName(cluster, wanted);
  const events = [...fencing.pending, ...fencing.history].filter(matchesTarget);
  if (command === 'last') {
    const done = events.filter(({ state }) => state === 'done').map(({ atMs }) => atMs);
    if (done.length === 0) return succeed(`Node ${wanted} last fenced at: <never>\n`);
    return succeed(`Node ${wanted} last fenced at: ${timeText(Math.floor(Math.max(...done) / 1000))}\n`);
  }
  if (given.get('output-as') === 'xml') return succeed(historyXml(events, call));
  const lines = events.map(({ target, action, state, atMs }) => {
    return `${action} of ${target}: ${STATUS[state]} at ${new Date(atMs).toISOString()}\n`;
  });
  return succeed(`${lines.join('')}${events.length} event${events.length === 1 ? '' : 's'} found\n`);
}

function targetOf(cluster: Cluster, given: GivenOptions, text: string): string {
  if (!given.has('as-node-id')) return text;
  return cluster.nodes().find(({ name }) => nodeNumber(cluster, name) === text)?.name ?? text;
}

/** Waits for `--delay`. Pacemaker's value -1, which overrides the delays of the devices, is not supported. */
async function awaitDelay(seconds = '0'): Promise<void> {
  if (!/^\d{1,6}$/.test(seconds))
    throw new CommandFailure(
      EXIT.usage,
      '--delay must be 0 to 999999 seconds; to fence without the delay of a device, remove its pcmk_delay_base and ' +
        'pcmk_delay_max',
    );
  if (Number(seconds) > 0) await sleep(Number(seconds) * 1000);
}

/** Whether the node was fenced within the `--tolerance` period, so that fencing again is unnecessary. */
async function wasFenced(cluster: Cluster, node: string, tolerance: string | undefined): Promise<boolean> {
  const toleranceMs = parseDurationMs(tolerance ?? '0') ?? 0;
  if (toleranceMs === 0) return false;
  const { fencing } = await cluster.status();
  return fencing.history.some(
    ({ target, state, action, atMs }) =>
      target === node && state === 'done' && action !== 'on' && Date.now() - atMs <= toleranceMs,
  );
}

function historyXml(events: readonly FenceReport[], call: CommandCall): string {
  const children = events.map(fenceXml);
  const list = { name: 'fencing history', count: String(events.length) };
  return resultXml(call, [{ name: 'list', attributes: list, children }]);
}
