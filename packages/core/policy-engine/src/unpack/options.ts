import {
  type ClusterInformation,
  integerOr,
  isTrue,
  OPTION_DEFAULTS,
  type OptionName,
  optionValue,
  parseDurationMs,
  type ReferenceIndex,
  type RuleContext,
  resolveOptions,
} from '@holdfast/model';
import type { ClusterOptions, NoQuorumPolicy } from '../state/cluster-options.ts';

/** Reads the cluster options and applies defaults (Pacemaker Explained, "Cluster-Wide Configuration"). */
export function readOptions(
  input: ClusterInformation,
  references: ReferenceIndex,
  context: RuleContext,
): ClusterOptions {
  const raw = resolveOptions(input.configuration.options, { references, baseRule: context });
  const get = <N extends OptionName>(name: N) => optionValue(name, raw.get(name));
  const fencingEnabled = get('fencing-enabled');
  const delay = raw.get('cluster-delay') ?? '';
  return {
    raw,
    symmetric: get('symmetric-cluster'),
    noQuorumPolicy: noQuorumPolicy(get('no-quorum-policy'), fencingEnabled, hadQuorum(input)),
    fencingEnabled,
    fencingAction: get('fencing-action') === 'off' ? 'off' : 'reboot',
    fencingTimeoutMs: get('fencing-timeout'),
    haveWatchdog: get('have-watchdog') === true,
    concurrentFencing: get('concurrent-fencing'),
    startupFencing: get('startup-fencing'),
    priorityFencingDelayMs: get('priority-fencing-delay'),
    nodePendingTimeoutMs: get('node-pending-timeout'),
    fenceRemoteWithoutQuorum: get('fence-remote-without-quorum'),
    maintenanceMode: get('maintenance-mode'),
    stopAllResources: get('stop-all-resources'),
    stopRemovedResources: get('stop-removed-resources'),
    cancelRemovedActions: get('cancel-removed-actions'),
    removeAfterStop: get('remove-after-stop'),
    startFailureIsFatal: get('start-failure-is-fatal'),
    enableStartupProbes: get('enable-startup-probes'),
    shutdownLock: get('shutdown-lock'),
    shutdownLockLimitMs: get('shutdown-lock-limit'),
    clusterName: get('cluster-name'),
    clusterDelay: parseDurationMs(delay) === undefined ? OPTION_DEFAULTS['cluster-delay'] : delay,
    batchLimit: raw.get('batch-limit') ?? OPTION_DEFAULTS['batch-limit'],
    migrationLimit: get('migration-limit'),
    placementStrategy: get('placement-strategy'),
    healthStrategy: get('node-health-strategy'),
    healthBase: get('node-health-base'),
    healthGreen: get('node-health-green'),
    healthYellow: get('node-health-yellow'),
    healthRed: get('node-health-red'),
  };
}

/** Returns whether the cluster has quorum or had it at some point. */
function hadQuorum({ header }: ClusterInformation): boolean {
  return isTrue(header['have-quorum']) || integerOr(header['no-quorum-panic'], 0) > 0;
}

function noQuorumPolicy(
  text: string | undefined,
  fencingEnabled: boolean,
  hadQuorumOnce: boolean,
): NoQuorumPolicy {
  switch (text) {
    case 'ignore':
      return 'ignore';
    case 'freeze':
      return 'freeze';
    case 'demote':
      return 'demote';
    case 'fence':
    case 'suicide':
      // The `fence` policy needs fencing enabled. A cluster that never had quorum has nothing to protect, so it stops.
      return fencingEnabled && hadQuorumOnce ? 'fence' : 'stop';
    default:
      return 'stop';
  }
}
