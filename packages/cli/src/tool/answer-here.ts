import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { shadowFile, writeShadow } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import {
  answerInForm,
  type CommandAnswer,
  type ConfigurationCopies,
  routeOf,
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

/** Handlers for queries about installed agents, by program. */
const ABOUT_AGENTS: Readonly<Record<string, typeof answerAboutAgents>> = {
  crm_resource: answerAboutAgents,
  stonith_admin: answerAboutFenceAgents,
};

/** Runs a Pacemaker-compatible command in this process, on a daemon or a file. `origin` is for the audit log. */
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
    const { answeredBy, needsCluster, given } = routeOf(call);
    if (typeof answeredBy === 'object') return await runProgram(call, undefined);
    const told = await ABOUT_AGENTS[program]?.(call, given);
    if (told) return await answerInForm(call, async () => told);
    const path = answeredBy === 'daemon' ? await daemonProgram(program, to) : undefined;
    if (path) return await answerInForm(call, async (plain) => spawnProgram(path, plain.args));
    // Shadow CIBs are created from and committed to the live cluster, whichever shadow is selected.
    if (program === 'crm_shadow') delete process.env.CIB_shadow;
    let cluster: ClientCluster | undefined;
    try {
      const client = needsCluster && connectHere(to, origin === undefined ? {} : { origin });
      if (client) cluster = await ClientCluster.connect(client, cibFileOf(to) !== undefined);
    } catch (error) {
      // Connects to the cluster. Without a leader, only the daemon itself has the configuration.
      const isLost = error instanceof HoldfastError && ['NO_LEADER', 'TIMEOUT'].includes(error.code);
      const fallback = isLost && process.getuid?.() === 0 && (await daemonProgram(program, to));
      if (fallback) return spawnProgram(fallback, args);
      throw error;
    }
    return await input.supply(() => runProgram(call, cluster));
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return { code: error.exitCode, stdout: '', stderr: `${program}: ${error.message}\n` };
  }
}

/** Output limit in bytes, enough for the configuration of a large cluster. */
const MOST_BYTES = 64 * 1024 * 1024;
/** Set on a command forwarded to the daemon, so that a CLI process it delegates to cannot forward it again. */
const BY_DAEMON = 'HOLDFAST_BY_DAEMON';

/** Returns the path of the script through which the local daemon answers a program, if this process may call it. */
async function daemonProgram(program: string, to: Destination): Promise<string | undefined> {
  if (cibFileOf(to) !== undefined || process.env[BY_DAEMON]) return undefined;
  // Daemons before 0.6.0 do not report the directory, and a search of PATH could find Pacemaker's own program.
  const { commands } = await connectHere(to).daemon();
  // Only the user of the daemon can look into that directory.
  return commands !== undefined && existsSync(join(commands, program)) ? join(commands, program) : undefined;
}

function spawnProgram(path: string, args: readonly string[]): CommandAnswer {
  const { error, status, stdout, stderr } = spawnSync(path, args, {
    encoding: 'utf8',
    stdio: ['inherit', 'pipe', 'pipe'],
    maxBuffer: MOST_BYTES,
    env: { ...process.env, [BY_DAEMON]: '1' },
  });
  if (!error) return { code: status ?? 1, stdout, stderr };
  const problem = `the daemon of this machine answers this to root alone: ${error.message}`;
  throw new HoldfastError('USAGE', { problem });
}
