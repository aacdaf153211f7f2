import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ControlClient, type DaemonReport, DEFAULT_SOCKET, type MemberTiming } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { DEFAULT_TIMING, formatTiming, isSameTiming } from '@holdfast/protocol';
import {
  isConfigured,
  LOCAL_CONFIGURATION,
  type LocalNodeSettings,
  shortHostname,
  writeLocalConfiguration,
} from './daemon-settings-file.ts';

const UNIT = 'holdfastd.service';
/** Timeout for the daemon to start. It reads its store first, which takes seconds on a slow disk. */
const START_MS = 30_000;
const POLL_MS = 200;
/** The default port of a cluster link. */
export const LINK_PORT = 7420;

export interface PrepareOptions {
  readonly client: ControlClient;
  /** The node settings that the user specified. */
  readonly given: Omit<LocalNodeSettings, 'timing'>;
  /** Detects this node's addresses if none are specified or configured. */
  readonly findAddresses: () => Promise<readonly string[]>;
  /** The timing that the daemon must have, unless the node is already in a cluster. */
  readonly timing?: MemberTiming | undefined;
  /** Called for each change to the settings or to the daemon, and for nothing else. */
  readonly log: (...lines: string[]) => void;
}

/**
 * Ensures that the local daemon is running, and returns its report. Writes the local configuration if there is none, or
 * if other settings are given and the node is in no cluster yet, and starts the daemon through systemd.
 * @throws HoldfastError NOT_CONNECTED if the daemon fails to start or cannot be started from here, USAGE if it cannot
 * be given the settings
 */
export async function prepareMachine(options: PrepareOptions): Promise<DaemonReport> {
  const { client, timing, log } = options;
  // Only a running daemon knows if this node is a member, whose timing must not change.
  const report = await ensureRunning(options);
  if (timing === undefined || report.clusterName !== null) return report;
  if (report.timing && isSameTiming(report.timing, timing)) return report;
  const isInstalled = client.socketPath === DEFAULT_SOCKET && isConfigured();
  if (!isInstalled || process.getuid?.() !== 0 || report.state !== 'waiting')
    throw otherTimingError(report, timing);
  writeLocalConfiguration({ timing });
  log(`set ${formatTiming(timing)} in ${LOCAL_CONFIGURATION}`);
  const restarted = await startDaemon(client, ['restart']);
  if (!restarted) throw noResponseError();
  // The unit may have been changed to read another file.
  if (restarted.timing && !isSameTiming(restarted.timing, timing)) throw otherTimingError(restarted, timing);
  return restarted;
}

function otherTimingError(report: DaemonReport, wanted: MemberTiming): HoldfastError {
  const found = report.timing ? `runs with ${formatTiming(report.timing)}` : 'does not report its timing';
  const problem =
    `the daemon ${found}: set ${formatTiming(wanted)} in its settings file, restart it, ` +
    'and run this command again';
  return new HoldfastError('USAGE', { problem });
}

/** Starts the daemon with the given name and addresses. Writes the timing only to a new file. */
async function ensureRunning(options: PrepareOptions): Promise<DaemonReport> {
  const { client, given, findAddresses, timing, log } = options;
  const found = await queryDaemon(client);
  if ('state' in found && isSettled(found, given)) return found;
  // A daemon on a non-default socket was started manually and has its configuration elsewhere.
  if (client.socketPath !== DEFAULT_SOCKET) {
    if (found instanceof HoldfastError) throw found;
    throw new HoldfastError('USAGE', { problem: '--node and --address apply only to the installed daemon' });
  }
  if (found instanceof HoldfastError && found.code !== 'NOT_CONNECTED') throw found;
  if (process.getuid?.() !== 0)
    throw notStartedError('only root can configure this host and start its daemon');
  const isNew = !isConfigured();
  const isGiven = given.name !== undefined || given.addresses !== undefined;
  if (found instanceof HoldfastError && !isNew) {
    // Start the daemon before changing settings: only it knows if this node is a member, which must keep them.
    const report = await startDaemon(client);
    if (report && isSettled(report, given)) {
      log(STARTED);
      return report;
    }
    if (!isGiven) throw noResponseError();
  }
  const name = given.name ?? (isNew ? shortHostname() : undefined);
  const addresses = given.addresses ?? (isNew ? await findAddresses() : undefined);
  // Omit the default, as on a node that was set up without any timing.
  const isDefault = isSameTiming(timing ?? DEFAULT_TIMING, DEFAULT_TIMING);
  writeLocalConfiguration({ name, addresses, timing: isNew && !isDefault ? timing : undefined });
  const facts = [name, addresses && `at ${addresses.join(' and ')}`].filter(Boolean).join(', ');
  log(
    `this node is ${facts} (saved in ${LOCAL_CONFIGURATION}); ` +
      'to override, use --node, and --address once per network',
  );
  const started = await startDaemon(client);
  if (!started) throw noResponseError();
  log(STARTED);
  return started;
}

const STARTED = 'the daemon is running and enabled at boot';

/** Returns true if the node is already a member, or is waiting to join with the given name and addresses. */
export function isSettled(
  { state, ...report }: DaemonReport,
  { name, addresses }: LocalNodeSettings,
): boolean {
  if (state !== 'waiting') return true;
  return (
    (name ?? report.name) === report.name && (addresses === undefined || hasAddresses(report, addresses))
  );
}

/** Returns true if the daemon has exactly these addresses, each given as `IP` or `IP:PORT`. */
export function hasAddresses(report: Pick<DaemonReport, 'addresses'>, addresses: readonly string[]): boolean {
  const isSame = (address: string, at: number): boolean =>
    [address, `${address}:${LINK_PORT}`, `[${address}]:${LINK_PORT}`].includes(report.addresses[at] ?? '');
  return addresses.length === report.addresses.length && addresses.every(isSame);
}

async function queryDaemon(client: ControlClient): Promise<DaemonReport | HoldfastError> {
  try {
    return await client.daemon();
  } catch (error) {
    if (error instanceof HoldfastError) return error;
    throw error;
  }
}

/** Starts the daemon of a configured host, without enabling it at boot. @throws HoldfastError NOT_CONNECTED, USAGE */
export async function startInstalledDaemon(client: ControlClient): Promise<void> {
  if (client.socketPath !== DEFAULT_SOCKET)
    throw new HoldfastError('USAGE', {
      problem: `no daemon listens at ${client.socketPath}, and only the installed daemon can be started`,
    });
  if (!isConfigured())
    throw notStartedError(
      'this host is in no cluster: run "holdfast cluster init" or "holdfast cluster join"',
    );
  if (!(await startDaemon(client, ['restart']))) throw noResponseError();
}

/** Restarts the daemon and waits for its first response. Returns undefined if there is none. */
async function startDaemon(
  client: ControlClient,
  verbs = ['enable', 'restart'],
): Promise<DaemonReport | undefined> {
  if (!existsSync('/run/systemd/system')) {
    throw notStartedError(
      'systemd is not running: start or restart "holdfastd" with the init system of this host, then run this command again',
    );
  }
  for (const verb of verbs) {
    const done = spawnSync('systemctl', ['--quiet', verb, UNIT], { encoding: 'utf8' });
    if (done.status !== 0) throw notStartedError((done.stderr || String(done.error)).trim());
  }
  const untilMs = performance.now() + START_MS;
  while (performance.now() < untilMs && !hasFailed()) {
    const found = await queryDaemon(client);
    if ('state' in found) return found;
    await sleep(POLL_MS);
  }
  return undefined;
}

/** Returns true if the unit has failed. systemd does not restart a daemon that rejects its configuration. */
function hasFailed(): boolean {
  const { stdout } = spawnSync('systemctl', ['is-active', UNIT], { encoding: 'utf8' });
  return stdout.trim() === 'failed';
}

/** Returns the daemon's last journal lines, which explain its exit. Avoids `-u`, which adds systemd's lines. */
function lastJournalLines(): string {
  const journalArgs = ['_SYSTEMD_UNIT=holdfastd.service', '-n', '3', '-o', 'cat'];
  const { stdout } = spawnSync('journalctl', journalArgs, { encoding: 'utf8' });
  return (stdout ?? '').trim().replaceAll('\n', '; ') || 'see journalctl -u holdfastd';
}

function noResponseError(): HoldfastError {
  return notStartedError(`the daemon was started but is not responding: ${lastJournalLines()}`);
}

function notStartedError(problem: string): HoldfastError {
  return new HoldfastError('NOT_CONNECTED', { socket: DEFAULT_SOCKET, problem });
}
