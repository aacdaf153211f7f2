import type { AgentMetadata, AgentParameter } from '@holdfast/formats';
import { OPERATION_META } from '@holdfast/model';

/** The possible values of a setting: a list of choices, or a type name. */
type ValueType = readonly string[] | string;

const COMMON_ATTRIBUTES = [
  'interval',
  'timeout',
  'role',
  'on-fail',
  'enabled',
  'start-delay',
  'record-pending',
];
const OPERATION_ATTRIBUTES: ReadonlyMap<string, ValueType> = new Map(
  [...OPERATION_META].filter(([name]) => COMMON_ATTRIBUTES.includes(name)),
);

/** Completes `NAME=` for each name in a table or, once the name is typed, its possible values. */
export function pairsOf(table: ReadonlyMap<string, ValueType>, prefix: string): string[] {
  const [name = '', value] = prefix.split('=');
  if (value === undefined) return [...table.keys()].map((each) => `${each}=`);
  return valuesOf(table.get(name)).map((each) => `${name}=${each}`);
}

/** Returns the values of a boolean or enumerated type. */
export function valuesOf(type: ValueType | undefined): readonly string[] {
  if (type === 'boolean') return ['true', 'false'];
  return typeof type === 'object' ? type : [];
}

/** Maps an agent's parameters to their suggested values: the allowed choices, or else the default. */
export function parametersOf(metadata: AgentMetadata | undefined): ReadonlyMap<string, ValueType> {
  return new Map(metadata?.parameters.map((each) => [each.name, typeOf(each)]));
}

function typeOf(parameter: AgentParameter): ValueType {
  if (parameter.type === 'boolean') return 'boolean';
  return parameter.options.length > 0 ? parameter.options : [parameter.default ?? ''].filter(Boolean);
}

/** Completes `op NAME [NAME=VALUE]...`: first the agent's operations, then their attributes. */
export function operationCompletions(
  metadata: AgentMetadata | undefined,
  before: readonly string[],
  prefix: string,
): readonly string[] {
  const names = metadata?.actions
    .map(({ name }) => name)
    .filter((name) => !/^(meta-?data|validate-all)$/.test(name));
  if (before.at(-1) === 'op') return names ?? ['monitor', 'start', 'stop'];
  return pairsOf(OPERATION_ATTRIBUTES, prefix);
}
