import type { GraphAction, InstanceOperationOptions } from '@holdfast/model';
import { isParameter } from '@holdfast/policy-engine';

/** The parameters and options that an instance was started with or, failing that, found running with (rule 20). */
export interface StartedInstance {
  readonly parameters: Readonly<Record<string, string>>;
  readonly options?: InstanceOperationOptions;
  /** The `CRM_meta_*` variables of its clone, by which an agent distinguishes instances. Absent before 0.10.0. */
  readonly clone?: Readonly<Record<string, string>>;
  /** Set if a probe found the instance, which may then also be known here under another name. */
  readonly found?: true;
  /**
   * Set once the instance has had the configured parameters. Until then, a difference in a
   * private parameter may date from a release that ignored it, and an upgrade must not restart the instance for that.
   */
  readonly privateCounts?: true;
}

/** Operations that start an instance with the configured parameters, or apply them to it. */
export const CONFIGURING: ReadonlySet<string> = new Set(['start', 'migrate_from', 'reload-agent']);

const UNIQUE = 'CRM_meta_globally_unique';
const INSTANCE = 'CRM_meta_clone';
const CLONE_VARIABLES = [
  UNIQUE,
  INSTANCE,
  ...['clone', 'promoted', 'master'].flatMap((kind) => [`CRM_meta_${kind}_max`, `CRM_meta_${kind}_node_max`]),
];

/** Returns the instance that an action starts or probes: its attributes without the operation-specific ones. */
export function startedInstanceOf({
  attributes,
  ownParameters = [],
  copyOptions,
}: GraphAction): StartedInstance {
  const parameters = Object.entries(attributes).filter(
    ([name]) => isParameter(name) && !ownParameters.includes(name),
  );
  const clone = CLONE_VARIABLES.flatMap((name) => {
    const value = attributes[name];
    return value === undefined ? [] : [[name, value] as const];
  });
  return {
    parameters: Object.fromEntries(parameters),
    ...(clone.length === 0 ? {} : { clone: Object.fromEntries(clone) }),
    ...(copyOptions === undefined ? {} : { options: copyOptions }),
  };
}

/** Returns the agent's attributes for an action. Only an action that applies parameters gets the configured ones. */
export function attributesFor(
  action: GraphAction,
  instance: StartedInstance | undefined,
): GraphAction['attributes'] {
  const isConfigured = instance === undefined || CONFIGURING.has(action.operation);
  return isConfigured ? action.attributes : withStartedParameters(action, instance);
}

/**
 * Returns the parameters that the instance was started with, regardless of later configuration changes, plus the
 * action's operation-specific attributes.
 */
export function withStartedParameters(
  { attributes, operation, ownParameters = [] }: GraphAction,
  instance: StartedInstance,
): GraphAction['attributes'] {
  const own = Object.entries(attributes).filter(
    ([name]) => !isParameter(name) || ownParameters.includes(name),
  );
  const given = { ...instance.parameters, ...Object.fromEntries(own) };
  if (instance.clone === undefined || (operation !== 'stop' && operation !== 'demote')) return given;
  // Supply the saved clone variables: a deleted resource's action has none, and a changed clone's may name another
  // instance.
  const isAnonymous = instance.clone[UNIQUE] !== 'true' && attributes[UNIQUE] !== 'true';
  return isAnonymous ? { ...instance.clone, ...given } : { ...given, ...instance.clone };
}

/** Returns an operation's timeout: the one that the instance was started with, or the configured one if longer. */
export function timeoutFor(
  operation: string,
  timeoutMs: number,
  instance: StartedInstance | undefined,
): number {
  const remembered = Number(instance?.options?.[operation]?.timeout ?? 0);
  return remembered > timeoutMs ? remembered : timeoutMs;
}

/** Returns true if the action has the same parameters as the started instance. */
export function isNamedBy(instance: StartedInstance, action: GraphAction): boolean {
  return hasSameParameters(instance, startedInstanceOf(action));
}

export function hasSameParameters(
  { parameters: one }: StartedInstance,
  { parameters: other }: StartedInstance,
): boolean {
  const names = Object.keys(one);
  return names.length === Object.keys(other).length && names.every((name) => one[name] === other[name]);
}
