import { setTimeout as sleep } from 'node:timers/promises';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  defineAgent,
  EXIT_CODE,
  NotInstalledError,
  parameter,
} from '@holdfast/agent-sdk';
import { isStarted, recordStarted } from '../../shared/processes/started-marker.ts';

const PARAMETERS = {
  address: parameter.string({
    text: 'The address, or its name at the provider',
    longText: 'The commands receive it as $ADDRESS.',
    required: true,
    uniqueGroup: 'address',
  }),
  assign_command: parameter.string({
    text: 'Shell command that assigns $ADDRESS to $SERVER',
    required: true,
    reloadable: true,
  }),
  query_command: parameter.string({
    text: 'Shell command that prints which server has $ADDRESS',
    longText: 'It prints one word: the id of a server, or any other word if no server has the address.',
    required: true,
    reloadable: true,
  }),
  servers: parameter.string({
    text: 'The id of each node at the provider',
    longText:
      'Pairs such as "n1=4711 n2=4712". The commands receive the id of their node as $SERVER. Default: the node names.',
    reloadable: true,
  }),
  token: parameter.string({ text: 'Credential that the commands receive as $TOKEN', reloadable: true }),
  command_timeout: parameter.time({ text: 'Timeout of one command', default: 90_000, reloadable: true }),
};

type Context = AgentContext<typeof PARAMETERS>;
type Outcome =
  | { readonly output: string; readonly problem?: undefined }
  | { readonly output?: undefined; readonly problem: string };

/** The pauses between attempts double, so that they do not prolong a rate limit. */
const PAUSE_MS = { first: 1000, longest: 16_000 };
/** The part of an operation's timeout that is left for reporting. A monitor that timed out would move the service. */
const RESERVE_MS = 3000;
const NOT_FOUND = 127;

/** Resource agent for an address that a provider routes to one server. */
export const providerAddress = defineAgent({
  name: 'provider-address',
  version: '1.0',
  shortText: 'Address that moves through the API of a provider',
  longText:
    'Runs one command to assign an address to this node, and another to ask which server has it. The monitor ' +
    'corrects a provider that points elsewhere. An API that does not answer moves nothing.',
  parameters: PARAMETERS,
  times: { start: { timeoutMs: 180_000 }, monitor: { timeoutMs: 180_000, intervalMs: 60_000 } },

  async validate(context) {
    serverOf(context);
  },

  async monitor(context) {
    // The provider keeps pointing at a node after its stop, so it cannot say where the resource runs.
    if (!isStarted(context)) return 'stopped';
    if (context.intervalMs === 0) return 'running';
    const problem = await correct(context).catch((error: Error) => error.message);
    if (problem === undefined) return 'running';
    throw new AgentError(problem, EXIT_CODE.degraded);
  },

  async start(context) {
    const holder = await assignUntilConfirmed(context);
    if (holder.problem !== undefined) context.log('warn', unknownText(context, holder.problem));
    recordStarted(context, true);
  },

  async reload(context) {
    serverOf(context);
  },

  async stop(context) {
    // The next start takes the address away. A call that failed here would get the node fenced.
    recordStarted(context, false);
  },
});

/** Returns this server, or why that is unknown. @throws AgentError if the provider still points elsewhere */
async function assignUntilConfirmed(context: Context): Promise<Outcome> {
  let holder = await queryHolder(context);
  let assignment: Outcome | undefined;
  for (
    let pauseMs = PAUSE_MS.first;
    holder.output !== serverOf(context);
    pauseMs = Math.min(2 * pauseMs, PAUSE_MS.longest)
  ) {
    if (assignment !== undefined) {
      if (context.remainingMs < pauseMs + 2 * RESERVE_MS) break;
      await sleep(pauseMs);
    }
    // A provider may carry out an accepted request later, and reject others until then.
    if (assignment?.output === undefined) assignment = await runCommand(context, 'assign_command');
    const answer = await queryHolder(context);
    if (answer.problem === undefined) holder = answer;
    // Nothing more can be done, and the cluster's other actions may be waiting.
    else if (assignment.problem === undefined) return answer;
  }
  if (holder.output === undefined || holder.output === serverOf(context)) return holder;
  throw new AgentError(elsewhereText(context, holder.output, assignment));
}

/** Assigns the address again if another server has it. Returns the problem that remains. */
async function correct(context: Context): Promise<string | undefined> {
  let holder = await queryHolder(context);
  let assignment: Outcome | undefined;
  if (holder.output !== undefined && holder.output !== serverOf(context)) {
    context.log('warn', `${elsewhereText(context, holder.output)}; assigning it again`);
    assignment = await runCommand(context, 'assign_command');
    if (assignment.problem === undefined) holder = await queryHolder(context);
  }
  if (holder.problem !== undefined) return unknownText(context, holder.problem);
  return holder.output === serverOf(context) ? undefined : elsewhereText(context, holder.output, assignment);
}

async function queryHolder(context: Context): Promise<Outcome> {
  const outcome = await runCommand(context, 'query_command');
  const isValid = outcome.output === undefined || /^\S{1,200}$/.test(outcome.output);
  return isValid ? outcome : { problem: 'query_command did not print exactly one word' };
}

/** @throws NotInstalledError */
async function runCommand(context: Context, name: 'assign_command' | 'query_command'): Promise<Outcome> {
  const { address, token, command_timeout, [name]: command } = context.parameters;
  const limitMs = Math.max(1, Math.round(Math.min(command_timeout, context.remainingMs - RESERVE_MS)));
  // `timeout` kills the whole pipeline. The command is in the environment, which other users cannot read.
  const args = [
    '--signal=KILL',
    String(limitMs / 1000),
    'bash',
    '-o',
    'pipefail',
    '-c',
    'eval "$HOLDFAST_COMMAND"',
  ];
  const env = { HOLDFAST_COMMAND: command, ADDRESS: address, SERVER: serverOf(context), TOKEN: token };
  const { code, stdout, stderr } = await context.run('timeout', args, { env, timeoutMs: limitMs + 1000 });
  if (code === 0) return { output: stdout.trim() };
  const lastLine = stderr.trim().split('\n').at(-1);
  const problem = `${name} ${code === 128 ? `did not finish within ${limitMs} ms` : `exited with code ${code}`}${lastLine ? `: ${lastLine}` : ''}`;
  if (code === NOT_FOUND) throw new NotInstalledError(problem);
  return { problem };
}

/** @throws ArgumentError */
function serverOf({ parameters: { servers }, nodeName }: Context): string {
  const pairs = servers?.split(/[\s,;]+/).map((pair) => /^([^=:]+)[=:](.+)$/.exec(pair));
  const id = pairs
    ? pairs.find((pair) => pair?.[1]?.toLowerCase() === nodeName?.toLowerCase())?.[2]
    : nodeName;
  if (id === undefined)
    throw new ArgumentError(`parameter servers has no entry NODE=ID for ${nodeName ?? 'this node'}`);
  return id;
}

function unknownText({ parameters }: Context, problem: string): string {
  return `it is unknown which server has ${parameters.address}: ${problem}`;
}

function elsewhereText(context: Context, holder: string, assignment?: Outcome): string {
  const cause = assignment?.problem === undefined ? '' : `: ${assignment.problem}`;
  return `the provider routes ${context.parameters.address} to ${holder} instead of ${serverOf(context)}${cause}`;
}
