import { findInBlocks, setInBlocks } from '@holdfast/formats';
import {
  formatDuration,
  type OperationDefinition,
  type Primitive,
  parseDurationMs,
  type Resource,
} from '@holdfast/model';

/** Receives one way in which an object behaves differently than under Pacemaker. */
export type ReportChange = (id: string, reason: string) => void;

/** Meta attributes that make a virtual machine a guest node. */
const GUEST_META = [
  'remote-node',
  'remote-addr',
  'remote-port',
  'remote-connect-timeout',
  'remote-allow-migrate',
];

/** Adapts a resource and its members to what Holdfast supports. */
export function convertResource(resource: Resource, report: ReportChange): Resource {
  return mapPrimitives(resource, (each) => convertPrimitive(each, report));
}

/** Replaces the primitives of a resource. That of a bundle is left alone, because the import drops it. */
export function mapPrimitives(resource: Resource, convert: (primitive: Primitive) => Primitive): Resource {
  switch (resource.kind) {
    case 'primitive':
      return convert(resource);
    case 'group':
      return { ...resource, members: resource.members.map((each) => convert(each)) };
    case 'clone':
      return { ...resource, child: mapPrimitives(resource.child, convert) as typeof resource.child };
    case 'bundle':
      return resource;
  }
}

function convertPrimitive(primitive: Primitive, report: ReportChange): Primitive {
  const operations = distinctOperations(primitive, report);
  const guest = findInBlocks(primitive.meta, 'remote-node');
  if (guest === undefined) return { ...primitive, operations };
  report(
    primitive.id,
    `${guest} is no longer a guest node: install Holdfast in the guest and join it with a token from holdfast ` +
      'cluster token --no-vote',
  );
  const meta = GUEST_META.reduce((blocks, name) => setInBlocks(blocks, name, null), primitive.meta);
  return { ...primitive, operations, meta };
}

/** Adds a second to the interval of a duplicate recurring operation, as results are keyed by name and interval. */
function distinctOperations(
  { id, operations }: Primitive,
  report: ReportChange,
): readonly OperationDefinition[] {
  const seen = new Set<string>();
  return operations.map((operation) => {
    const { name = '', attributes, idRef } = operation;
    const writtenMs = parseDurationMs(attributes.interval ?? '0') ?? 0;
    if (idRef !== undefined || writtenMs === 0) return operation;
    let intervalMs = writtenMs;
    while (seen.has(`${name} ${intervalMs}`)) intervalMs += 1000;
    seen.add(`${name} ${intervalMs}`);
    if (intervalMs === writtenMs) return operation;
    const interval = formatDuration(intervalMs);
    report(
      id,
      `the interval of a duplicate ${name} operation was changed to ${interval}: operations are identified by ` +
        'name and interval',
    );
    return { ...operation, attributes: { ...attributes, interval } };
  });
}
