import { replicaReportToText } from '@holdfast/replication';
import { openTrace } from './action-trace.ts';
import { recordActive, wasActive } from './active-marker.ts';
import { AgentContext } from './agent-context.ts';
import { currentAction } from './current-action.ts';
import type { Agent, AgentState } from './define-agent.ts';
import {
  type ActionResult,
  AgentError,
  EXIT_CODE,
  NotConfiguredError,
  UnimplementedError,
} from './exit-code.ts';
import { actionNames, metadataXml } from './metadata-xml.ts';
import { type Parameters, readParameters } from './parameter.ts';
import { awaitEarlyExit, describeEarlyExit } from './process/early-exit.ts';
import { SupervisedProcess } from './process/supervised-process.ts';

/** The action to run, with its environment and logger. */
export interface ActionOptions {
  readonly action: string | undefined;
  /** The OCF environment. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string) => void;
}

/**
 * Runs one action of an agent in this process. Makes start, stop, promote and demote idempotent, and verifies each with
 * a monitor before reporting success.
 */
export async function executeAction<P extends Parameters>(
  agent: Agent<P>,
  options: ActionOptions,
): Promise<ActionResult> {
  const trace = openTrace(agent.name, options.action, options);
  const log: ActionOptions['log'] = (level, message) => {
    trace?.(`${level}: ${message}`);
    options.log(level, message);
  };
  trace?.(`${options.action} begins`);
  const result = await currentAction.run({ trace, started: new Map() }, () =>
    dispatch(agent, { ...options, log }),
  );
  trace?.(`${options.action} ends with ${result.code}${result.reason ? `: ${result.reason}` : ''}`);
  return result;
}

async function dispatch<P extends Parameters>(
  agent: Agent<P>,
  options: ActionOptions,
): Promise<ActionResult> {
  const { action, log } = options;
  if (action === 'meta-data') return { code: EXIT_CODE.ok, output: metadataXml(agent) };
  if (action === undefined || action === 'usage' || action === 'help') {
    const output = `usage: ${agent.name} ${actionNames(agent).join('|')}\n`;
    return { code: action === undefined ? EXIT_CODE.arguments : EXIT_CODE.ok, output };
  }
  try {
    if (action === 'inspect' && agent.inspect) {
      const report = await agent.inspect(contextOf(agent, options));
      return { code: EXIT_CODE.ok, output: `${replicaReportToText({ ...report, node: '' })}\n` };
    }
    const own = Object.hasOwn(agent.actions ?? {}, action) ? agent.actions?.[action] : undefined;
    if (own) return await own(contextOf({ parameters: {} }, options));
    if (action === 'stop') {
      const code = await stopDespiteParameters(agent, options);
      const reason = currentAction.getStore()?.kill;
      return reason === undefined ? { code } : { code, reason };
    }
    return { code: await perform(agent, action, contextOf(agent, options)) };
  } catch (error) {
    if (error instanceof AgentError) return { code: error.exitCode, reason: error.message };
    log('error', error instanceof Error ? (error.stack ?? error.message) : String(error));
    return { code: EXIT_CODE.generic, reason: error instanceof Error ? error.message : String(error) };
  }
}

function contextOf<P extends Parameters>(
  { parameters: definitions, pidFile }: Pick<Agent<P>, 'parameters' | 'pidFile'>,
  { action = '', environment, log }: ActionOptions,
): AgentContext<P> {
  const parameters = readParameters(definitions, (name) => environment[`OCF_RESKEY_${name}`]);
  return new AgentContext<P>({ parameters, operation: action, environment, log, pidFile });
}

/**
 * Stops a resource whose parameters may have become invalid while it ran. An invalid value is ignored, unless the
 * parameter identifies the resource: its default could name another one. If the agent marks no parameter as
 * identifying and has no pid file, any of them may be.
 */
async function stopDespiteParameters<P extends Parameters>(
  agent: Agent<P>,
  options: ActionOptions,
): Promise<number> {
  const environment = { ...options.environment };
  const all = Object.entries(agent.parameters);
  const others = all.filter(([, each]) => !each.options.required && each.options.uniqueGroup === undefined);
  const isIdentified = others.length < all.length || agent.pidFile !== undefined;
  for (const [name, definition] of isIdentified ? others : []) {
    try {
      readParameters({ [name]: definition }, () => environment[`OCF_RESKEY_${name}`]);
    } catch (error) {
      options.log('warn', `ignoring ${(error as Error).message}`);
      delete environment[`OCF_RESKEY_${name}`];
    }
  }
  try {
    return await stop(agent, contextOf(agent, { ...options, environment }));
  } catch (error) {
    if (!(error instanceof NotConfiguredError)) throw error;
    const bare = contextOf({ ...agent, parameters: {} }, options);
    if (agent.pidFile === undefined ? wasActive(bare) : new SupervisedProcess(bare).strays().length > 0)
      throw error;
    // These parameters name no resource, and a start rejects them before doing anything.
    options.log('info', `nothing to stop: ${error.message}`);
    return EXIT_CODE.ok;
  }
}

async function perform<P extends Parameters>(
  agent: Agent<P>,
  action: string,
  context: AgentContext<P>,
): Promise<number> {
  switch (action) {
    case 'monitor':
    case 'status':
      return exitCodeOf(await monitor(agent, context));
    case 'validate-all':
      await agent.validate?.(context);
      return EXIT_CODE.ok;
    case 'start':
      return start(agent, context);
    case 'promote':
      return promote(agent, context);
    case 'demote':
      return demote(agent, context);
    default: {
      const handler = handlerOf(agent, action);
      if (handler === undefined)
        throw new UnimplementedError(`${agent.name} does not support the action ${action}`);
      await handler(context);
      return EXIT_CODE.ok;
    }
  }
}

async function monitor<P extends Parameters>(agent: Agent<P>, context: AgentContext<P>): Promise<AgentState> {
  const state = await agent.monitor(context);
  currentAction.getStore()?.trace?.(`monitor finds the resource ${state}`);
  // A pid file serves the same purpose. Calls by hand have no resource name, and would share one marker.
  if (agent.pidFile === undefined && context.environment.OCF_RESOURCE_INSTANCE !== undefined)
    recordActive(context, state !== 'stopped');
  return state;
}

async function start<P extends Parameters>(agent: Agent<P>, context: AgentContext<P>): Promise<number> {
  await agent.validate?.(context);
  if ((await monitor(agent, context)) !== 'stopped') return EXIT_CODE.ok;
  try {
    await agent.start(context);
    if (agent.pidFile !== undefined) await awaitEarlyExit(context);
    if ((await monitor(agent, context)) !== 'stopped') return EXIT_CODE.ok;
  } catch (error) {
    const exit = describeEarlyExit();
    if (exit) context.log('error', exit);
    throw error;
  }
  throw new AgentError(describeEarlyExit() ?? 'the resource is not running after the start');
}

async function stop<P extends Parameters>(agent: Agent<P>, context: AgentContext<P>): Promise<number> {
  const before = await stateOrFailed(agent, context);
  if (before === 'stopped') return EXIT_CODE.ok;
  try {
    await agent.stop(context);
  } catch (error) {
    // If the monitor accepted the parameters, it has found something to stop.
    throw error instanceof NotConfiguredError && before !== 'misconfigured'
      ? new AgentError(error.message)
      : error;
  }
  const after = await stateOrFailed(agent, context);
  if (after !== 'stopped')
    throw new AgentError(
      `the resource is still ${after === 'failed' ? 'in a failed state' : after} after the stop`,
    );
  return EXIT_CODE.ok;
}

async function promote<P extends Parameters>(agent: Agent<P>, context: AgentContext<P>): Promise<number> {
  if (agent.promote === undefined) throw new UnimplementedError(`${agent.name} cannot be promoted`);
  const before = await monitor(agent, context);
  if (before === 'promoted') return EXIT_CODE.ok;
  if (before === 'stopped') return EXIT_CODE.notRunning;
  await agent.promote(context);
  if ((await monitor(agent, context)) !== 'promoted')
    throw new AgentError('the resource is not in the promoted role after the promotion');
  return EXIT_CODE.ok;
}

async function demote<P extends Parameters>(agent: Agent<P>, context: AgentContext<P>): Promise<number> {
  if (agent.demote === undefined) throw new UnimplementedError(`${agent.name} cannot be demoted`);
  const before = await stateOrFailed(agent, context);
  if (before === 'running') return EXIT_CODE.ok;
  if (before === 'stopped') return EXIT_CODE.notRunning;
  await agent.demote(context);
  if ((await monitor(agent, context)) !== 'running')
    throw new AgentError('the resource is not in the unpromoted role after the demotion');
  return EXIT_CODE.ok;
}

async function stateOrFailed<P extends Parameters>(
  agent: Agent<P>,
  context: AgentContext<P>,
): Promise<AgentState | 'failed' | 'misconfigured'> {
  try {
    return await monitor(agent, context);
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    context.log('info', `the resource has failed: ${error.message}`);
    return error instanceof NotConfiguredError ? 'misconfigured' : 'failed';
  }
}

function handlerOf<P extends Parameters>(
  agent: Agent<P>,
  action: string,
): ((context: AgentContext<P>) => Promise<void>) | undefined {
  switch (action) {
    case 'notify':
      return agent.notify;
    case 'migrate_to':
      return agent.migrateTo;
    case 'migrate_from':
      return agent.migrateFrom;
    case 'reload':
      return agent.reloadService ?? agent.reload;
    case 'reload-agent':
      return agent.reload;
    default:
      return undefined;
  }
}

function exitCodeOf(state: AgentState): number {
  switch (state) {
    case 'running':
      return EXIT_CODE.ok;
    case 'promoted':
      return EXIT_CODE.runningPromoted;
    case 'stopped':
      return EXIT_CODE.notRunning;
  }
}
