import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, DaemonReport, StatusReport } from '@holdfast/client';
import { type PcsDaemons, usageError } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import { outlastElection } from '@holdfast/protocol';
import { configuredName } from './daemon-settings-file.ts';
import { startInstalledDaemon } from './prepare-machine.ts';
import { waitForShutdown } from './wait-for-shutdown.ts';

const POLL_MS = 300;
/** The errors of a socket that exists, so that its daemon may well be running. */
const DENIED = ['EACCES', 'EPERM'];
/** How long nodes may take to come online if `--wait` gives no time. */
const ONLINE_MS = 60_000;
/** A node that has no quorum after this time is waiting for other nodes to be started. */
const QUORUM_MS = 15_000;
/** More than any reasonable sum of stop timeouts. */
const EXIT_MS = 3_600_000;

/** What `pcs cluster start` and `stop` need from the command. */
export interface DaemonControl {
  readonly client: ControlClient;
  /** The value of `--wait=SECONDS`. */
  readonly waitMs: number | undefined;
  readonly log: (line: string) => void;
}

/**
 * Implements `pcs cluster start`. Only the local daemon can be started, because nothing listens on a stopped node, so
 * the command waits for any other node that it names. @throws HoldfastError NOT_CONNECTED, NO_SUCH_OBJECT, TIMEOUT
 */
export async function startNodes({ nodes }: PcsDaemons, control: DaemonControl): Promise<void> {
  const { client, log } = control;
  const running = await localDaemon(client);
  const self = running?.name ?? configuredName();
  if (namesNode(nodes, self) && (running === undefined || running.state === 'stopping')) {
    if (running) await waitForExit(control);
    await startInstalledDaemon(client);
    log(`${self}: the daemon is running`);
  }
  const timing = (await localDaemon(client))?.timing;
  const waitMs = control.waitMs ?? outlastElection(ONLINE_MS, timing);
  const beganMs = performance.now();
  for (;;) {
    const status = await client.status().catch(ignoreWhileStarting);
    const absent = status && namedNodes(status, nodes).filter(({ state }) => state !== 'online');
    if (absent?.length === 0)
      return log(`online: ${nodes === 'all' ? 'all nodes' : nodes.join(' ') || self}`);
    const elapsedMs = performance.now() - beganMs;
    const isAlone =
      nodes !== 'all' && status?.quorate === false && absent?.every(({ name }) => name === self);
    if (isAlone && elapsedMs > Math.min(outlastElection(QUORUM_MS, timing), waitMs))
      return log(`${self} has no quorum, and runs no resources until more nodes are started`);
    if (elapsedMs > waitMs) {
      const names = absent?.map(({ name }) => name).join(', ') ?? self;
      const problem = `not online: ${names}; a daemon can be started only on its own host, so run this command on each`;
      throw new HoldfastError('TIMEOUT', {
        operation: 'the start of the cluster',
        timeoutMs: waitMs,
        problem,
      });
    }
    await sleep(POLL_MS);
  }
}

/**
 * Implements `pcs cluster stop` with `stop`, which runs `holdfast cluster stop`. Returns when the local daemon has
 * exited, so that a start can follow. @throws HoldfastError NOT_CONNECTED, NO_SUCH_OBJECT, USAGE, TIMEOUT
 */
export async function stopNodes(
  { nodes }: PcsDaemons,
  control: DaemonControl,
  stop: (argv: readonly string[]) => Promise<unknown>,
): Promise<unknown> {
  const { client, log } = control;
  const running = await localDaemon(client);
  if (!running && (nodes === 'all' || nodes.every((each) => each === configuredName()))) {
    // Ansible's modules take the words "not currently running" to mean that there was nothing to stop.
    const problem = 'the cluster is not currently running on this node; the state of other nodes is unknown';
    throw new HoldfastError('NOT_CONNECTED', { socket: client.socketPath, problem });
  }
  if (nodes === 'all') return stop(['--all']);
  const status = await client.status();
  const other = namedNodes(status, nodes).find(
    ({ name, state }) => name !== status.answeredBy && state !== 'offline' && state !== 'fenced',
  );
  if (other)
    throw usageError(
      `${other.name} can be stopped only on its own host, or with --all; instead: run "pcs cluster stop" on ${other.name}`,
    );
  if (!namesNode(nodes, status.answeredBy)) return log(`already stopped: ${nodes.join(' ')}`);
  return stop([`--wait=${control.waitMs || EXIT_MS}ms`]);
}

/** Returns the local daemon's report, or undefined if it is not running. */
async function localDaemon(client: ControlClient): Promise<DaemonReport | undefined> {
  try {
    return await client.daemon();
  } catch (error) {
    const isUnreachable = error instanceof HoldfastError && error.code === 'NOT_CONNECTED';
    if (isUnreachable && !DENIED.includes(String(error.details.errno))) return undefined;
    throw error;
  }
}

function ignoreWhileStarting(error: unknown): undefined {
  if (error instanceof HoldfastError && ['MEMBER_STARTING', 'NO_LEADER', 'TIMEOUT'].includes(error.code))
    return undefined;
  throw error;
}

function namesNode(nodes: PcsDaemons['nodes'], self: string | undefined): boolean {
  return nodes === 'all' || nodes.length === 0 || nodes.some((each) => each === self);
}

/** Returns the reports of the named nodes. @throws HoldfastError NO_SUCH_OBJECT */
function namedNodes(status: StatusReport, nodes: PcsDaemons['nodes']): StatusReport['nodes'] {
  if (nodes === 'all') return status.nodes;
  return (nodes.length > 0 ? nodes : [status.answeredBy]).map((id) => {
    const found = status.nodes.find(({ name }) => name === id);
    if (!found) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id });
    return found;
  });
}

async function waitForExit({ client, waitMs: timeoutMs = EXIT_MS }: DaemonControl): Promise<void> {
  const { ended } = await waitForShutdown(client, { withinMs: timeoutMs, log: () => undefined });
  const problem = 'the daemon is still running';
  if (!ended) throw new HoldfastError('TIMEOUT', { operation: 'the stop of this node', timeoutMs, problem });
}
