/** The Pacemaker version that the tools and alerts emulate. Agents choose their syntax by it. */
export const PACEMAKER_VERSION = '2.1.5';

/** The answer to a query for the option `dc-version`, by which scripts detect that the cluster is up. */
export const DC_VERSION = `${PACEMAKER_VERSION}-holdfast`;

/** The schema that a printed CIB names: the newest one of the emulated version. */
export const CIB_SCHEMA = 'pacemaker-3.9';

/** Returns the root attributes that the schema requires. @param epoch the version of the configuration */
export function cibHeader(epoch = 1): Record<string, string> {
  return { 'validate-with': CIB_SCHEMA, epoch: String(epoch), num_updates: '0', admin_epoch: '0' };
}
