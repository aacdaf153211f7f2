/** Operations that change a resource's role or node, as opposed to monitors, cleanups and notifications. */
export const STATE_CHANGING_OPERATIONS: ReadonlySet<string> = new Set([
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
]);
