import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { DisplayReader } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { shadowFile, writeShadow } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import {
  AGENT_QUESTIONS,
  EXIT,
  routeOf,
  runProgram,
  runWithOutputOptions,
  type ShadowCibStore,
  type ToolResult,
} from '@holdfast/pacemaker-tools';
import { cibFileOf, type Destination } from '../command/cib-selection.ts';
import { createClient } from '../command/create-client.ts';
import { localOnlyError, remoteNode } from '../remote/remote-node.ts';
import { handleAgentQuery, handleFenceAgentQuery } from './agent-queries.ts';
import { ClientCluster } from './client-cluster.ts';
import { ProgramInput } from './program-input.ts';

const SHADOW_CIBS: ShadowCibStore = {
  path: shadowFile,
  read: (name) => readFileSync(shadowFile(name), 'utf8'),
  write: (name, text, isReplaced) => void writeShadow(name, text, { isNew: !isReplaced }),
  remove: (name) => rmSync(shadowFile(name), { force: true }),
};

/** The programs whose output itself shows a lack of quorum. Monitoring may parse it with standard error. */
const REPORTS_QUORUM = /^(crm_mon|crm_node|crmadmin|corosync-.*)$/;

const AGENT_QUERY_HANDLERS: Readonly<Record<string, typeof handleAgentQuery>> = {
  crm_resource: handleAgentQuery,
  stonith_admin: handleFenceAgentQuery,
};

/**
 * Runs a Pacemaker-compatible command in this process, on a daemon or a file.
 * @param origin the command for the audit log; by default the program without its arguments, which may be secret
 * @param reader lets a query that needs the leader use the node's own copy, and reports that
 */
export async function runPacemakerCommand(
  program: string,
  args: readonly string[],
  to: Destination = {},
  origin: string = program,
  reader?: DisplayReader,
): Promise<ToolResult> {
  const input = new ProgramInput();
  try {
    const environment = { ...process.env };
    const call = { program, args, environment, readInput: input.read, shadows: SHADOW_CIBS };
    const { answeredBy, needsCluster, given } = routeOf(call);
    if (typeof answeredBy === 'object') return await runProgram(call, undefined);
    const remote = remoteNode();
    const asksForAgents = Object.entries(AGENT_QUESTIONS).some(
      ([name, options]) => name === program && options.some((option) => given.has(option)),
    );
    if (remote && (answeredBy === 'daemon' || asksForAgents))
      throw localOnlyError(remote, ['tool', program], args);
    const agentResult = await AGENT_QUERY_HANDLERS[program]?.(call, given);
    if (agentResult) return await runWithOutputOptions(call, async () => agentResult);
    const path =
      answeredBy === 'daemon' || answeredBy === 'daemon-if-local'
        ? await daemonProgram(program, to)
        : undefined;
    if (path) return await runWithOutputOptions(call, async (plain) => spawnProgram(path, plain.args));
    // Shadow CIBs are created from and committed to the live cluster, whichever shadow is selected.
    if (program === 'crm_shadow') delete process.env.CIB_shadow;
    const client = needsCluster && createClient(to, { origin });
    const cluster = client
      ? await ClientCluster.connect(
          client,
          cibFileOf(to) !== undefined,
          reader ?? terminalReader(program, client),
        )
      : undefined;
    const result = await input.supply(() => runProgram(call, cluster));
    const isQuiet = REPORTS_QUORUM.test(program) || (program === 'cibadmin' && given.has('local'));
    const warning =
      !reader &&
      hasAnswer(program, result) &&
      (process.stderr.isTTY || !isQuiet) &&
      (await cluster?.staleWarning());
    return warning ? { ...result, stderr: `${program}: warning: ${warning}\n${result.stderr}` } : result;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    const remedy = error.details.diagnosis === undefined ? '' : `: ${error.why} ${error.action}`;
    return { code: error.exitCode, stdout: '', stderr: `${program}: ${error.message}${remedy}\n` };
  }
}

/** Lets `crm_ticket` show the node's own copy to a person. Booth and scripts read a pipe, and would act on it. */
function terminalReader(program: string, client: ControlClient): DisplayReader | undefined {
  if (program !== 'crm_ticket' || !process.stdout.isTTY) return undefined;
  return new DisplayReader(client, { onStale: () => undefined });
}

/** Returns whether a result says something about the cluster. Some programs do so with their exit code alone. */
function hasAnswer(program: string, { code, stdout, stderr }: ToolResult): boolean {
  if (program === 'crm_verify') return code === EXIT.ok || code === EXIT.configuration;
  if (program === 'crm_ticket' && code === EXIT.noSuchObject) return true;
  return code === EXIT.ok && stdout + stderr !== '';
}

/** Output limit in bytes, enough for the configuration of a large cluster. */
const MAX_BYTES = 64 * 1024 * 1024;
/** Set when a command is forwarded to the daemon. If the daemon delegates it to the CLI, this prevents a loop. */
const BY_DAEMON = 'HOLDFAST_BY_DAEMON';

/** Returns the path of the script that forwards a program to the local daemon, if this process may run it. */
async function daemonProgram(program: string, to: Destination): Promise<string | undefined> {
  // With `--host`, a script at the reported path would belong to another daemon.
  if (cibFileOf(to) !== undefined || process.env[BY_DAEMON] || remoteNode()) return undefined;
  // PATH is no alternative, as it may lead to Pacemaker's program.
  const { commands } = await createClient(to).daemon();
  // Only the daemon's user can list the directory. For other users the script would only start this program again.
  return commands !== undefined && listing(commands).includes(program) ? join(commands, program) : undefined;
}

function listing(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

function spawnProgram(path: string, args: readonly string[]): ToolResult {
  const { error, status, stdout, stderr } = spawnSync(path, args, {
    encoding: 'utf8',
    stdio: ['inherit', 'pipe', 'pipe'],
    maxBuffer: MAX_BYTES,
    env: { ...process.env, [BY_DAEMON]: '1' },
  });
  if (!error) return { code: status ?? 1, stdout, stderr };
  const problem = `cannot run this command through the local daemon (requires root): ${error.message}`;
  throw new HoldfastError('USAGE', { problem });
}
