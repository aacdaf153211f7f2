import { type XmlOutput, xml } from '@holdfast/formats';
import { OP_STATUS, ocfCodeText, operationStatusText, parseDurationMs, type Resource } from '@holdfast/model';
import { manualActionAttributes, unpackCluster } from '@holdfast/policy-engine';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import { ACTION_REFUSALS, type Cluster, refuseAgentRun } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, type ToolResult } from '../command-call.ts';
import { currentInformation } from '../last-known-state.ts';
import { errorTexts } from '../programs/error-codes.ts';
import type { GivenOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { activeInstances } from './resource-moves.ts';

/** The options that run an agent on the local node, with the action that each runs. */
const ACTIONS = {
  'force-check': 'monitor',
  'force-start': 'start',
  'force-stop': 'stop',
  'force-promote': 'promote',
  'force-demote': 'demote',
  validate: 'validate-all',
} as const;

/** A `crm_resource` option that runs an agent locally. */
export type RunOption = keyof typeof ACTIONS;

/** All `crm_resource` options that run an agent locally. */
export const RUN_OPTIONS = Object.keys(ACTIONS) as readonly RunOption[];

/** Options that start or promote an instance, and therefore need a safety check. */
const ACTIVATING_OPTIONS: readonly RunOption[] = ['force-start', 'force-promote'];
const DEFAULT_TIMEOUT_MS = 20_000;

/** A manual agent run, as described in the output. */
interface ManualRun {
  readonly option: RunOption;
  /** Resource id. Absent when an agent is validated without a resource. */
  readonly id?: string;
  readonly agent: Pick<AgentRun, 'class' | 'provider' | 'type'>;
  /** Parameters from the command line that override the configured ones. */
  readonly overrides: Readonly<Record<string, string>>;
}

/** Runs a resource's agent on the local node, whatever the policy engine wants. @throws CommandFailure */
export async function runResource(
  call: CommandCall,
  cluster: Cluster,
  { given, option, id, resource }: { given: GivenOptions; option: RunOption; id: string; resource: Resource },
): Promise<ToolResult> {
  const inner = resource.kind === 'clone' ? resource.child : resource;
  if (inner.kind !== 'primitive') {
    const kind = inner.kind === 'group' ? 'group' : 'bundled';
    const problem = `Sorry, the ${option} option doesn't support ${kind} resources`;
    return exitWith(call, given, { code: EXIT.unimplemented, stderr: `${problem}\n` });
  }
  if (!cluster.runAgent) return refuseAgentRun(cluster);
  if (ACTIVATING_OPTIONS.includes(option) && !given.has('force'))
    await checkSafeToRun(cluster, option, resource);
  const attributes = await localAttributes(cluster, inner.id, ACTIONS[option]);
  const { class: standard = '', provider, type = '' } = inner;
  const shown = resource.kind === 'clone' ? inner.id : id;
  const agent = { class: standard, ...(provider ? { provider } : {}), type };
  return run(call, cluster, { given, attributes, wanted: { option, id: shown, agent, overrides: {} } });
}

/** Returns the parameters and meta attributes with which an action of a resource would run on the local node. */
export async function localAttributes(
  cluster: Cluster,
  resource: string,
  task: string,
): Promise<Record<string, string>> {
  const state = unpackCluster(await currentInformation(cluster, await cluster.status()));
  return manualActionAttributes(state, { resource, node: cluster.self, task }) ?? {};
}

/** Runs an agent's `validate-all` action with the given parameters. @throws CommandFailure */
export async function validateAgent(
  call: CommandCall,
  cluster: Cluster,
  { given, parameters }: { given: GivenOptions; parameters: Readonly<Record<string, string>> },
): Promise<ToolResult> {
  if (!cluster.runAgent) return refuseAgentRun(cluster);
  const provider = given.get('provider');
  const agent = { class: given.get('class') ?? '', type: given.get('agent') ?? '' };
  const wanted: ManualRun = {
    option: 'validate',
    agent: { ...agent, ...(provider ? { provider } : {}) },
    overrides: {},
  };
  return run(call, cluster, { given, attributes: parameters, wanted });
}

/**
 * Refuses a manual start or promotion that could duplicate an active instance. Without quorum it always refuses,
 * because the resource may be running elsewhere.
 */
async function checkSafeToRun(cluster: Cluster, option: RunOption, resource: Resource): Promise<void> {
  const { quorate, leader } = await cluster.status();
  if (!quorate || leader === null)
    refuse(option, resource.id, 'without quorum, it is unknown whether it is active on another node');
  const instances = await activeInstances(cluster, resource);
  const conflicts = ({ role, node }: (typeof instances)[number]) =>
    option === 'force-start' || role === 'Promoted' || node !== cluster.self;
  if (instances.some(conflicts)) refuse(option, resource.id, 'the cluster claims it is already active');
}

function refuse(option: RunOption, id: string, problem: string): never {
  const advice = 'Try setting target-role=Stopped first or specifying the force option';
  throw new CommandFailure(
    EXIT.unsafe,
    `It is not safe to ${ACTIONS[option]} ${id} here: ${problem}\n${advice}`,
  );
}

async function run(
  call: CommandCall,
  cluster: Cluster,
  request: {
    readonly given: GivenOptions;
    readonly attributes: Readonly<Record<string, string>>;
    readonly wanted: ManualRun;
  },
): Promise<ToolResult> {
  const { given, attributes, wanted } = request;
  const { option, id, agent } = wanted;
  if (agent.class === 'stonith') {
    const reason = 'Manual execution of the stonith standard is unsupported';
    const result = { runId: 0, rcCode: 3, opStatus: OP_STATUS.error, exitReason: reason };
    return formatAgentResult(call, given, wanted, { ...result, execTimeMs: 0, queueTimeMs: 0 });
  }
  const configuredMs = Number(attributes.CRM_meta_timeout ?? DEFAULT_TIMEOUT_MS);
  const timeoutMs = parseDurationMs(given.get('timeout') ?? '') ?? configuredMs;
  const operation = ACTIONS[option];
  const resource = id ?? 'test';
  const outcome =
    operation === 'monitor' || operation === 'validate-all'
      ? await cluster.runAgent?.({
          ...agent,
          resource,
          operation,
          intervalMs: 0,
          isWatched: true,
          timeoutMs,
          attributes: { ...attributes, CRM_meta_timeout: String(timeoutMs) },
        })
      : await cluster.changeResource?.({
          action: operation,
          resource: { id: resource, ...agent },
          attributes,
          timeoutMs,
          isForced: given.has('force'),
        });
  if (!outcome) return refuseAgentRun(cluster);
  if ('refusal' in outcome) return refuse(option, resource, ACTION_REFUSALS[outcome.refusal]);
  return formatAgentResult(call, given, wanted, outcome);
}

function formatAgentResult(
  call: CommandCall,
  given: GivenOptions,
  { option, id, agent }: ManualRun,
  result: AgentResult,
): ToolResult {
  const { rcCode, opStatus, exitReason } = result;
  const [output, errorOutput] = [result.output, result.errorOutput].map((text) =>
    text?.trim() ? `${text.trimEnd()}\n` : '',
  ) as [string, string];
  const isDone = opStatus === OP_STATUS.done;
  if (isXml(given)) {
    const reason = exitReason ? { reason: exitReason } : {};
    const status = {
      code: String(rcCode),
      message: ocfCodeText(rcCode) ?? 'unknown',
      execution_code: String(opStatus),
      execution_message: operationStatusText(opStatus) ?? 'unknown',
    };
    const printed = (source: string, text: string) =>
      text === '' ? [] : [{ ...xml('output', { source }), text }];
    const texts = [...printed('stdout', output), ...printed('stderr', errorOutput)];
    const { class: standard, type, provider } = agent;
    const names = { action: option, class: standard, type, ...(id ? { rsc: id } : {}), provider };
    const children = [xml('overrides', {}), xml('agent-status', { ...status, ...reason })];
    if (texts.length > 0) children.push(xml('command', { code: String(rcCode) }, texts));
    return exitWith(call, given, {
      code: rcCode,
      children: [xml('resource-agent-action', names, children)],
    });
  }
  const name = [agent.class, agent.provider, agent.type].filter(Boolean).join(':');
  const begin = `Operation ${option}${id ? ` for ${id}` : ''} (${name})`;
  if (!isDone) {
    const why = [operationStatusText(opStatus) ?? 'Error', ...(exitReason ? [exitReason] : [])].join(': ');
    return exitWith(call, given, { code: rcCode, stderr: `${begin} could not be executed (${why})\n` });
  }
  const outcome = `returned ${rcCode} (${ocfCodeText(rcCode) ?? 'unknown'}${exitReason ? `: ${exitReason}` : ''})`;
  const text = [output, errorOutput].map((each) => each && `${each}\n`).join('');
  return exitWith(call, given, { code: rcCode, stdout: `${begin} ${outcome}\n${text}` });
}

function isXml(given: GivenOptions): boolean {
  return given.get('output-as') === 'xml';
}

/** Builds the result, appending the meaning of the exit code unless that is 0. */
function exitWith(
  call: CommandCall,
  given: GivenOptions,
  outcome: {
    readonly code: number;
    readonly stdout?: string;
    readonly stderr?: string;
    readonly children?: readonly XmlOutput[];
  },
): ToolResult {
  const { code, stdout = '', stderr = '', children = [] } = outcome;
  const meaning = errorTexts('exit').find((each) => each.code === code)?.text ?? 'Unknown exit status';
  const end = code === EXIT.ok ? [] : [`${call.program}: Error performing operation: ${meaning}`];
  if (!isXml(given)) return { code, stdout, stderr: `${stderr}${end.map((each) => `${each}\n`).join('')}` };
  const errors = [...stderr.split('\n').filter(Boolean), ...end];
  return { code, stdout: resultXml(call, children, { code, errors }), stderr: '' };
}
