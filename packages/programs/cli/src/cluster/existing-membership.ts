import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, DaemonReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { formatTiming, isSameTiming } from '@holdfast/protocol';
import type { LocalNodeSettings } from './daemon-settings-file.ts';
import { hasAddresses } from './prepare-machine.ts';

/** The result of `cluster init` and `cluster join`. */
export interface MembershipResult extends DaemonReport {
  /** False if the node was already a running member of the cluster. */
  readonly changed: boolean;
}

/** What the arguments of `cluster init` or `cluster join` ask for. */
export interface RequestedMembership extends LocalNodeSettings {
  readonly clusterName: string;
  /** Known only from a join token. */
  readonly clusterUuid?: string;
}

const START_MS = 10_000;
const POLL_MS = 200;

/**
 * Checks that a node that is already in a cluster is what the arguments ask for, and returns its report.
 * @throws HoldfastError ALREADY_A_MEMBER naming the differences, MEMBER_STARTING, USAGE if the daemon is stopping
 */
export async function confirmMembership(
  client: ControlClient,
  found: DaemonReport,
  requested: RequestedMembership,
): Promise<DaemonReport> {
  const untilMs = performance.now() + START_MS;
  // A daemon that is still starting knows the name of its cluster, but not the UUID.
  for (let report = found; ; report = await client.daemon()) {
    const cluster = report.clusterName ?? '';
    const problem = differences(report, requested).join('; ');
    if (problem !== '') throw new HoldfastError('ALREADY_A_MEMBER', { cluster, problem });
    if (report.state === 'member') return report;
    if (report.state === 'stopping')
      throw new HoldfastError('USAGE', {
        problem: 'the daemon is shutting down: run this command again after it has exited',
      });
    if (performance.now() > untilMs)
      throw new HoldfastError('MEMBER_STARTING', { cluster, problem: 'see systemctl status holdfastd' });
    await sleep(POLL_MS);
  }
}

function differences(report: DaemonReport, requested: RequestedMembership): string[] {
  const { clusterName, clusterUuid, name, addresses, timing } = requested;
  const found: string[] = [];
  if (clusterUuid !== undefined) {
    if (report.clusterUuid !== null && report.clusterUuid !== clusterUuid)
      found.push(
        `the token is for another cluster, ${clusterName} (${clusterUuid}, not ${report.clusterUuid})`,
      );
  } else if (report.clusterName !== clusterName)
    found.push(`the cluster is named ${report.clusterName}, not ${clusterName}`);
  if (name !== undefined && name !== report.name)
    found.push(`this node is named ${report.name}, not ${name}`);
  if (addresses !== undefined && !hasAddresses(report, addresses))
    found.push(`this node is at ${report.addresses.join(' and ')}, not at ${addresses.join(' and ')}`);
  if (timing && report.timing && !isSameTiming(report.timing, timing))
    found.push(
      `this node has ${formatTiming(report.timing)}; to change the timing of an existing cluster, run: ` +
        `holdfast cluster timing --detection-timeout ${timing.detectionTimeoutMs}ms`,
    );
  return found;
}
