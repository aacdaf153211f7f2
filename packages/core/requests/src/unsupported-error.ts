import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type Entity,
  findUnsupported,
  findUnsupportedIn,
  HoldfastError,
} from '@holdfast/model';

/**
 * Refuses operations (as JSON) that add an unsupported construct. Constructs that are stored may
 * stay, so that their resources can still be edited. The leader checks this before it proposes a change; applying the
 * log does not, because old entries must have their original outcome.
 */
export function unsupportedError(present: Configuration, operations: unknown): HoldfastError | undefined {
  if (!Array.isArray(operations)) return undefined;
  const entities: Entity[] = operations.flatMap(
    (each: { readonly entity?: Entity } | null) => each?.entity ?? [],
  );
  try {
    const part: Configuration = {
      ...EMPTY_CONFIGURATION,
      nodes: entities.flatMap((each) => (each.kind === 'node' ? each.value : [])),
      templates: entities.flatMap((each) => (each.kind === 'template' ? each.value : [])),
      resources: entities.flatMap((each) => (each.kind === 'resource' ? each.value : [])),
      resourceDefaults: entities.flatMap((each) => (each.kind === 'resource-defaults' ? each.value : [])),
    };
    const added = findUnsupportedIn(part, present).find(
      ({ problem }) => !findUnsupported(present).some((stored) => stored.problem === problem),
    );
    return added && new HoldfastError('CONFIG_UNSUPPORTED', { problem: added.problem, id: added.id });
  } catch {
    // Malformed operations are refused later, when the whole change is decoded.
    return undefined;
  }
}
