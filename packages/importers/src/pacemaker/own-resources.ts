import { findInBlocks, setInBlocks } from '@holdfast/formats';
import {
  formatDuration,
  type OperationDefinition,
  type Primitive,
  parseDurationMs,
  type Resource,
} from '@holdfast/model';

/** Callback that records how a resource was changed. */
type Tell = (id: string, reason: string) => void;

/** Meta attributes that make a virtual machine a guest node. */
const GUEST_META = [
  'remote-node',
  'remote-addr',
  'remote-port',
  'remote-connect-timeout',
  'remote-allow-migrate',
];

/** Adapts a resource and its members to what Holdfast supports. */
export function ownResource(resource: Resource, tell: Tell): Resource {
  switch (resource.kind) {
    case 'primitive':
      return ownPrimitive(resource, tell);
    case 'group':
      return { ...resource, members: resource.members.map((each) => ownPrimitive(each, tell)) };
    case 'clone':
      return { ...resource, child: ownResource(resource.child, tell) as typeof resource.child };
    case 'bundle':
      return resource;
  }
}

function ownPrimitive(primitive: Primitive, tell: Tell): Primitive {
  const operations = distinctOperations(primitive, tell);
  const guest = findInBlocks(primitive.meta, 'remote-node');
  if (guest === undefined) return { ...primitive, operations };
  tell(
    primitive.id,
    `${guest} is no node any more: install Holdfast in this guest, and join it by holdfast cluster token --no-vote`,
  );
  const meta = GUEST_META.reduce((blocks, name) => setInBlocks(blocks, name, null), primitive.meta);
  return { ...primitive, operations, meta };
}

/** Makes recurring operations unique by adding a second to a duplicate, as results are keyed by name and interval. */
function distinctOperations({ id, operations }: Primitive, tell: Tell): readonly OperationDefinition[] {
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
    tell(
      id,
      `its second ${name} of the same interval has ${interval}: results are known by name and interval`,
    );
    return { ...operation, attributes: { ...attributes, interval } };
  });
}
