import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  findProcess,
  NotInstalledError,
  SupervisedProcess,
} from '@holdfast/agent-sdk';
import type { Backend, Balancer, BalancerPlace } from './balancer.ts';
import {
  forwardingProblem,
  forwardsOnlyPools,
  noteForwarding,
  startForwarding,
  stopForwarding,
} from './forwarding.ts';
import { everyBalancer, makeBalancer } from './make-balancer.ts';
import { PoolBoard } from './pool-board.ts';
import { PARAMETERS } from './pool-parameters.ts';
import type { PoolSettings } from './pool-settings.ts';
import { readSettings } from './read-settings.ts';

type Context = AgentContext<typeof PARAMETERS>;

const FLAGS = ['--max-semi-space-size=1', '--max-old-space-size=64', '--no-warnings'];
const STOP_GRACE_MS = 1000;
/** Time that a monitor gives the controller to repair outside changes before it reports a failure. */
const MEND_MS = 3000;
/** Each backend's command, with a harmless argument for testing that it works. */
const COMMANDS: Readonly<Record<Backend, readonly [string, string]>> = {
  nftables: ['nft', '--version'],
  haproxy: ['haproxy', '-v'],
  ipvs: ['ipvsadm', '--save'],
};

/** Resource agent for a load-balanced pool of servers behind one virtual IP. */
export const pool = defineAgent({
  name: 'pool',
  version: '1.0',
  shortText: 'Pool of servers behind one address',
  longText:
    'Spreads the connections to an address over several servers, watches these servers, and sends nobody to one that does ' +
    'not answer. The kernel does it by a table of nftables, or HAProxy, or IPVS: connections that exist stay where they are, ' +
    'whatever changes. Needs Linux, root and the command nft, haproxy or ipvsadm.',
  parameters: PARAMETERS,
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    settingsOf(context);
    await checkCommand(context);
  },

  async monitor(context) {
    if (keeperOf(context).find() === undefined) {
      const present = await Promise.all(everyBalancer(placeOf(context)).map((each) => each.isPresent()));
      if (!present.includes(true)) return 'stopped';
      throw new AgentError('the servers are not watched any more: the process that does it has ended');
    }
    const balancer = balancerOf(context);
    let problem: string | undefined;
    const isWell = async () => {
      problem = (await balancer.isPresent()) ? problemSaid(context) : 'what balances is gone';
      return problem === undefined;
    };
    if (!(await context.waitUntil(isWell, MEND_MS))) throw new AgentError(problem!);
    checkForwarding(context);
    return 'running';
  },

  async start(context) {
    await startKeeper(context);
  },

  async reload(context) {
    await checkCommand(context);
    const keeper = keeperOf(context);
    const found = keeper.find();
    if (found === undefined) throw new AgentError('the process that watches the servers has ended');
    if (isOfVersion3(context)) {
      await keeper.stop({ graceMs: STOP_GRACE_MS });
      await startKeeper(context);
      return;
    }
    if (isTranslating(context)) noteForwarding(context);
    writeSettings(context);
    rmSync(fileOf(context, 'ready'), { force: true });
    process.kill(found.pid, 'SIGHUP');
    await untilBalanced(context, found.pid);
  },

  async stop(context) {
    await keeperOf(context).stop({ graceMs: STOP_GRACE_MS });
    for (const each of everyBalancer(placeOf(context))) await each.remove();
    await stopForwarding(context);
    for (const ending of ['json', 'ready']) rmSync(fileOf(context, ending), { force: true });
    await new PoolBoard(nameOf(context))
      .withdraw()
      .catch((error: Error) => context.log('warn', error.message));
  },
});

async function startKeeper(context: Context): Promise<void> {
  const logFile = fileOf(context, 'log');
  rmSync(fileOf(context, 'ready'), { force: true });
  if (isTranslating(context)) noteForwarding(context);
  writeSettings(context);
  const args = [...FLAGS, keeperScript(), fileOf(context, 'json'), fileOf(context, 'ready')];
  const keeper = keeperOf(context);
  await keeper.start({ command: process.execPath, args, env: context.environment, logFile });
  await untilBalanced(context, keeper.find()?.pid);
}

/** Returns true for a controller still running from release 0.3, which does not confirm reloads. */
function isOfVersion3(context: Context): boolean {
  const settings = JSON.parse(readFileSync(fileOf(context, 'json'), 'utf8')) as Partial<PoolSettings>;
  return settings.backend === undefined;
}

function settingsOf(context: Context): PoolSettings {
  return readSettings(context.parameters, {
    pool: nameOf(context),
    forwardsOnlyPools: forwardsOnlyPools(context),
  });
}

async function checkCommand(context: Context): Promise<void> {
  const { backend } = context.parameters;
  const [command, argument] = COMMANDS[backend];
  const { code } = await context.run(command, [argument]);
  if (code === 127) throw new NotInstalledError(`the command ${command} is missing`);
  if (backend === 'ipvs' && code !== 0)
    throw new NotInstalledError('this kernel has no IPVS: use backend=nftables');
}

/** Waits until the controller has applied its settings, then enables IP forwarding. @throws AgentError */
async function untilBalanced(context: Context, pid: number | undefined): Promise<void> {
  const logFile = fileOf(context, 'log');
  const isReady = await context.waitUntil(() => {
    if (pid === undefined || findProcess(pid) === undefined) throw new AgentError(lastLine(logFile));
    return readText(fileOf(context, 'ready')).startsWith(`${pid}`);
  });
  if (!isReady) throw new AgentError(`the pool does not stand in time; see ${logFile}`);
  const problem = problemSaid(context);
  if (problem !== undefined) throw new AgentError(problem);
  if (isTranslating(context)) startForwarding(context);
  checkForwarding(context);
}

/** Returns the error that the controller currently reports in its ready file. */
function problemSaid(context: Context): string | undefined {
  return /^\d+ (.*)$/s.exec(readText(fileOf(context, 'ready')))?.[1];
}

/** Returns true if the agent manages IP forwarding for this pool, which it does for nftables. */
function isTranslating({ parameters }: Context): boolean {
  return parameters.backend === 'nftables';
}

/** @throws AgentError if the backend needs IP forwarding and it is disabled */
function checkForwarding(context: Context): void {
  const { backend, forwarding } = context.parameters;
  const isNeeded = backend === 'nftables' || (backend === 'ipvs' && forwarding === 'nat');
  const problem = isNeeded ? forwardingProblem(context) : undefined;
  if (problem !== undefined) throw new AgentError(problem);
}

function placeOf(context: Context): BalancerPlace {
  return { pool: nameOf(context), address: context.parameters.ip, files: fileOf(context, '') };
}

function balancerOf(context: Context): Balancer {
  return makeBalancer(context.parameters.backend, placeOf(context));
}

function writeSettings(context: Context): void {
  // Restrict the file's mode, because a check command may contain a password.
  writeFileSync(fileOf(context, 'json'), JSON.stringify(settingsOf(context)), { mode: 0o600 });
}

/** Returns the resource name without the instance number of a globally unique clone. */
function nameOf(context: Context): string {
  return context.instance.replace(/:\d+$/, '');
}

function keeperOf(context: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: fileOf(context, 'pid') });
}

function fileOf(context: Context, ending: string): string {
  return join(context.runFolder, `pool-${context.instance}.${ending}`);
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Returns the last line of the controller's log, without its timestamp. */
function lastLine(logFile: string): string {
  const line = readText(logFile).trim().split('\n').at(-1) ?? '';
  return line.replace(/^\S+Z /, '') || `the pool does not stand; see ${logFile}`;
}

/** Returns the path of the controller script, which is next to this file in the sources and in a build. */
function keeperScript(): string {
  const name = import.meta.url.endsWith('.ts') ? './keeper.ts' : './pool-keeper.mjs';
  return fileURLToPath(new URL(name, import.meta.url));
}
