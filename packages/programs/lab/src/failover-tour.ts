import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusReport } from '@holdfast/client';
import { HoldfastError, isFenceAgent } from '@holdfast/model';
import { type DevCluster, type DevClusterOptions, startDevCluster } from './dev-cluster.ts';
import { clientOf, killNode } from './dev-faults.ts';
import { type Timeline, TimelineRecorder } from './failover-timeline.ts';
import { findOverlappingInstances, type PollSample, ServicePoller } from './service-poller.ts';
import { statusLines } from './status-line.ts';
import { waitUntil } from './wait-until.ts';

export interface TourResult {
  readonly victim: string;
  readonly survivor: string;
  readonly timeline: Timeline;
  /** Time from the fault to the old instance's last response. The next field is to the new instance's first. */
  readonly lastOldAnswerMs: number;
  readonly firstNewAnswerMs: number;
  /** Evidence that two instances ran at once. Must be empty. */
  readonly violations: readonly string[];
}

/** The resource whose node is killed and whose instances are checked for overlap. */
const SERVICE = 'web';
const STEP_TIMEOUT_MS = 60_000;

/** Demonstrates a failover and measures it from a client's viewpoint. Stops the cluster afterwards. */
export async function runTour(options: DevClusterOptions, log: (line: string) => void): Promise<TourResult> {
  log('Starting a cluster of real daemons, joined as in production.');
  const startMs = performance.now();
  const cluster = await startDevCluster({ ...options, progress: (line) => log(`  ${line}`) });
  const poller = new ServicePoller({ endpoint: cluster.record.endpoint });
  try {
    poller.start();
    const before = await waitForService(cluster, poller, options.signal);
    log(
      `The web service is responding at http://${cluster.record.endpoint}/ after ` +
        `${Math.round(performance.now() - startMs)} ms:`,
    );
    for (const line of statusLines(before)) log(`  ${line}`);
    const result = await killAndWatch(cluster, poller, before, { log, signal: options.signal });
    report(result, log);
    return result;
  } finally {
    await poller.stop();
    await cluster.stop();
  }
}

async function waitForService(
  cluster: DevCluster,
  poller: ServicePoller,
  signal: AbortSignal | undefined,
): Promise<StatusReport> {
  const operation = 'the first start of the web service';
  return waitUntil({ operation, timeoutMs: STEP_TIMEOUT_MS, signal }, async () => {
    const status = await anyStatus(cluster);
    const services = status.resources.filter((resource) => !isFenceAgent(resource.agent));
    const settled = services.length > 0 && services.every((resource) => resource.role === 'Started');
    return settled && poller.lastResponse && status.transition?.state !== 'running' ? status : undefined;
  });
}

async function killAndWatch(
  cluster: DevCluster,
  poller: ServicePoller,
  before: StatusReport,
  { log, signal }: { readonly log: (line: string) => void; readonly signal: AbortSignal | undefined },
): Promise<TourResult> {
  const victim = before.resources.find((resource) => resource.id === SERVICE)?.nodes[0];
  if (!victim) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'running resource', id: SERVICE });
  const oldStartId = poller.lastResponse?.identity?.startId;
  const observer = cluster.record.members.find((member) => member.name !== victim);
  if (!observer) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: `other than ${victim}` });
  log(`Killing the daemon on ${victim} with SIGKILL. Its resources keep running, as after a crash.`);
  log('The others tolerate 5 s of silence, in case the daemon is restarted.');
  const faultMs = performance.now();
  const recorder = new TimelineRecorder({ victim, resource: SERVICE, faultMs, faultWallMs: Date.now() });
  killNode(cluster.record, victim);
  const stop = new AbortController();
  const watching = watchInto(recorder, observer, stop.signal);
  const found = await waitUntil(
    { operation: 'the failover of the web service', timeoutMs: STEP_TIMEOUT_MS, intervalMs: 10, signal },
    () => firstNewResponse(poller.samples, faultMs, oldStartId),
  );
  await waitUntil(
    { operation: `the rejoin of ${victim}`, timeoutMs: STEP_TIMEOUT_MS, signal },
    () => recorder.timeline.rejoined,
  );
  // The killed node is running again, so wait briefly for a duplicate instance to appear.
  await sleep(1_000);
  stop.abort();
  await watching;
  const old = poller.samples.filter((sample) => sample.identity?.startId === oldStartId).at(-1);
  return {
    victim,
    survivor: found.identity?.node ?? '',
    timeline: recorder.timeline,
    lastOldAnswerMs: Math.round((old?.atMs ?? faultMs) - faultMs),
    firstNewAnswerMs: Math.round(found.atMs - faultMs),
    violations: [...findOverlappingInstances(poller.samples), ...lockViolations(cluster)],
  };
}

function firstNewResponse(
  samples: readonly PollSample[],
  faultMs: number,
  oldStartId: string | undefined,
): PollSample | undefined {
  return samples.find(
    (sample) => sample.atMs > faultMs && sample.identity !== null && sample.identity.startId !== oldStartId,
  );
}

async function watchInto(
  recorder: TimelineRecorder,
  member: Parameters<typeof clientOf>[0],
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      recorder.observe(await clientOf(member).status({ timeoutMs: 1_000, signal }));
    } catch {
      // Ignore the error; the next poll retries.
    }
    await sleep(10);
  }
}

async function anyStatus(cluster: DevCluster): Promise<StatusReport> {
  const member = cluster.record.members[0];
  if (!member) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: 'of the development cluster' });
  return clientOf(member).status();
}

/** Returns the service's own records of starts that found its file lock held by another instance. */
function lockViolations(cluster: DevCluster): string[] {
  const path = join(cluster.record.dataDirectory, 'web', 'violations');
  return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
}

function report(result: TourResult, log: (line: string) => void): void {
  const { timeline, victim, survivor } = result;
  const row = (atMs: number | undefined, what: string): void =>
    log(`  ${atMs === undefined ? '      -' : String(atMs).padStart(7)} ms  ${what}`);
  log('Failover timeline:');
  row(0, `${victim}: daemon killed with SIGKILL`);
  row(timeline.detected, `the other nodes detect that ${victim} is lost`);
  row(timeline.fencingAsked, `fencing of ${victim} starts`);
  row(result.lastOldAnswerMs, 'last response from the old instance to the client');
  row(timeline.fencingProven, `${victim} was fenced; the fencing confirmation is committed`);
  row(timeline.started, `the web service started on ${survivor}`);
  row(result.firstNewAnswerMs, `first response from the new instance on ${survivor} to the client`);
  row(timeline.rejoined, `${victim} rebooted and rejoined the cluster`);
  log(`Downtime: ${Math.max(0, result.firstNewAnswerMs - Math.max(0, result.lastOldAnswerMs))} ms.`);
  if (result.violations.length === 0)
    log('No split brain: neither the client nor the file lock detected a second instance.');
  for (const violation of result.violations) log(`SPLIT BRAIN, two instances ran at once: ${violation}`);
}
