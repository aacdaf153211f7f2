import type { GraphAction, OperationRecord } from '@holdfast/model';
import { isParameter, parameterDigest } from '@holdfast/policy-engine';
import type { AgentFacts } from './agent-metadata-cache.ts';

/** The fields of an operation record that identify the parameters that it ran with. */
export type OperationDigests = Pick<
  OperationRecord,
  'opDigest' | 'opRestartDigest' | 'opForceRestart' | 'opSecureDigest' | 'opSecureParams'
>;

/** One-time operations whose parameters are digested, so that a configuration change can be detected. */
const DIGESTED: ReadonlySet<string> = new Set([
  'start',
  'monitor',
  'promote',
  'demote',
  'migrate_from',
  'reload-agent',
]);

/**
 * Returns whether an operation's record decides between a reload and a restart, for which it needs the agent's
 * metadata. A probe keeps the digests of the start.
 */
export function needsMetadata(operation: string): boolean {
  return DIGESTED.has(operation) && operation !== 'monitor';
}

/**
 * Computes the digests of an operation's parameters in the CIB's format. `op-digest` covers all of them, plus the
 * timeout of a recurring operation. `op-restart-digest` covers those that cannot be reloaded, listed in
 * `op-force-restart`. `op-secure-digest` omits the private ones, listed in `op-secure-params`.
 *
 * @param facts the agent's metadata; without it, every change is assumed to need a restart
 */
export function operationDigests(
  action: GraphAction,
  { operation, intervalMs }: { readonly operation: string; readonly intervalMs: number },
  facts: AgentFacts | undefined,
): OperationDigests {
  if (intervalMs === 0 && !DIGESTED.has(operation)) return {};
  const parameters = new Map<string, string>();
  for (const [name, value] of Object.entries(action.attributes)) {
    if (isParameter(name)) parameters.set(name, value);
  }
  const all = new Map(parameters);
  const timeout = action.attributes.CRM_meta_timeout;
  if (intervalMs > 0 && timeout !== undefined) all.set('CRM_meta_timeout', timeout);
  // A live migration applies no parameters: the instance arrives with those that it had on the source.
  const brought = operation === 'migrate_from' ? action.attributes.CRM_meta_applied_digest : undefined;
  const opDigest = brought ?? parameterDigest(all);
  if (!facts) return { opDigest };
  const { restartNames, privateNames } = facts;
  const only = (wanted: (name: string) => boolean) =>
    parameterDigest(new Map([...parameters].filter(([name]) => wanted(name))));
  return {
    opDigest,
    ...(restartNames !== undefined && intervalMs === 0
      ? {
          opForceRestart: listOf(restartNames),
          opRestartDigest: only((name) => restartNames.includes(name)),
        }
      : {}),
    ...(privateNames.length > 0
      ? {
          opSecureParams: listOf(privateNames),
          opSecureDigest: only((name) => !privateNames.includes(name)),
        }
      : {}),
  };
}

/** Joins names with a space on both sides of each, so that a reader can search for ` name `. */
function listOf(names: readonly string[]): string {
  return ` ${names.join(' ')} `;
}
