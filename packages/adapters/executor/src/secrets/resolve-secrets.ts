import { randomBytes } from 'node:crypto';
import { type ParameterReference, replaceSecretReferences, secretReferencesIn } from '@holdfast/model';
import { readSecret, type SecretDirectories } from './read-secret.ts';

type Parameters = Readonly<Record<string, string>>;

export interface ResolveOptions extends SecretDirectories {
  /** The name of this node, for messages. */
  readonly node: string;
  /** The resource or instance that has the parameters, which `lrm://` needs. */
  readonly owner?: string | undefined;
  /** The timeout of the whole operation, of which reading may take half. */
  readonly timeoutMs: number;
  /** The `secrets` of an earlier call. They stand in for secrets that cannot be read now. */
  readonly earlier?: ReadonlyMap<string, string> | undefined;
}

/** Parameters in which the references have been replaced. */
export interface ResolvedParameters {
  /** A secret that is unavailable is replaced by a random string, which no service accepts as its password. */
  readonly parameters: Parameters;
  /** The values that were inserted, each under a key that identifies its reference. */
  readonly secrets: ReadonlyMap<string, string>;
  /** Names the node, the parameter and the file of the first secret that is unavailable. */
  readonly problem: string | undefined;
  /** Like `problem`, for a secret whose earlier value was used. */
  readonly stale: string | undefined;
}

/** Generous, because a read also waits for the threads and the event loop of a busy daemon. */
const MAX_READ_MS = 15_000;

/** Returns the references in the parameters of an agent. `CRM_meta_` variables only repeat operation parameters. */
export function referencesOf(parameters: Parameters): ParameterReference[] {
  return Object.entries(parameters).flatMap(([name, value]) =>
    name.startsWith('CRM_meta_') ? [] : secretReferencesIn(name, value),
  );
}

/** Replaces the references in parameters by the secrets on this host. Never rejects. */
export async function resolveSecrets(
  parameters: Parameters,
  options: ResolveOptions,
): Promise<ResolvedParameters> {
  const timeoutMs = Math.min(MAX_READ_MS, options.timeoutMs / 2);
  const reads = referencesOf(parameters).map(async (use) => ({
    use,
    read: await readSecret(use, { ...options, owner: options.owner, timeoutMs }),
  }));
  const secrets = new Map<string, string>();
  let problem: string | undefined;
  let stale: string | undefined;
  for (const { use, read } of await Promise.all(reads)) {
    const value = 'value' in read ? read.value : options.earlier?.get(keyOf(use));
    if (value !== undefined) secrets.set(keyOf(use), value);
    if ('value' in read) continue;
    const text = `the secret for ${use.variable ?? use.parameter} is unavailable on ${options.node}: ${read.problem}`;
    if (value === undefined) problem ??= text;
    else stale ??= text;
  }
  return { parameters: insertSecrets(parameters, secrets), secrets, problem, stale };
}

/** Replaces the references in parameters by the `secrets` that `resolveSecrets` has returned. */
export function insertSecrets(parameters: Parameters, secrets: ReadonlyMap<string, string>): Parameters {
  const resolved = Object.entries(parameters).map(([parameter, value]) => [
    parameter,
    replaceSecretReferences(
      parameter,
      value,
      (reference, variable) =>
        secrets.get(keyOf({ parameter: parameter.replace(/^CRM_meta_/, ''), variable, reference })) ??
        `unavailable-${randomBytes(12).toString('hex')}`,
    ),
  ]);
  return Object.fromEntries(resolved);
}

function keyOf({ parameter, variable, reference }: ParameterReference): string {
  return JSON.stringify([parameter, variable, reference]);
}
