import { findInBlocks } from '@holdfast/formats';
import { type AttributeBlock, currentOptionName } from '@holdfast/model';

/** Defaults of cluster options as `docs/cluster-options.md` has them; those that depend on something are left out. */
export const OPTION_DEFAULTS: Readonly<Record<string, string>> = {
  'unsafe-recovery': 'false',
  'unsafe-stop-allowance': '300ms',
  'fencing-enabled': 'true',
  'fencing-action': 'reboot',
  'fencing-timeout': '60s',
  'fencing-max-attempts': '10',
  'fencing-watchdog-timeout': '0',
  'startup-fencing': 'true',
  'concurrent-fencing': 'true',
  'priority-fencing-delay': '0',
  'fence-reaction': 'stop',
  'fence-remote-without-quorum': 'false',
  'enable-acl': 'false',
  'symmetric-cluster': 'true',
  'placement-strategy': 'default',
  'maintenance-mode': 'false',
  'stop-all-resources': 'false',
  'start-failure-is-fatal': 'true',
  'shutdown-lock': 'false',
  'shutdown-lock-limit': '0',
  'early-warning-health': 'false',
  'node-health-strategy': 'none',
  'node-health-base': '0',
  'node-health-green': '0',
  'node-health-yellow': '0',
  'node-health-red': '-INFINITY',
  'enable-startup-probes': 'true',
  'stop-removed-resources': 'true',
  'cancel-removed-actions': 'true',
  'remove-after-stop': 'false',
  'node-pending-timeout': '0',
  'batch-limit': '0',
  'migration-limit': '-1',
  'cluster-delay': '60s',
  'cluster-recheck-interval': '15min',
};

/** The word of Pacemaker that is nearest to what a cluster does where nothing is set: scripts ask for it. */
const NEAREST: Readonly<Record<string, string>> = { 'no-quorum-policy': 'stop' };

/** The value of an option, under its old name or the current one, or its default; undefined: it has none. */
export function optionOrDefault(options: readonly AttributeBlock[], name: string): string | undefined {
  const current = currentOptionName(name);
  const names = options.flatMap(({ pairs }) => pairs.flatMap((each) => each.name ?? []));
  const written = [name, ...names].find(
    (each) => currentOptionName(each) === current && findInBlocks(options, each) !== undefined,
  );
  if (written !== undefined) return findInBlocks(options, written);
  return OPTION_DEFAULTS[current] ?? NEAREST[current];
}
