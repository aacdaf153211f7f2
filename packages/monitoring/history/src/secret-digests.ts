import {
  type AttributeBlock,
  type Configuration,
  HIDDEN_VALUE,
  type NodeState,
  type OperationRecord,
  primitivesOf,
  type Resource,
  resourceIdOf,
  withoutSecrets,
} from '@holdfast/model';

type IsSecret = Parameters<typeof withoutSecrets>[1];

/** Adds the names of the hidden parameters of each primitive in these resources to `found`. */
export function noteHiddenParameters(
  found: Map<string, readonly string[]>,
  resources: readonly Resource[],
  { templates }: Configuration,
  isSecret: IsSecret,
): void {
  for (const top of resources)
    for (const { id, params, template } of primitivesOf(top)) {
      const inherited = templates.find((each) => each.id === template)?.params ?? [];
      const names = withoutSecrets<readonly AttributeBlock[]>(
        [...params, ...inherited, ...top.params],
        isSecret,
      )
        .flatMap(({ pairs }) => pairs)
        .flatMap(({ name = '', value }) => (value?.includes(HIDDEN_VALUE) ? [name] : []));
      if (names.length > 0) found.set(id, names);
    }
}

/** Hides the digests that cover a hidden parameter, because anyone could test guesses of the secret against them. */
export function withoutSecretDigests(
  { resources }: NodeState,
  hidden: ReadonlyMap<string, readonly string[]>,
): NodeState['resources'] {
  return resources.map((history) => {
    const names = hidden.get(resourceIdOf(history.id));
    if (names === undefined) return history;
    const operations = history.operations.map((each) => withoutDigests(each, names));
    return { ...history, operations, ...(history.triedWith && { triedWith: HIDDEN_VALUE }) };
  });
}

function withoutDigests(record: OperationRecord, names: readonly string[]): OperationRecord {
  const { opDigest, opRestartDigest, opForceRestart, opSecureDigest, opSecureParams } = record;
  const isIn = (list: string | undefined) => (name: string) => list?.includes(` ${name} `);
  return {
    ...record,
    ...(opDigest && { opDigest: HIDDEN_VALUE }),
    ...(opRestartDigest && names.some(isIn(opForceRestart)) && { opRestartDigest: HIDDEN_VALUE }),
    ...(opSecureDigest && !names.every(isIn(opSecureParams)) && { opSecureDigest: HIDDEN_VALUE }),
  };
}
