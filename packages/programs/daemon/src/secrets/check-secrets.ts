import { readSecret } from '@holdfast/executor';
import { type Configuration, entitiesOf, findSecretUses, secretReferencesIn } from '@holdfast/model';
import type { SecretFinding, SecretsReport } from '@holdfast/protocol';

/** Shorter than the time for which the requesting node waits. */
const TIMEOUT_MS = 2000;

/** Reads every secret that the configuration refers to, and reports those that this host lacks, exposes or pads. */
export async function checkSecrets(configuration: Configuration): Promise<SecretsReport> {
  const uses = findSecretUses(entitiesOf(configuration), configuration).filter(
    ({ neededBy, problem }) => neededBy !== 'nothing' && problem === undefined,
  );
  const checks = uses.flatMap(({ owner, neededBy, name, value }) =>
    secretReferencesIn(name, value).map(async (use): Promise<SecretFinding[]> => {
      const read = await readSecret(use, { owner, timeoutMs: TIMEOUT_MS });
      const about = { owner, parameter: use.variable ?? name, isOfResource: neededBy === 'resource' };
      if ('problem' in read) return [{ ...about, kind: 'unavailable', text: read.problem }];
      const findings: SecretFinding[] = [];
      if (read.exposure !== undefined) findings.push({ ...about, kind: 'exposed', text: read.exposure });
      if (read.value !== read.value.trim())
        findings.push({
          ...about,
          kind: 'padded',
          text: `it begins or ends with white space in ${read.file}`,
        });
      return findings;
    }),
  );
  return { references: checks.length, findings: (await Promise.all(checks)).flat() };
}

/** Decodes the report of another node. Returns undefined if there is none. */
export function readSecretsReport(value: unknown): SecretsReport | undefined {
  const { references, findings } = (value ?? {}) as Partial<SecretsReport>;
  if (typeof references !== 'number' || !Array.isArray(findings)) return undefined;
  const isFinding = (each: Partial<SecretFinding> | null) =>
    [each?.owner, each?.parameter, each?.kind, each?.text].every((field) => typeof field === 'string');
  return { references, findings: findings.filter(isFinding) };
}
