import { writeSync } from 'node:fs';
import { text as streamText } from 'node:stream/consumers';
import type { FenceAgent, FenceContext } from './define-fence-agent.ts';
import { AgentError } from './exit-code.ts';
import { fenceMetadataXml } from './metadata-xml.ts';
import { type Parameters, readParameters } from './parameter.ts';

/** Result of a fence action. For `status`, code 2 means that the target is off. */
export interface FenceActionResult {
  readonly code: number;
  readonly output?: string;
  readonly reason?: string;
}

const FENCE_OFF = 2;

/** Runs the fence action given in the stdin protocol: `name=value` lines, where `#` starts a comment. */
export async function executeFenceAction<P extends Parameters>(
  agent: FenceAgent<P>,
  input: string,
): Promise<FenceActionResult> {
  const options = parseFenceInput(input);
  const action = options.get('action') ?? options.get('option') ?? 'reboot';
  if (action === 'metadata') return { code: 0, output: fenceMetadataXml(agent) };
  try {
    const parameters = readParameters(agent.parameters, (name) => options.get(name));
    const context: FenceContext<P> = { parameters, log: (message) => writeSync(2, `${message}\n`) };
    const target = options.get('plug') ?? options.get('port') ?? options.get('nodename');
    return await perform(agent, { action, target, context });
  } catch (error) {
    const reason = error instanceof AgentError ? error.message : String(error);
    return { code: 1, reason };
  }
}

/** Entry point of a fence agent. Reads stdin, runs the action and exits with its result code. */
export async function runFenceAgent<P extends Parameters>(agent: FenceAgent<P>): Promise<never> {
  const byArgument = /^(-o|--action=)(.*)$/.exec(process.argv[2] ?? '');
  const argumentAction = byArgument === null ? undefined : byArgument[2] || process.argv[3];
  const input = argumentAction === 'metadata' ? 'action=metadata' : await streamText(process.stdin);
  const result = await executeFenceAction(agent, input);
  if (result.output !== undefined) writeSync(1, result.output);
  if (result.reason !== undefined) writeSync(2, `Failed: ${result.reason}\n`);
  process.exit(result.code);
}

/** Parses the `name=value` lines. If a name is repeated, the last value wins. */
function parseFenceInput(input: string): Map<string, string> {
  const options = new Map<string, string>();
  for (const line of input.split('\n')) {
    const text = line.trim();
    const equals = text.indexOf('=');
    if (equals <= 0 || text.startsWith('#')) continue;
    options.set(text.slice(0, equals).trim(), text.slice(equals + 1).trim());
  }
  return options;
}

interface Step<P extends Parameters> {
  readonly action: string;
  readonly target: string | undefined;
  readonly context: FenceContext<P>;
}

async function perform<P extends Parameters>(
  agent: FenceAgent<P>,
  step: Step<P>,
): Promise<FenceActionResult> {
  const { action, context } = step;
  switch (action) {
    case 'monitor':
    case 'validate-all':
      await agent.monitor(context);
      return { code: 0 };
    case 'list': {
      if (agent.list === undefined) throw new AgentError('this agent cannot list its targets');
      return { code: 0, output: (await agent.list(context)).map((name) => `${name},\n`).join('') };
    }
    case 'status':
      return { code: (await agent.status(context, targetOf(step))) === 'off' ? FENCE_OFF : 0 };
    case 'off':
      await agent.off(context, targetOf(step));
      return { code: 0 };
    case 'on':
      if (agent.on === undefined) throw new AgentError('this agent cannot power on a target');
      await agent.on(context, targetOf(step));
      return { code: 0 };
    case 'reboot':
      if (agent.on === undefined) throw new AgentError('this agent cannot reboot');
      await agent.off(context, targetOf(step));
      // The target is fenced once it is off, so a failure to power it on again does not fail the reboot.
      await agent
        .on(context, targetOf(step))
        .catch((error: Error) => context.log(`failed to power the target on again: ${error.message}`));
      return { code: 0 };
    default:
      throw new AgentError(`unknown action ${action}`);
  }
}

function targetOf<P extends Parameters>(step: Step<P>): string {
  if (step.target === undefined || step.target === '')
    throw new AgentError('no target specified (parameter plug)');
  return step.target;
}
