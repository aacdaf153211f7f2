import { canFence, deviceOn, type FenceDevice, fenceDevices } from '@holdfast/fencing';
import { parseDurationMs } from '@holdfast/model';
import type { FenceResult } from '@holdfast/ports';
import { type Cluster, nodeName, refuseAgentRun } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import type { GivenOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import type { FenceQuery } from './fence-query-runner.ts';

/** The `stonith_admin` commands that query fence devices. */
export const DEVICE_QUERIES = ['list-registered', 'list', 'list-targets', 'query', 'validate'] as const;

const DEFAULT_TIMEOUT_MS = 120_000;

/** Runs a `stonith_admin` query about fence devices. @throws CommandFailure */
export async function queryFenceDevices(
  call: CommandCall,
  cluster: Cluster,
  request: {
    readonly question: (typeof DEVICE_QUERIES)[number];
    readonly given: GivenOptions;
    readonly parameters: Readonly<Record<string, string>>;
  },
): Promise<ToolResult> {
  const { question, given, parameters } = request;
  const timeoutMs = parseDurationMs(given.get('timeout') ?? '') ?? DEFAULT_TIMEOUT_MS;
  const isXml = given.get('output-as') === 'xml';
  const devices = fenceDevices(cluster.configuration().configuration, {
    members: cluster.nodes().map(({ name }) => name),
    time: { nowSeconds: Math.floor((cluster.timeMs?.() ?? Date.now()) / 1000) },
  }).map((each) => deviceOn(each, cluster.self) ?? each);
  const list = (names: readonly string[], what: 'device' | 'target'): ToolResult => {
    const title = what === 'device' ? 'registered fence devices' : 'fence targets';
    const item = what === 'device' ? { name: 'device' } : {};
    const children = names.map((text) => ({ name: 'item', attributes: item, children: [], text }));
    const attributes = { name: title, count: String(names.length) };
    if (isXml) return succeed(resultXml(call, [{ name: 'list', attributes, children }]));
    const lines = names.map((name) => `${name}\n`).join('');
    return succeed(`${lines}${names.length} fence ${what}${names.length === 1 ? '' : 's'} found\n`);
  };
  if (question === 'list-registered')
    return list(
      devices.map(({ id }) => id),
      'device',
    );
  if (question === 'validate') return validate(call, cluster, { given, parameters, timeoutMs, isXml });
  const subject = given.get(question) ?? '';
  if (question === 'list') {
    const able = await Promise.all(
      devices.map((each) => canFenceTarget(cluster, each, nodeName(cluster, subject) ?? subject, timeoutMs)),
    );
    return list(
      devices.flatMap(({ id }, at) => (able[at] ? [id] : [])),
      'device',
    );
  }
  const device = devices.find(({ id }) => id === subject);
  const failing = question === 'query' ? `Could not query fence device ${subject}` : "Couldn't list targets";
  if (!device) throw new CommandFailure(EXIT.noSuchObject, `${failing}: No such device`);
  const { agent, parameters: own, monitor } = device;
  if (question === 'list-targets') {
    const result = await runFenceAgent(cluster, {
      agent,
      device: device.id,
      parameters: own,
      ...listQuery(device, timeoutMs),
    });
    if (result.rcCode === 0 && result.output.trim() !== '') return list(targetsIn(result), 'target');
    throw new CommandFailure(EXIT.error, `${failing}: ${problemOf(result)}`);
  }
  const action = monitor.agentAction;
  const result = await runFenceAgent(cluster, {
    agent,
    device: device.id,
    parameters: own,
    action,
    timeoutMs,
    attempts: monitor.attempts,
  });
  if (result.rcCode === 0) return succeed(isXml ? resultXml(call, []) : '');
  throw new CommandFailure(EXIT.error, `${failing}: ${problemOf(result)}`);
}

/** Whether a device can fence the target. With `dynamic-list`, the agent is queried for its targets. */
async function canFenceTarget(
  cluster: Cluster,
  device: FenceDevice,
  target: string,
  timeoutMs: number,
): Promise<boolean> {
  if (device.hostCheck !== 'dynamic-list' || !canFence(device, target)) return canFence(device, target);
  const { agent, parameters } = device;
  const result = await runFenceAgent(cluster, {
    agent,
    device: device.id,
    parameters,
    ...listQuery(device, timeoutMs),
  });
  return result.rcCode === 0 && targetsIn(result).includes(target);
}

function listQuery({ questions: { list } }: FenceDevice, timeoutMs: number) {
  return { action: list.agentAction, attempts: list.attempts, timeoutMs: list.timeoutMs ?? timeoutMs };
}

async function validate(
  call: CommandCall,
  cluster: Cluster,
  options: {
    readonly given: GivenOptions;
    readonly parameters: Readonly<Record<string, string>>;
    readonly timeoutMs: number;
    readonly isXml: boolean;
  },
): Promise<ToolResult> {
  const { given, parameters, timeoutMs, isXml } = options;
  const agent = given.get('agent');
  if (agent === undefined)
    throw new CommandFailure(EXIT.usage, 'Please specify an agent to use with --agent');
  const result = await runFenceAgent(cluster, { agent, parameters, action: 'validate-all', timeoutMs });
  const isValid = result.rcCode === 0;
  const code = isValid ? EXIT.ok : EXIT.error;
  const errorText = isValid ? '' : `${problemOf(result)}\n`;
  if (!isXml) {
    const verdict = `Validation of ${agent} ${isValid ? 'succeeded' : 'failed'}\n`;
    return { code, stdout: verdict + (errorText && `${errorText}\n`), stderr: '' };
  }
  const output = { name: 'output', attributes: { source: 'stderr' }, children: [], text: errorText };
  const attributes = { code: String(result.rcCode ?? EXIT.error) };
  const command = { name: 'command', attributes, children: errorText ? [output] : [] };
  const verdict = { name: 'validate', attributes: { agent, valid: String(isValid) }, children: [command] };
  return { code, stdout: resultXml(call, [verdict], { code, errors: [] }), stderr: '' };
}

async function runFenceAgent(cluster: Cluster, question: FenceQuery): Promise<FenceResult> {
  return cluster.queryFenceAgent ? cluster.queryFenceAgent(question) : refuseAgentRun(cluster);
}

/** Parses the output of the `list` action: one target per line, with aliases after commas. */
function targetsIn({ output }: FenceResult): string[] {
  return output.split(/[\s,;]+/).filter((name) => name !== '');
}

function problemOf({ reason, output, timedOut, rcCode }: FenceResult): string {
  if (timedOut) return reason ?? 'timed out';
  const printed = output.trim();
  return printed || reason || (rcCode === 0 ? 'No data available' : `exit code ${rcCode}`);
}
