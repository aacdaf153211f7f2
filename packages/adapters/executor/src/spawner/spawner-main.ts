/**
 * The spawner: a small process that runs programs for the daemon, so that the much larger daemon never blocks in fork.
 * It enforces timeouts itself, even while the daemon is busy or stopped. When stdin closes, the daemon is gone, so the
 * spawner kills the operations in flight, leaves started services running, and exits.
 */
import { dirname } from 'node:path';
import { BACKGROUND_EXIT } from '@holdfast/protocol';
import { AddressWatcher } from './address-watcher.ts';
import { restorePriority } from './cpu-priority.ts';
import { closeInheritedDescriptors } from './inherited-descriptors.ts';
import { LineSplitter } from './line-splitter.ts';
import { limitLogs } from './log-limit.ts';
import { logWarning } from './log-warning.ts';
import { dropOomProtection } from './oom-protection.ts';
import { OperationJournal } from './operation-journal.ts';
import { OperationProcess, type RunningOperation } from './operation-process.ts';
import { type ExitWatcher, PidFileWatcher } from './pid-file-watcher.ts';
import { createPidfdExitWatcher } from './pidfd-exit-watcher.ts';
import { PollingExitWatcher } from './polling-exit-watcher.ts';
import type { Child } from './posix-spawn.ts';
import { hostProcesses, killMarked } from './process-control.ts';
import { ResidentAgent } from './resident-agent.ts';
import {
  type FromSpawner,
  OPERATION_MARK,
  residentMark,
  type SpawnReport,
  type SpawnRequest,
  type ToSpawner,
} from './spawn-protocol.ts';
import { UnfinishedStarts } from './unfinished-starts.ts';

const MAX_FRAME_LENGTH = 4 * 1024 * 1024;
const REAP_POLL_MS = 50;
const REAP_ROUNDS = 60;
/** The daemon replaces a spawner that is not ready within twice this time. */
const ORPHAN_WAIT_MS = 2000;
const ABANDON_GRACE_MS = 1000;
const STUCK_START = {
  error: 'SPAWNER_LOST',
  exitReason: 'a process of an interrupted start cannot be killed, and may still take effect',
  execTimeMs: 0,
  stdout: '',
  stderr: '',
};

type OnDone = (report: SpawnReport) => void;

const running = new Map<number, RunningOperation>();
let exits: ExitWatcher | undefined;
let baseEnvironment: Readonly<Record<string, string>> = {};
const exitWatcher = (): ExitWatcher => (exits ??= createPidfdExitWatcher() ?? new PollingExitWatcher());
const addresses = new AddressWatcher({
  onNextChange: (callback) => exitWatcher().onNextNetworkChange?.(callback) ?? false,
  onLost: (resource) => send({ type: 'processEnded', resource }),
});
const watcher = new PidFileWatcher({
  exitWatcher,
  onExited: send,
  isLocalFile: (pidFile) => dirname(pidFile) === baseEnvironment.HA_RSCTMP,
});
const residents = new Map<string, ResidentAgent>();
let journal: OperationJournal | undefined;
let starts: UnfinishedStarts | undefined;
let isAbandoning = false;
let pending = '';

function send(frame: FromSpawner): void {
  // Batch the frames of one event loop turn into a single write.
  if (pending === '') setImmediate(flush);
  pending += `${JSON.stringify(frame)}\n`;
}

function flush(): void {
  process.stdout.write(pending);
  pending = '';
}

function handle(frame: ToSpawner): void {
  switch (frame.type) {
    case 'base':
      baseEnvironment = frame.env;
      if (frame.journalDirectory !== undefined) {
        journal = new OperationJournal(frame.journalDirectory);
        starts = new UnfinishedStarts(`${frame.journalDirectory}.starts`);
      }
      if (baseEnvironment.HA_RSCTMP !== undefined) void limitLogs(baseEnvironment.HA_RSCTMP);
      killOrphans(performance.now() + ORPHAN_WAIT_MS);
      return;
    case 'keepResident':
      residentOf(frame);
      return;
    case 'cancel':
      running.get(frame.id)?.cancel();
      return;
    case 'reap':
      reap(frame.marks, (survivors) => send({ type: 'reaped', survivors }));
      return;
    case 'watch':
      if ('addresses' in frame) addresses.watch(frame.resource, frame.addresses);
      else if ('pid' in frame) watcher.watchPid(frame.resource, frame.pid);
      else watcher.watch(frame.resource, frame.pidFile, frame.mayBeSupervised);
      return;
    case 'unwatch':
      watcher.forget(frame.resource);
      addresses.forget(frame.resource);
      return;
    case 'run': {
      if (frame.subject && starts?.isStuck(frame.subject.resource)) {
        send({ type: 'done', id: frame.id, ...STUCK_START });
        return;
      }
      const resident = frame.args[0] === 'notify' ? notify : runResident;
      const run = frame.isResident ? resident : supervise;
      running.set(
        frame.id,
        run(frame, (report) => {
          running.delete(frame.id);
          send(report);
        }),
      );
    }
  }
}

function supervise(request: SpawnRequest, onDone: OnDone, child?: Child): RunningOperation {
  const { mark, subject } = request;
  if (child === undefined) journal?.recordPending(mark);
  return new OperationProcess({
    request,
    baseEnvironment,
    control: hostProcesses,
    child,
    onStarted: (pid) => {
      journal?.recordStarted(mark, pid);
      if (subject?.isStart) starts?.record(mark, subject.resource, pid);
    },
    onDone: (report) => {
      journal?.remove(mark);
      // The exit of an abandoned agent does not show that its children have exited.
      if (subject?.isStart && !report.unknown && !isAbandoning) starts?.remove(mark);
      onDone(report);
    },
  });
}

function residentOf({ file, mark }: Pick<SpawnRequest, 'file' | 'mark'>): ResidentAgent {
  const environment = { ...baseEnvironment, [OPERATION_MARK]: residentMark(mark) };
  return residents.getOrInsertComputed(file, () => new ResidentAgent({ file, environment, supervise }));
}

/** A resident process that is killed, as for its memory, is no evidence against the service. */
function runResident(request: SpawnRequest, onDone: OnDone): RunningOperation {
  return residentOf(request).run(request, (report) => {
    if (report.signal === undefined || report.timedOut || report.cancelled || isAbandoning) onDone(report);
    else
      reap([request.mark], (survivors) =>
        onDone({ ...report, [survivors > 0 ? 'unknown' : 'cutShort']: true }),
      );
  });
}

/** Runs a notify. The agent's launcher discards most notifications and defers the others to the background. */
function notify(request: SpawnRequest, onDone: OnDone): RunningOperation {
  const env = { ...request.env, [BACKGROUND_EXIT.variable]: String(BACKGROUND_EXIT.code) };
  return supervise({ ...request, env }, (report) => {
    const isDeferred = report.code === BACKGROUND_EXIT.code;
    if (isDeferred) runResident(request, () => undefined);
    onDone(isDeferred ? { ...report, code: 0 } : report);
  });
}

/** Kills the orphans of an earlier spawner, and reports ready once they are gone or prove unkillable. */
function killOrphans(deadlineMs: number): void {
  const marks = journal?.findOrphans() ?? [];
  if (marks.length > 0) killMarked(marks);
  const stuck = starts?.stuck() ?? [];
  if (marks.length + stuck.length === 0 || performance.now() >= deadlineMs) {
    if (marks.length > 0) logWarning(`cannot kill orphaned operations: ${marks.join(', ')}`);
    send({ type: 'ready' });
    return;
  }
  setTimeout(() => killOrphans(deadlineMs), REAP_POLL_MS);
}

function reap(marks: readonly string[], onDone: (survivors: number) => void, rounds = REAP_ROUNDS): void {
  const survivors = killMarked(marks);
  if (survivors === 0 || rounds === 0) onDone(survivors);
  else setTimeout(() => reap(marks, onDone, rounds - 1), REAP_POLL_MS);
}

function abandonAll(): void {
  isAbandoning = true;
  const inFlight = [...running.values()];
  if (inFlight.length === 0) process.exit(0);
  for (const operation of inFlight) operation.abandon('SIGTERM');
  setTimeout(() => {
    for (const operation of inFlight) operation.abandon('SIGKILL');
    process.exit(0);
  }, ABANDON_GRACE_MS);
}

closeInheritedDescriptors();

restorePriority(process.pid);
const oomError = dropOomProtection();
if (oomError !== undefined) logWarning(oomError);

// Ignore terminal signals: the daemon decides what happens to operations in flight.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});
process.on('SIGHUP', () => {});
process.stdout.on('error', () => {});

const splitter = new LineSplitter({
  maxLineLength: MAX_FRAME_LENGTH,
  onLine: (line) => handle(JSON.parse(line) as ToSpawner),
});
process.stdin.setEncoding('utf8');
process.stdin.on('data', (text: string) => splitter.push(text));
process.stdin.on('end', abandonAll);
process.stdin.on('error', abandonAll);
