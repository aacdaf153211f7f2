import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AgentError,
  defineFenceAgent,
  type FenceContext,
  findByEnvironment,
  findProcess,
  listProcesses,
  parameter,
  pathExists,
  unlessAbsent,
} from '@holdfast/agent-sdk';

const PARAMETERS = {
  directory: parameter.string({
    text: 'Directory of the development cluster',
    longText: 'Contains one subdirectory per node, named after the node.',
    required: true,
  }),
  marker: parameter.string({
    text: 'Value of HOLDFAST_DEV_NODE',
    longText:
      'Value of HOLDFAST_DEV_NODE in the environment of the daemon and of all processes that it started; %n is ' +
      'replaced by the node name. It must be unique among the development clusters on a host.',
    default: '%n',
  }),
  pid_file: parameter.string({
    text: 'PID file of the daemon',
    longText: 'Path relative to the cluster directory; %n is replaced by the node name.',
    default: '%n/state/holdfastd.pid',
  }),
  agent_state: parameter.string({
    text: 'Runtime directory of the agents',
    longText:
      'Path relative to the cluster directory; %n is replaced by the node name. Its PID files identify further ' +
      'processes to kill. Afterwards it is emptied except for logs, as /run is by a reboot.',
    default: '%n/state/agents',
  }),
  switchboard: parameter.string({
    text: 'Socket that controls the power of containers',
    longText:
      'For a cluster whose nodes are systemd containers (holdfast dev --example NAME). If set, fencing uses only ' +
      'this socket.',
  }),
};

type Context = FenceContext<typeof PARAMETERS>;

const MARK = 'HOLDFAST_DEV_NODE';
const TIMEOUT_MS = 15_000;
const POLL_MS = 20;
/** Consecutive empty scans required, because a single scan can miss a process that was just forked. */
const EMPTY_SCANS = 3;

/** Fence agent that powers off a development node by killing its daemon and all that it started. */
export const fenceDev = defineFenceAgent({
  name: 'fence_dev',
  shortText: 'Fence agent for development clusters',
  longText:
    'The nodes of a development cluster are daemons on one host. The off action kills a daemon and all processes ' +
    'that it started, which it finds by environment marker, parent, session and PID file. It succeeds only when ' +
    'none of them is left. The agent writes off or on to the file "power" in the directory of the node, for the ' +
    'program that starts the daemons.',
  parameters: PARAMETERS,

  async off(context, node) {
    const { switchboard } = context.parameters;
    if (switchboard) return void (await sendPowerCommand(switchboard, 'off', node));
    requireNode(context, node);
    if (process.env[MARK] === fill(context.parameters.marker, node)) {
      throw new AgentError(`${node} cannot fence itself`);
    }
    writeFileSync(join(nodeDirectory(context, node), 'power'), 'off\n');
    const endMs = performance.now() + TIMEOUT_MS;
    for (let empty = 0; empty < EMPTY_SCANS;) {
      const living = processesOf(context, node);
      empty = living.size === 0 ? empty + 1 : 0;
      // Send SIGSTOP first, so that no process can fork while the others are being killed.
      for (const signal of ['SIGSTOP', 'SIGKILL'] as const) send(living, signal);
      if (performance.now() > endMs)
        throw new AgentError(`processes of ${node} are still running: ${[...living].join(' ')}`);
      await sleep(POLL_MS);
    }
    clearAgentState(join(context.parameters.directory, fill(context.parameters.agent_state, node)));
  },

  async on(context, node) {
    const { switchboard } = context.parameters;
    if (switchboard) return void (await sendPowerCommand(switchboard, 'on', node));
    requireNode(context, node);
    writeFileSync(join(nodeDirectory(context, node), 'power'), 'on\n');
  },

  async status(context, node) {
    const { switchboard } = context.parameters;
    if (switchboard) return (await sendPowerCommand(switchboard, 'status', node)) === 'off' ? 'off' : 'on';
    requireNode(context, node);
    return processesOf(context, node).size === 0 ? 'off' : 'on';
  },

  async monitor(context) {
    const { directory } = context.parameters;
    if (!pathExists(directory)) throw new AgentError(`${directory} does not exist`);
    // Fencing cannot be confirmed unless all processes can be listed.
    if (findProcess(process.pid) === undefined)
      throw new AgentError('cannot list the processes on this host');
  },

  async list(context) {
    const { directory, pid_file } = context.parameters;
    const depth = pid_file.split('/').indexOf('%n');
    const all = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return depth === 0 ? all.map((entry) => entry.name).sort() : [];
  },
});

/**
 * Sends a power command to the `switchboard` socket, which refuses it if this host is cut off from the network.
 * @throws AgentError unless it succeeds
 */
function sendPowerCommand(path: string, action: 'on' | 'off' | 'status', node: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let response = '';
    const socket = connect(path, () => socket.write(`${action} ${node} ${hostname()}\n`));
    socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error('timed out waiting for a response')));
    socket.on('data', (data) => {
      response += data;
    });
    socket.once('error', (error) => reject(new AgentError(`${path}: ${error.message}`)));
    socket.once('end', () => {
      if (['ok', 'on', 'off'].includes(response)) resolve(response);
      else reject(new AgentError(`${path}: ${response}`));
    });
  });
}

function fill(pattern: string, node: string): string {
  return pattern.replaceAll('%n', node);
}

function nodeDirectory(context: Context, node: string): string {
  return join(context.parameters.directory, node);
}

/** Clears the agents' state, except logs, just as a power loss clears /run. */
function clearAgentState(directory: string): void {
  const names = pathExists(directory) ? readdirSync(directory) : [];
  for (const name of names) {
    if (!name.endsWith('.log')) rmSync(join(directory, name), { recursive: true, force: true });
  }
}

/** Rejects unknown nodes, so that a misspelled name is not reported as powered off. */
function requireNode(context: Context, node: string): void {
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(node)) throw new AgentError(`invalid node name "${node}"`);
  if (!pathExists(nodeDirectory(context, node))) {
    throw new AgentError(`node ${node} not found in ${context.parameters.directory}`);
  }
}

function processesOf(context: Context, node: string): Set<number> {
  const { directory, marker, pid_file, agent_state } = context.parameters;
  const found = new Set(findByEnvironment(MARK, fill(marker, node)));
  const daemon = daemonPid(join(directory, fill(pid_file, node)), found);
  if (daemon !== undefined) found.add(daemon);
  for (const pid of recordedPids(join(directory, fill(agent_state, node)))) found.add(pid);
  const all = listProcesses();
  for (let before = -1; before !== found.size;) {
    before = found.size;
    // The children and session members of a node's process belong to that node too.
    for (const each of all) if (found.has(each.parentPid) || found.has(each.sessionId)) found.add(each.pid);
  }
  found.delete(process.pid);
  return found;
}

/**
 * Returns the daemon's pid. The pid file survives a kill, so a process whose environment lacks the marker has merely
 * reused the pid. If the environment is unreadable, the process counts as the daemon, so that the node is not wrongly
 * reported as off.
 */
function daemonPid(path: string, marked: ReadonlySet<number>): number | undefined {
  const pid = Number(readText(path).trim());
  if (!(pid > 1) || findProcess(pid) === undefined) return undefined;
  if (marked.has(pid)) return pid;
  try {
    readFileSync(`/proc/${pid}/environ`);
    return undefined;
  } catch {
    return pid;
  }
}

/** Returns the live pids from the agents' pid files, which include the start time to detect pid reuse. */
function recordedPids(directory: string): number[] {
  const names = pathExists(directory) ? readdirSync(directory) : [];
  const files = names.filter((name) => name.endsWith('.pid'));
  return files.flatMap((name) => {
    const [pid = '', ...startedAt] = readText(join(directory, name)).trim().split('\n');
    const found = startedAt.length > 0 && Number(pid) > 1 ? findProcess(Number(pid)) : undefined;
    return found !== undefined && found.startedAt === startedAt.join('\n') ? [found.pid] : [];
  });
}

function readText(path: string): string {
  return unlessAbsent(() => readFileSync(path, 'utf8')) ?? '';
}

function send(pids: ReadonlySet<number>, signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already exited.
    }
  }
}
