import { type PcsArguments, usageError } from './pcs-arguments.ts';

/** The version of pcs whose text output is reproduced. Clients choose their parser by it. */
const PCS_VERSION = '0.11.5';

/** The names by which clients ask whether pcs can build a part of the CIB. */
const CAPABILITIES = [
  'node.attributes',
  'node.maintenance',
  'node.standby',
  'node.utilization',
  'pcmk.acl.group',
  'pcmk.acl.role',
  'pcmk.acl.user',
  'pcmk.alert',
  'pcmk.cib.get',
  'pcmk.cib.roles.promoted-unpromoted',
  'pcmk.cib.set',
  'pcmk.constraint.colocation.set',
  'pcmk.constraint.colocation.simple',
  'pcmk.constraint.location.simple',
  'pcmk.constraint.location.simple.rule',
  'pcmk.constraint.order.set',
  'pcmk.constraint.order.simple',
  'pcmk.constraint.ticket.set',
  'pcmk.constraint.ticket.simple',
  'pcmk.properties.cluster',
  'pcmk.properties.operation-defaults',
  'pcmk.properties.operation-defaults.multiple',
  'pcmk.properties.resource-defaults',
  'pcmk.properties.resource-defaults.multiple',
  'pcmk.resource.clone',
  'pcmk.resource.clone.custom-id',
  'pcmk.resource.create',
  'pcmk.resource.group',
  'pcmk.resource.promotable',
  'pcmk.resource.promotable.custom-id',
  'pcmk.resource.utilization',
  'pcmk.stonith.create',
  'pcmk.stonith.levels',
  'pcmk.tag',
];

/** Returns the output of `--version [--full]`. @throws HoldfastError USAGE */
export function versionText(options: PcsArguments['options']): string {
  const isFull = options.has('full');
  if (options.size > (isFull ? 2 : 1))
    throw usageError('--version cannot be used with other options than --full');
  return isFull ? `${PCS_VERSION}\n${CAPABILITIES.join(' ')}` : PCS_VERSION;
}
