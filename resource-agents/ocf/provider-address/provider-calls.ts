import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError, ArgumentError, NotInstalledError } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';

type Outcome =
  | { readonly output: string; readonly problem?: undefined }
  | { readonly output?: undefined; readonly problem: string };

/** The pauses between attempts double, so that they do not prolong a rate limit. */
const PAUSE_MS = { first: 1000, longest: 16_000 };
/** The part of an operation's timeout that is left for reporting. */
const RESERVE_MS = 3000;
const NOT_FOUND = 127;

/** Returns this server, or why that is unknown. @throws AgentError if the provider still points elsewhere */
export async function assignUntilConfirmed(context: Context): Promise<Outcome> {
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
export async function correct(context: Context): Promise<string | undefined> {
  let holder = await queryHolder(context);
  let assignment: Outcome | undefined;
  if (holder.output !== undefined && holder.output !== serverOf(context)) {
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
    // The pipes of Node.js are sockets. Bash takes that for a remote login, and would read ~/.bashrc.
    '--norc',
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
export function serverOf({ parameters: { servers }, nodeName }: Context): string {
  const pairs = servers?.split(/[\s,;]+/).map((pair) => /^([^=:]+)[=:](.+)$/.exec(pair));
  const id = pairs
    ? pairs.find((pair) => pair?.[1]?.toLowerCase() === nodeName?.toLowerCase())?.[2]
    : nodeName;
  if (id === undefined)
    throw new ArgumentError(`parameter servers has no entry NODE=ID for ${nodeName ?? 'this node'}`);
  return id;
}

export function unknownText({ parameters }: Context, problem: string): string {
  return `it is unknown which server has ${parameters.address}: ${problem}`;
}

function elsewhereText(context: Context, holder: string, assignment?: Outcome): string {
  const cause = assignment?.problem === undefined ? '' : `: ${assignment.problem}`;
  return `the provider routes ${context.parameters.address} to ${holder} instead of ${serverOf(context)}${cause}`;
}
