/** The values to try for each option or attribute. The coverage table lists the same names. */
export type KnownValues = Readonly<Record<string, readonly string[]>>;

export const CLUSTER_OPTIONS: KnownValues = {
  'batch-limit': ['3'],
  'cancel-removed-actions': ['false'],
  'cluster-delay': ['30s'],
  'cluster-name': ['prod'],
  'concurrent-fencing': ['true', 'false'],
  'enable-startup-probes': ['false'],
  'fence-remote-without-quorum': ['true', 'false'],
  'fencing-action': ['off', 'reboot'],
  'fencing-enabled': ['true', 'true', 'false'],
  'fencing-timeout': ['90s', '2min'],
  'fencing-watchdog-timeout': ['10s'],
  'have-watchdog': ['true'],
  'maintenance-mode': ['true'],
  'migration-limit': ['1'],
  'no-quorum-policy': ['stop', 'freeze', 'ignore', 'demote', 'fence', 'suicide'],
  'node-health-base': ['10', '-5'],
  'node-health-green': ['5'],
  'node-health-red': ['-50', '-INFINITY'],
  'node-health-strategy': ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom'],
  'node-health-yellow': ['-10', '0'],
  'node-pending-timeout': ['0', '10s', '2h'],
  'placement-strategy': ['default', 'utilization', 'balanced', 'minimal'],
  'priority-fencing-delay': ['15s'],
  'shutdown-lock': ['true'],
  'shutdown-lock-limit': ['5min', '1h'],
  'start-failure-is-fatal': ['false'],
  'startup-fencing': ['false'],
  'stop-all-resources': ['true'],
  'stop-removed-resources': ['false'],
  'symmetric-cluster': ['false'],
};

export const RESOURCE_META: KnownValues = {
  'allow-migrate': ['true', 'false'],
  'allow-unhealthy-nodes': ['true'],
  // This is a group attribute. On a clone or bundle it is inherited by the group inside.
  collocated: ['false', 'true'],
  'container-attribute-target': ['host'],
  critical: ['false', 'true'],
  'failure-timeout': ['10s', '60s', '1000s', '2h'],
  'is-managed': ['false', 'true'],
  maintenance: ['true', 'false'],
  'migration-threshold': ['0', '1', '2', 'INFINITY'],
  'multiple-active': ['block', 'stop_only', 'stop_start', 'stop_unexpected'],
  priority: ['1', '10', '-5'],
  requires: ['nothing', 'quorum', 'fencing', 'unfencing'],
  'resource-stickiness': ['0', '1', '100', '-10', 'INFINITY'],
  'target-role': ['Stopped', 'Started', 'Unpromoted', 'Promoted'],
};

export const GUEST_META: KnownValues = {
  'remote-addr': ['192.0.2.7'],
  'remote-allow-migrate': ['false', 'true'],
  'remote-connect-timeout': ['90s'],
  'remote-port': ['3122'],
};

export const GROUP_META: KnownValues = {
  collocated: ['false', 'true'],
  ordered: ['false', 'true'],
};

export const CLONE_META: KnownValues = {
  'clone-max': ['0', '1', '2', '4'],
  'clone-min': ['1', '2'],
  'clone-node-max': ['1', '2', '3'],
  'globally-unique': ['true', 'false'],
  interleave: ['true', 'false'],
  notify: ['true'],
  ordered: ['true'],
  promotable: ['true', 'false'],
  'promoted-max': ['0', '1', '2'],
  'promoted-node-max': ['1', '2'],
};

export const OPERATION_ATTRIBUTES: KnownValues = {
  enabled: ['false', 'true'],
  'interval-origin': ['2023-11-14T00:00:00Z'],
  'on-fail': ['ignore', 'block', 'stop', 'restart', 'standby', 'fence', 'demote', 'restart-container'],
  'record-pending': ['true', 'false'],
  role: ['Started', 'Stopped', 'Promoted', 'Unpromoted'],
  'start-delay': ['5s'],
  timeout: ['7s', '2min'],
};

export const NODE_ATTRIBUTES: KnownValues = {
  '#health-disk': ['red', 'yellow', 'green', '-10', '5'],
  maintenance: ['true', 'false'],
  probe_complete: ['true', 'false'],
  'resource-discovery-enabled': ['false', 'true'],
  shutdown: ['0', '1699999900'],
  'site-name': ['north'],
  standby: ['on', 'off'],
  terminate: ['true', 'false'],
  weight: ['10', '-20', 'INFINITY', 'none'],
};

/** The agent classes other than `ocf`. */
export const AGENT_CLASSES = ['systemd', 'lsb', 'service'] as const;

/** All known OCF exit codes, plus one unknown code. */
export const EXIT_CODES = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 99, 190, 191] as const;

/** Execution status codes (done, cancelled, timed out and so on), weighted towards done. */
export const EXECUTION_STATES = [0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9] as const;
