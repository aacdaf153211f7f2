import {
  type AttributeBlock,
  HoldfastError,
  type OperationDefinition,
  type Primitive,
  parseDurationMs,
} from '@holdfast/model';
import { OPERATION_ATTRIBUTES } from '../crm-syntax/parse-primitive.ts';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { findInBlocks, setInBlocks } from './edit-attributes.ts';
import { resourceValue, setResourceValue } from './resource-commands.ts';

const SECTIONS = ['params', 'meta', 'utilization'] as const;

/**
 * Changes an existing value by path: `ID.NAME` for a resource, node or option set, and `ID.OPERATION.NAME` or
 * `ID.OPERATION.INTERVAL.NAME` for an operation.
 * @throws HoldfastError NO_SUCH_OBJECT, USAGE if the path matches several operations
 */
export function setObjectValue(draft: ConfigurationDraft, path: string, value: string): void {
  const { id, steps } = splitPath(draft, path);
  const name = steps.join('.');
  if (steps.length === 0)
    throw new HoldfastError('USAGE', {
      problem: `invalid path "${path}": expected ID.NAME or ID.OPERATION.NAME`,
    });
  const found = draft.get(id);
  const set = (blocks: readonly AttributeBlock[]): readonly AttributeBlock[] | undefined =>
    findInBlocks(blocks, name) === undefined ? undefined : setInBlocks(blocks, name, value);
  switch (found.kind) {
    case 'node': {
      const attributes = set(found.node.attributes);
      const utilization = attributes ? undefined : set(found.node.utilization);
      if (!attributes && !utilization) throw missing(path);
      const changed = { ...(attributes ? { attributes } : {}), ...(utilization ? { utilization } : {}) };
      draft.replace({ ...found, node: { ...found.node, ...changed } });
      return;
    }
    case 'options':
    case 'resource-defaults':
    case 'operation-defaults': {
      const [block] = set([found.block]) ?? [];
      if (!block) throw missing(path);
      draft.replace({ ...found, block });
      return;
    }
    default: {
      const section = SECTIONS.find((each) => resourceValue(draft, id, each, name) !== undefined);
      if (section === undefined && found.kind === 'primitive' && steps.length > 1) {
        const operations = withOperationValue(found.primitive, steps, value, path);
        draft.replace({ ...found, primitive: { ...found.primitive, operations } });
        return;
      }
      if (section === undefined) throw missing(path);
      setResourceValue(draft, id, section, name, value);
    }
  }
}

/** Splits a path into the object id and the rest. Ids may contain dots, so the longest existing id is used. */
function splitPath(draft: ConfigurationDraft, path: string): { id: string; steps: readonly string[] } {
  const parts = path.split('.');
  for (let length = parts.length - 1; length > 0; length--) {
    const id = parts.slice(0, length).join('.');
    if (draft.find(id)) return { id, steps: parts.slice(length) };
  }
  return { id: parts[0] ?? '', steps: parts.slice(1) };
}

function withOperationValue(
  { id, operations }: Primitive,
  steps: readonly string[],
  value: string,
  path: string,
): OperationDefinition[] {
  const [operation] = steps;
  const name = steps.at(-1) ?? '';
  const wantedMs = steps.length > 2 ? parseDurationMs(steps.slice(1, -1).join('.')) : undefined;
  const matches = operations.filter(
    (each) =>
      each.name === operation &&
      (steps.length === 2 || parseDurationMs(each.attributes.interval ?? '0') === wantedMs),
  );
  const [only] = matches;
  if (only === undefined) throw missing(path);
  if (matches.length > 1)
    throw new HoldfastError('USAGE', {
      problem: `several operations match: specify the interval, as in ${id}.${operation}.10s.${name}`,
    });
  const changed = changedOperation(only, name, value);
  if (changed === undefined) throw missing(path);
  return operations.map((each) => (each === only ? changed : each));
}

/** Sets a value that the operation already has, or a standard operation attribute. Otherwise returns undefined. */
function changedOperation(
  operation: OperationDefinition,
  name: string,
  value: string,
): OperationDefinition | undefined {
  const { attributes } = operation;
  if (attributes[name] === undefined)
    for (const section of ['params', 'meta'] as const)
      if (findInBlocks(operation[section], name) !== undefined)
        return { ...operation, [section]: setInBlocks(operation[section], name, value) };
  const isKnown = attributes[name] !== undefined || OPERATION_ATTRIBUTES.has(name);
  return isKnown ? { ...operation, attributes: { ...attributes, [name]: value } } : undefined;
}

function missing(path: string): HoldfastError {
  return new HoldfastError('NO_SUCH_OBJECT', { kind: 'value', id: path });
}
