import { type ConfigurationDraft, readStatements, setResourceValue } from '@holdfast/formats';
import { refuseAddressConflict } from '../example/place-in-cluster.ts';

const REPLICA_SCORE = 1000;

export function readAddressId(id: string): string {
  return `${id}-read-address`;
}

/** Adds a virtual IP that runs beside a good replica, or else beside the primary. @throws HoldfastError */
export function addReadAddress(
  draft: ConfigurationDraft,
  { id, address }: { readonly id: string; readonly address: string },
): void {
  const resource = readAddressId(id);
  const attribute = `reads-of-${id}`;
  // The stickiness keeps the address on its replica, and is too low to keep it on the primary. It has no say in where
  // the database runs.
  const statements = `
primitive ${resource} ocf:holdfast:vip meta critical=false resource-stickiness=1 op monitor interval=10s timeout=20s
colocation ${resource}-with-server inf: ${resource} ${id}s
location ${resource}-nodes ${resource} \\
  rule -inf: not_defined ${attribute} or ${attribute} eq none \\
  rule ${REPLICA_SCORE}: ${attribute} eq replica`;
  refuseAddressConflict(draft, () => {
    draft.update(readStatements(statements, { source: id }), 'create');
    setResourceValue(draft, resource, 'params', 'ip', address);
    setResourceValue(draft, id, 'params', 'read_attribute', attribute);
  });
}
