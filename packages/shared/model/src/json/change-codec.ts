import type { ChangeOperation, ConfigurationChange, EntityPosition } from '../change/configuration-change.ts';
import { ENTITY_KINDS, type Entity } from '../change/entity.ts';
import { HoldfastError } from '../errors/holdfast-error.ts';
import { LIMITS } from '../limits.ts';
import {
  byKind,
  type Codec,
  count,
  DecodeError,
  LimitError,
  list,
  object,
  oneOf,
  optional,
  text,
} from './codec.ts';
import {
  attributeBlockCodec,
  constraintCodec,
  fencingLevelCodec,
  nodeCodec,
  rawElementCodec,
  resourceCodec,
  tagCodec,
  templateCodec,
} from './configuration-codec.ts';

/** Codec for an entity, tagged with its kind. */
export const entityCodec: Codec<Entity> = byKind<Entity>({
  options: object({ kind: oneOf('options'), value: attributeBlockCodec }),
  node: object({ kind: oneOf('node'), value: nodeCodec }),
  resource: object({ kind: oneOf('resource'), value: resourceCodec }),
  template: object({ kind: oneOf('template'), value: templateCodec }),
  constraint: object({ kind: oneOf('constraint'), value: constraintCodec }),
  'resource-defaults': object({ kind: oneOf('resource-defaults'), value: attributeBlockCodec }),
  'operation-defaults': object({ kind: oneOf('operation-defaults'), value: attributeBlockCodec }),
  'fencing-level': object({ kind: oneOf('fencing-level'), value: fencingLevelCodec }),
  tag: object({ kind: oneOf('tag'), value: tagCodec }),
  alert: object({ kind: oneOf('alert'), value: rawElementCodec }),
  acl: object({ kind: oneOf('acl'), value: rawElementCodec }),
});

const absolutePosition = object<{ at: 'first' | 'last' }>({ at: oneOf('first', 'last') });
const relativePosition = object<{ at: 'before' | 'after'; id: string }>({
  at: oneOf('before', 'after'),
  id: text,
});
const position: Codec<EntityPosition> = {
  encode: (value) => ('id' in value ? relativePosition.encode(value) : absolutePosition.encode(value)),
  decode: (json, depth) =>
    typeof json === 'object' && json !== null && 'id' in json
      ? relativePosition.decode(json, depth)
      : (absolutePosition.decode(json, depth) as EntityPosition),
};

/** Codec for a put or delete operation. */
export const operationCodec: Codec<ChangeOperation> = byKind<ChangeOperation>({
  put: object({
    kind: oneOf('put'),
    entity: entityCodec,
    expectedRevision: optional(count),
    position: optional(position),
  }),
  delete: object({
    kind: oneOf('delete'),
    entityKind: oneOf(...ENTITY_KINDS),
    id: text,
    expectedRevision: optional(count),
  }),
});

const changeCodec: Codec<ConfigurationChange> = object<ConfigurationChange>({
  operations: list(operationCodec, LIMITS.operationsPerChange),
});

/** Converts a change to plain JSON with a fixed key order. */
export function changeToJson(change: ConfigurationChange): unknown {
  return changeCodec.encode(change);
}

const DECODED_CHANGES = new WeakMap<object, ConfigurationChange>();
/** Decoded changes with more operations than this are not cached, to save memory. */
const MAX_CACHED_OPERATIONS = 20;

/**
 * Validates and decodes a change. Small changes are cached, because the leader decodes each one both to respond and to
 * apply it, and validation results are cached per decoded entity.
 *
 * @throws HoldfastError JSON_INVALID with the path of the invalid value
 */
export function changeFromJson(json: unknown): ConfigurationChange {
  const isObject = typeof json === 'object' && json !== null;
  const known = isObject ? DECODED_CHANGES.get(json) : undefined;
  if (known) return known;
  const change = decodeOrThrow(changeCodec, json, 'change');
  if (isObject && change.operations.length <= MAX_CACHED_OPERATIONS) DECODED_CHANGES.set(json, change);
  return change;
}

/** Decodes `json`. On a shape mismatch, throws a HoldfastError that names `what` and the path within it. */
export function decodeOrThrow<T>(codec: Codec<T>, json: unknown, what: string): T {
  try {
    return codec.decode(json, 0);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new HoldfastError('JSON_INVALID', {
      what,
      problem: `${what}${error.path} ${error.problem}`,
      ...(error instanceof LimitError && { diagnosis: 'a value exceeds a fixed limit', hint: 'shorten it' }),
    });
  }
}
