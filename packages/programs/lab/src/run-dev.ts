import { existsSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import {
  type DevRecord,
  defaultDevDirectory,
  devDirectory,
  isSupervised,
  readDevRecord,
  signalProcess,
} from '@holdfast/admin';
import { EXIT, HoldfastError } from '@holdfast/model';
import { type DevClusterOptions, MAX_NODES, startDevCluster } from './dev-cluster.ts';
import { cutNode, failResource, healWhenRunning, killNode, pauseNode, resumeNode } from './dev-faults.ts';
import { killNodes } from './dev-supervisor.ts';
import { runTour } from './failover-tour.ts';
import { showLiveStatus } from './live-status.ts';
import {
  enterNamespace,
  findExample,
  injectContainerFault,
  readRunnableExample,
} from './machines/example-commands.ts';
import { bootAndMeasureDowntime } from './machines/measure-downtime.ts';
import { type ExampleRunOptions, type RunnableExample, startExample } from './machines/start-example.ts';
import { openDashboard } from './open-dashboard.ts';
import { clusterHints, exampleHints } from './usage-hints.ts';

const USAGE = `usage: holdfast dev [start]        Start the example cluster on this host and show its live status
       holdfast dev tour           Demonstrate and measure one failover, then stop the cluster
       holdfast dev kill NODE      Kill the daemon of a node (SIGKILL)
       holdfast dev pause NODE     Freeze the daemon of a node (SIGSTOP); undo with resume NODE
       holdfast dev cut NODE       Disconnect a node from the network; undo with heal NODE
       holdfast dev fail RESOURCE  Kill the processes of a resource
       holdfast dev enter PLACE COMMAND   Run a command on a node (n1) or in the client network (client)
       holdfast dev status         Show the live cluster status until Ctrl-C
       holdfast dev stop           Stop the cluster
start resumes the cluster that was stopped in this directory, with its changes; --fresh creates a new one
options: --dir DIR  --fresh  --example NAME  --nodes N  --port PORT
--example hot-standby and the other examples (holdfast example) run in containers with their own IPs and require root;
they do not support pause, resume and fail`;

type Log = (line: string) => void;

/** The shell's conventional exit code for a program interrupted by Ctrl-C. */
const INTERRUPTED = 130;

const FIRST_CLUSTER = 'first-cluster';
/** Overall timeout of a stop. Services and daemons have their own, shorter timeouts. */
const STOP_TIMEOUT_MS = 60_000;
/** Maximum number of containers, which need more resources than plain daemons. */
const MAX_MACHINES = 9;

interface DevFlags {
  readonly dir?: string | undefined;
  readonly example?: string | undefined;
  readonly nodes?: string | undefined;
  readonly port?: string | undefined;
  readonly fresh?: boolean | undefined;
  readonly help?: boolean | undefined;
}

/** Runs a `holdfast dev` command and returns its exit code. @throws HoldfastError */
export async function runDev(args: readonly string[], log: Log): Promise<number> {
  // The command after `enter` has its own options, which must not be parsed here.
  const enter = args.indexOf('enter');
  if (enter >= 0 && args[enter + 1]?.startsWith('-'))
    throw new HoldfastError('USAGE', {
      problem: 'put options before "enter": holdfast dev --dir DIR enter NODE',
    });
  const { words, options } = readArguments(enter < 0 ? args : args.slice(0, enter));
  const [command = enter < 0 ? 'start' : 'enter', subject = ''] = words;
  if (options.help || command === 'help') {
    log(USAGE);
    return EXIT.ok;
  }
  const here = process.cwd();
  const directory = resolve(options.dir ?? defaultDevDirectory(here));
  const isNew = command === 'start' || command === 'tour';
  const runnable = isNew ? readRunnableExample(findExample(options.example ?? FIRST_CLUSTER)) : undefined;
  const clusterDirectory = resolve(options.dir ?? devDirectory(here, runnable ? 'machines' : 'dev'));
  switch (command) {
    case 'start':
      return start(clusterDirectory, options, runnable, log);
    case 'tour':
      // The tour needs a new cluster, so it uses a separate directory and leaves a saved cluster intact.
      return tour(`${clusterDirectory}-tour`, options, runnable, log);
    case 'enter':
      return enterNamespace(readDevRecord(directory), directory, args.slice(enter + 1));
    case 'status':
      await showLiveStatus(readDevRecord(directory).members, log, abortOnInterrupt());
      return EXIT.ok;
    case 'stop':
      return stop(directory, log);
    default:
      return injectFault(command, subject, directory, log);
  }
}

function start(
  directory: string,
  flags: DevFlags,
  runnable: RunnableExample | undefined,
  log: Log,
): Promise<number> {
  if (runnable) {
    const design = exampleOptions(directory, flags, runnable);
    const boot = (signal: AbortSignal) => startExample({ ...design, progress: log, signal });
    return runUntilInterrupted(boot, (_, dashboard) => exampleHints(design, directory, dashboard), log);
  }
  const options = { ...clusterOptions(directory, flags), resume: !flags.fresh };
  log('Starting a development cluster: each node is a real daemon with its own loopback address.');
  const boot = (signal: AbortSignal) => startDevCluster({ ...options, progress: log, signal });
  return runUntilInterrupted(boot, (cluster, dashboard) => clusterHints(cluster, directory, dashboard), log);
}

async function runUntilInterrupted<C extends { readonly record: DevRecord; stop(): Promise<void> }>(
  boot: (signal: AbortSignal) => Promise<C>,
  hintsFor: (cluster: C, dashboard: string) => readonly string[],
  log: Log,
): Promise<number> {
  const interrupted = abortOnInterrupt();
  let cluster: C;
  try {
    cluster = await boot(interrupted);
  } catch (error) {
    if (!interrupted.aborted) throw error;
    log('Interrupted while the cluster was starting.');
    return INTERRUPTED;
  }
  const dashboard = await openDashboard(cluster.record, log);
  for (const line of hintsFor(cluster, dashboard.address)) log(line);
  await showLiveStatus(cluster.record.members, log, interrupted);
  dashboard.end();
  log('Stopping.');
  await cluster.stop();
  return EXIT.ok;
}

/**
 * Signals the cluster's supervisor process and waits for it to exit, so that the directory can be reused. If the
 * supervisor was killed, kills the orphaned daemons directly.
 */
async function stop(directory: string, log: Log): Promise<number> {
  const record = readDevRecord(directory);
  if (!isSupervised(record)) {
    killNodes(record.members);
    rmSync(join(directory, 'cluster.json'), { force: true });
    log('Stopped.');
    return EXIT.ok;
  }
  signalProcess(record.supervisorPid, 'SIGTERM');
  for (const deadlineMs = performance.now() + STOP_TIMEOUT_MS; isSupervised(record); await pause(100)) {
    if (performance.now() < deadlineMs) continue;
    log(
      `Timed out after ${STOP_TIMEOUT_MS / 1000} s: process ${record.supervisorPid} is still stopping the cluster.`,
    );
    return EXIT.timeout;
  }
  log('Stopped.');
  return EXIT.ok;
}

async function tour(
  directory: string,
  flags: DevFlags,
  runnable: RunnableExample | undefined,
  log: Log,
): Promise<number> {
  const interrupted = abortOnInterrupt();
  try {
    if (runnable) {
      await bootAndMeasureDowntime(
        { ...exampleOptions(directory, flags, runnable), signal: interrupted },
        log,
      );
      return EXIT.ok;
    }
    const options = clusterOptions(directory, flags);
    const { violations } = await runTour({ ...options, signal: interrupted }, log);
    return violations.length === 0 ? EXIT.ok : EXIT.unsafe;
  } catch (error) {
    if (!interrupted.aborted) throw error;
    log('Interrupted before the tour finished.');
    return INTERRUPTED;
  }
}

const FAULTS = new Map<string, (record: DevRecord, subject: string, log: Log) => unknown>([
  ['kill', killNode],
  ['pause', pauseNode],
  ['resume', resumeNode],
  ['cut', cutNode],
  ['heal', healWhenRunning],
  ['fail', failResource],
]);

async function injectFault(command: string, subject: string, directory: string, log: Log): Promise<number> {
  const fault = FAULTS.get(command);
  if (!fault || subject === '') {
    log(USAGE);
    return EXIT.usage;
  }
  const record = readDevRecord(directory);
  if (record.machinesPid === undefined) await fault(record, subject, log);
  else await injectContainerFault(record, directory, command, subject);
  log(`${command} ${subject}: done`);
  return EXIT.ok;
}

function exampleOptions(
  directory: string,
  { nodes }: DevFlags,
  runnable: RunnableExample,
): ExampleRunOptions {
  const count = nodes === undefined ? {} : { nodes: numberOf('nodes', nodes, MAX_MACHINES) };
  return { ...runnable, directory, root: installationRoot(), ...count };
}

function clusterOptions(directory: string, flags: DevFlags): DevClusterOptions {
  const root = installationRoot();
  return {
    directory,
    root,
    example: findExample(flags.example ?? FIRST_CLUSTER),
    ...(flags.nodes === undefined ? {} : { nodes: numberOf('nodes', flags.nodes, MAX_NODES) }),
    ...(flags.port === undefined ? {} : { httpPort: numberOf('port', flags.port, 65_000) }),
  };
}

/** @throws HoldfastError USAGE */
function numberOf(flag: string, text: string, most: number): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= most) return value;
  throw new HoldfastError('USAGE', {
    problem: `invalid --${flag} "${text}": expected a number from 1 to ${most}`,
  });
}

/** Finds the directory that contains `packages` and `examples` by searching upwards from this file. */
function installationRoot(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(directory, 'examples/first-cluster'))) {
    const parent = dirname(directory);
    if (parent === directory)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'directory', id: 'examples/first-cluster' });
    directory = parent;
  }
  return directory;
}

/** @throws HoldfastError USAGE */
function readArguments(args: readonly string[]): { words: string[]; options: DevFlags } {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const help = { ...flag, short: 'h' } as const;
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: { dir: text, example: text, nodes: text, port: text, fresh: flag, help },
    });
    return { words: positionals, options: values };
  } catch (error) {
    throw new HoldfastError('USAGE', { problem: (error as Error).message });
  }
}

/** Returns a signal that aborts on a termination request, so that the daemons can be stopped before exit. */
function abortOnInterrupt(): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  // Keep the handlers installed, because a second Ctrl-C would otherwise orphan the daemons.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, abort);
  // Replace the handler that exits immediately on a broken pipe (`| head`).
  process.stdout.removeAllListeners('error').on('error', abort);
  return controller.signal;
}
