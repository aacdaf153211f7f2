import type { CopyOptions, GraphAction } from '@holdfast/model';
import { isParameter } from '@holdfast/policy-engine';

/**
 * Parameters and options that a copy of a resource was started with, or found running with when nobody knows better
 * (rule 20).
 */
export interface StartedCopy {
  readonly parameters: Readonly<Record<string, string>>;
  readonly options?: CopyOptions;
  /** The `CRM_meta_*` variables of its clone, by which an agent tells instances apart. Absent before 0.10.0. */
  readonly clone?: Readonly<Record<string, string>>;
  /** A probe found it: it may be known here by another name, too. */
  readonly found?: true;
}

/** Operations that bring a copy up with the parameters of the configuration, or give it those. */
export const CONFIGURING: ReadonlySet<string> = new Set(['start', 'migrate_from', 'reload', 'reload-agent']);

const UNIQUE = 'CRM_meta_globally_unique';
const INSTANCE = 'CRM_meta_clone';
const CLONE_VARIABLES = [
  UNIQUE,
  INSTANCE,
  ...['clone', 'promoted', 'master'].flatMap((kind) => [`CRM_meta_${kind}_max`, `CRM_meta_${kind}_node_max`]),
];

/** The copy that the action starts or looks for: all that it says but what is for this one operation. */
export function copyOf({ attributes, ownParameters = [], copyOptions }: GraphAction): StartedCopy {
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

/**
 * Attributes for the agent: the parameters that the copy was started with, whatever the configuration has become, and
 * from the action those about the operation itself.
 */
export function attributesFor(action: GraphAction, copy: StartedCopy | undefined): GraphAction['attributes'] {
  const { attributes, operation, ownParameters = [] } = action;
  if (copy === undefined || CONFIGURING.has(operation)) return attributes;
  const own = Object.entries(attributes).filter(
    // Leaders of before do not name an operation's own parameters; those that are in use begin like this.
    ([name]) => !isParameter(name) || ownParameters.includes(name) || name.startsWith('OCF_'),
  );
  const given = { ...copy.parameters, ...Object.fromEntries(own) };
  if (copy.clone === undefined || (operation !== 'stop' && operation !== 'demote')) return given;
  // The action of a deleted resource has no clone variables, and those of a changed clone may name another instance.
  const isAnonymous = copy.clone[UNIQUE] !== 'true' && attributes[UNIQUE] !== 'true';
  return isAnonymous ? { ...copy.clone, ...given } : { ...given, ...copy.clone };
}

/** Time for an operation: what the copy was started with, or more if the configuration gives more now. */
export function timeoutFor(operation: string, timeoutMs: number, copy: StartedCopy | undefined): number {
  const remembered = Number(copy?.options?.[operation]?.timeout ?? 0);
  return remembered > timeoutMs ? remembered : timeoutMs;
}

/** True if the configuration, as this action has it, names the very same copy. */
export function isNamedBy(copy: StartedCopy, action: GraphAction): boolean {
  return isSameCopy(copy, copyOf(action));
}

/** True if both have the same parameters. */
export function isSameCopy({ parameters: one }: StartedCopy, { parameters: other }: StartedCopy): boolean {
  const names = Object.keys(one);
  return names.length === Object.keys(other).length && names.every((name) => one[name] === other[name]);
}
