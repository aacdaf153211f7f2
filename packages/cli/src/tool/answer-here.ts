import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { shadowFile, writeShadow } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import {
  answerInForm,
  type CommandAnswer,
  type ConfigurationCopies,
  isStandalone,
  runProgram,
} from '@holdfast/pacemaker-tools';
import { cibFileOf, type Destination } from '../command/chosen-file.ts';
import { connectHere } from '../command/connect-here.ts';
import { answerAboutAgents, answerAboutFenceAgents } from './agent-questions.ts';
import { ClientCluster } from './client-cluster.ts';
import { ProgramInput } from './program-input.ts';

const COPIES: ConfigurationCopies = {
  path: shadowFile,
  read: (name) => readFileSync(shadowFile(name), 'utf8'),
  write: (name, text, isReplaced) => void writeShadow(name, text, { isNew: !isReplaced }),
  remove: (name) => rmSync(shadowFile(name), { force: true }),
};

/** Questions about what is installed. */
const ABOUT_AGENTS: Readonly<Record<string, typeof answerAboutAgents>> = {
  crm_resource: answerAboutAgents,
  stonith_admin: answerAboutFenceAgents,
};

/** Answers a command of Pacemaker's in this process, from a daemon or a file. `origin` is for the audit record. */
export async function answerHere(
  program: string,
  args: readonly string[],
  to: Destination = {},
  origin?: string,
): Promise<CommandAnswer> {
  const input = new ProgramInput();
  try {
    const environment = { ...process.env };
    const call = { program, args, environment, readInput: input.read, copies: COPIES };
    const told = await ABOUT_AGENTS[program]?.(call);
    if (told) return await answerInForm(call, async () => told);
    // Copies are made of the cluster, and given to it, whichever of them is chosen.
    if (program === 'crm_shadow') delete process.env.CIB_shadow;
    const cluster = isStandalone(program, args) ? undefined : await connected(to, origin);
    if (cluster === 'without leader') return await answerByDaemon(program, args, to);
    const answer = await input.supply(() => runProgram(call, cluster));
    return answer.byDaemon ? await answerByDaemon(program, args, to) : answer;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return { code: error.exitCode, stdout: '', stderr: `${program}: ${error.message}\n` };
  }
}

/** Longest answer: the configuration of a large cluster. */
const MOST_BYTES = 64 * 1024 * 1024;
/** Set for a command that the daemon is to answer: what it leaves to a process of its own does not come back. */
const BY_DAEMON = 'HOLDFAST_BY_DAEMON';

/** Without a leader only the daemon itself knows the configuration. */
async function connected(
  to: Destination,
  origin: string | undefined,
): Promise<ClientCluster | 'without leader'> {
  try {
    return await ClientCluster.connect(
      connectHere(to, origin === undefined ? {} : { origin }),
      cibFileOf(to) !== undefined,
    );
  } catch (error) {
    const isLost = error instanceof HoldfastError && ['NO_LEADER', 'TIMEOUT'].includes(error.code);
    if (!isLost || process.getuid?.() !== 0 || process.env[BY_DAEMON]) throw error;
    // Daemons before 0.6.0 do not say where their commands are.
    if ((await connectHere(to).daemon()).commands === undefined) throw error;
    return 'without leader';
  }
}

/** Calls the command that the daemon of this machine answers itself, as agents do. */
async function answerByDaemon(
  program: string,
  args: readonly string[],
  to: Destination,
): Promise<CommandAnswer> {
  if (cibFileOf(to) !== undefined) refuse('only a machine of a cluster runs agents, and not a file');
  const { commands } = await connectHere(to).daemon();
  // A name alone would be looked for in the path, where Pacemaker's own may be.
  if (commands === undefined) refuse('the daemon of this machine has an older version: upgrade it first');
  const { error, status, stdout, stderr } = spawnSync(join(commands, program), args, {
    encoding: 'utf8',
    stdio: ['inherit', 'pipe', 'pipe'],
    maxBuffer: MOST_BYTES,
    env: { ...process.env, [BY_DAEMON]: '1' },
  });
  if (error) refuse(`the daemon of this machine answers this to root alone: ${error.message}`);
  return { code: status ?? 1, stdout, stderr };
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
