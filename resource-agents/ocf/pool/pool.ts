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
  unlessAbsent,
} from '@holdfast/agent-sdk';
import { unsafeForRoot } from '@holdfast/executor/host';
import { resourceIdOf } from '@holdfast/model';
import { readPoolPorts } from '@holdfast/pool';
import { PoolRegistry } from '../../shared/pool/pool-registry.ts';
import { KILLED_CODE, ToolError } from '../../shared/processes/run-tool.ts';
import type { Balancer, PoolIdentity } from './balancer.ts';
import { deleteUdpFlows } from './conntrack.ts';
import { withHostLock } from './host-lock.ts';
import {
  forwardingProblem,
  forwardsOnlyPools,
  recordForwardingState,
  restrictionProblem,
  startForwarding,
  stopForwarding,
} from './ip-forwarding.ts';
import { everyBalancer, makeBalancer } from './make-balancer.ts';
import { PARAMETERS } from './pool-parameters.ts';
import type { Backend, PoolSettings } from './pool-settings.ts';
import { readSettings } from './read-settings.ts';

type Context = AgentContext<typeof PARAMETERS>;

const FLAGS = ['--max-semi-space-size=1', '--max-old-space-size=64', '--no-warnings'];
const STOP_GRACE_MS = 1000;
/** Time that a monitor gives the controller to repair outside changes before it reports a failure. */
const REPAIR_WAIT_MS = 3000;
/** Each backend's command, with harmless arguments for testing that it works. */
const COMMANDS: Readonly<Record<Backend, readonly [string, ...string[]]>> = {
  nftables: ['nft', '--version'],
  haproxy: ['haproxy', '-v'],
  // Without --numeric, a slow name server would time the command out.
  ipvs: ['ipvsadm', '--save', '--numeric'],
};

/** Resource agent for a load-balanced pool of servers behind one virtual IP. */
export const pool = defineAgent({
  name: 'pool',
  version: '1.0',
  shortText: 'Load-balanced pool of servers behind a virtual IP',
  longText:
    'Balances the connections to a virtual IP across several servers, runs health checks on them, and sends ' +
    'no new connections to a server that is down. The load balancer is nftables, HAProxy or IPVS. Established ' +
    'connections stay on their server when the pool changes. Requires Linux, root privileges and the command ' +
    'nft, haproxy or ipvsadm.',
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
    if (controllerProcess(context).find() === undefined) {
      const present = await Promise.all(everyBalancer(poolIdentity(context)).map((each) => each.isPresent()));
      if (!present.includes(true)) return 'stopped';
      throw new AgentError('the pool controller process has exited: health checks are no longer running');
    }
    const balancer = balancerOf(context);
    let problem: string | undefined;
    const isHealthy = async () => {
      problem = await balancer
        .isPresent()
        .then((isPresent) => (isPresent ? reportedProblem(context) : 'the load balancer is no longer active'))
        .catch((error: Error) => error.message);
      return problem === undefined;
    };
    if (!(await context.waitUntil(isHealthy, REPAIR_WAIT_MS))) throw new AgentError(problem!);
    await checkForwarding(context);
    return 'running';
  },

  async start(context) {
    await startController(context);
  },

  async reload(context) {
    await checkCommand(context);
    const found = controllerProcess(context).find();
    if (found === undefined) throw new AgentError('the pool controller process has exited');
    await writeSettings(context);
    rmSync(fileOf(context, 'ready'), { force: true });
    process.kill(found.pid, 'SIGHUP');
    await untilBalanced(context, found.pid);
  },

  async stop(context) {
    await controllerProcess(context).stop({ graceMs: STOP_GRACE_MS });
    for (const each of everyBalancer(poolIdentity(context))) await each.remove();
    // Forwarding that stays enabled does not keep the pool running, and a failed stop would get the node fenced.
    await stopForwarding(context).catch((error: Error) => context.log('warn', error.message));
    if (tracksUdpFlows(context)) await endUdpFlows(context);
    for (const suffix of ['json', 'ready']) rmSync(fileOf(context, suffix), { force: true });
    await new PoolRegistry(nameOf(context))
      .withdraw()
      .catch((error: Error) => context.log('warn', error.message));
  },
});

async function startController(context: Context): Promise<void> {
  const logFile = fileOf(context, 'log');
  rmSync(fileOf(context, 'ready'), { force: true });
  await writeSettings(context);
  const args = [...FLAGS, controllerScript(), fileOf(context, 'json'), fileOf(context, 'ready')];
  const controller = controllerProcess(context);
  await controller.start({ command: process.execPath, args, env: context.environment, logFile });
  await untilBalanced(context, controller.find()?.pid);
}

function settingsOf(context: Context): PoolSettings {
  return readSettings(context.parameters, {
    pool: nameOf(context),
    forwardsOnlyPools: forwardsOnlyPools(context),
  });
}

async function checkCommand(context: Context): Promise<void> {
  const { backend, check, check_ask } = context.parameters;
  const unsafe = check === 'command' && (await unsafeForRoot(check_ask ?? ''));
  if (unsafe) throw new NotInstalledError(unsafe);
  const [command, ...args] = COMMANDS[backend];
  const result = await context.run(command, args, { timeoutMs: context.remainingMs });
  const { code } = result;
  if (code === KILLED_CODE) throw new ToolError(command, result);
  if (code === 127) throw new NotInstalledError(`cannot find the command ${command}`);
  if (backend === 'ipvs' && code !== 0)
    throw new NotInstalledError('IPVS is not available in this kernel: use backend=nftables');
}

function tracksUdpFlows({ parameters }: Context): boolean {
  return parameters.backend === 'nftables' && parameters.protocol === 'udp';
}

/** Deletes a stopped pool's UDP flows, which the kernel keeps translating while any other NAT table exists. */
async function endUdpFlows(context: Context): Promise<void> {
  const { ip, port } = context.parameters;
  const service = { address: ip, protocol: 'udp', ports: readPoolPorts(port) ?? [] };
  // Only log an error, because a failed stop would get the node fenced.
  await deleteUdpFlows(service, []).catch((error: Error) => context.log('warn', error.message));
}

/** Waits until the controller has applied its settings, then enables IP forwarding. @throws AgentError */
async function untilBalanced(context: Context, pid: number | undefined): Promise<void> {
  const logFile = fileOf(context, 'log');
  const isReady = await context.waitUntil(() => {
    if (pid === undefined || findProcess(pid) === undefined) throw new AgentError(lastLine(logFile));
    return readText(fileOf(context, 'ready')).startsWith(`${pid}`);
  });
  if (!isReady) throw new AgentError(`timed out waiting for the pool to become ready; see ${logFile}`);
  const problem = reportedProblem(context);
  if (problem !== undefined) throw new AgentError(problem);
  if (managesForwarding(context)) await startForwarding(context);
  await checkForwarding(context);
}

/** Returns the error that the controller currently reports in its ready file. */
function reportedProblem(context: Context): string | undefined {
  return /^\d+ (.*)$/s.exec(readText(fileOf(context, 'ready')))?.[1];
}

function managesForwarding({ parameters }: Context): boolean {
  return parameters.backend === 'nftables';
}

/** @throws AgentError if the backend needs IP forwarding and it is disabled, or restricted to other pools */
async function checkForwarding(context: Context): Promise<void> {
  const { backend, forwarding } = context.parameters;
  const isIpvsNat = backend === 'ipvs' && forwarding === 'nat';
  if (backend !== 'nftables' && !isIpvsNat) return;
  const problem = forwardingProblem(context) ?? (isIpvsNat ? await restrictionProblem(context) : undefined);
  if (problem !== undefined) throw new AgentError(problem);
}

function poolIdentity(context: Context): PoolIdentity {
  return { pool: nameOf(context), address: context.parameters.ip, files: fileOf(context, '') };
}

function balancerOf(context: Context): Balancer {
  return makeBalancer(context.parameters.backend, poolIdentity(context));
}

/** Writes the controller's settings, which include whether IP forwarding must be restricted to pools. */
async function writeSettings(context: Context): Promise<void> {
  // Once the settings name nftables, a stop needs a working `nft`.
  if (context.parameters.backend === 'nftables') await context.runChecked('nft', ['list', 'tables']);
  await withHostLock(context.runFolder, async () => {
    if (managesForwarding(context)) recordForwardingState(context);
    // Restrict the file's mode, because a check command may contain a password.
    writeFileSync(fileOf(context, 'json'), JSON.stringify(settingsOf(context)), { mode: 0o600 });
  });
}

function nameOf(context: Context): string {
  return resourceIdOf(context.instance);
}

function controllerProcess(context: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: fileOf(context, 'pid') });
}

function fileOf(context: Context, suffix: string): string {
  return join(context.runFolder, `pool-${context.instance}.${suffix}`);
}

function readText(path: string): string {
  return unlessAbsent(() => readFileSync(path, 'utf8')) ?? '';
}

function lastLine(logFile: string): string {
  const line = readText(logFile).trim().split('\n').at(-1) ?? '';
  return line.replace(/^\S+Z /, '') || `the pool controller process has exited; see ${logFile}`;
}

/** Returns the path of the controller script, which is next to this file in the sources and in a build. */
function controllerScript(): string {
  const name = import.meta.url.endsWith('.ts') ? './keeper.ts' : './pool-keeper.mjs';
  return fileURLToPath(new URL(name, import.meta.url));
}
