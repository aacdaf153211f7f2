/**
 * The ways in which the hypervisor can fail a live migration:
 * - `refused`: nothing is transferred.
 * - `aborted`: the transfer fails, and the paused guest on the target is removed.
 * - `left over`: the same, but the paused guest remains. Only this fault justifies a restart.
 * - `late error`: the guest moves, but `migrate_to` fails.
 * - `unconfirmed`: the guest moves, but `migrate_from` fails.
 */
export type MigrationFault = 'none' | 'refused' | 'aborted' | 'left over' | 'late error' | 'unconfirmed';

/** The faults to draw from. Half of the migrations have none. */
export const MIGRATION_FAULTS: readonly MigrationFault[] = [
  'refused',
  'aborted',
  'left over',
  'late error',
  'unconfirmed',
  ...Array.from({ length: 5 }, () => 'none' as const),
];
