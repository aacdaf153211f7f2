import type { Configuration } from '../configuration/configuration.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import type { Resource } from '../configuration/resource.ts';
import { resourceIdOf } from '../values/instance-id.ts';
import type { SecretTest } from '../values/secret-names.ts';
import { HIDDEN_VALUE, harmlessValue } from '../values/secret-values.ts';
import type { NodeState } from './cluster-status.ts';
import type { OperationRecord } from './operation-record.ts';

/** Adds the names of the hidden parameters of each primitive in these resources to `found`. */
export function noteHiddenParameters(
  found: Map<string, readonly string[]>,
  resources: readonly Resource[],
  configuration: Configuration,
  isSecret: SecretTest,
): void {
  const resolved = ResolvedResources.of(configuration);
  for (const { id } of resources.flatMap(primitivesOf)) {
    const merged = resolved.get(id);
    const ofOperations = (merged?.kind === 'primitive' ? merged.operations : [])
      .flatMap(({ params }) =>
        params.flatMap((block) => resolved.context.references.block(block)?.pairs ?? []),
      )
      .map(({ name = '', value = '' }) => [name, value] as const);
    const names = [...resolved.possibleParams(id).flatMap((each) => [...each]), ...ofOperations].flatMap(
      ([name, value]) => (harmlessValue(name, value, isSecret) === value ? [] : name),
    );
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
