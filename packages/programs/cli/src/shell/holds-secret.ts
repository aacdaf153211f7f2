import { splitLine } from '@holdfast/crmsh-pcs';
import {
  type Configuration,
  HIDDEN_IN_AUDIT,
  isSecretName,
  type SecretTest,
  secretsToSearchFor,
} from '@holdfast/model';
import { maskedArguments } from '../command/command-line.ts';

/** Returns true if the audit log would mask a part of the line, or if the line has the name or value of a secret. */
export function holdsSecret(
  line: string,
  isSecret: SecretTest = isSecretName,
  configuration?: Configuration,
): boolean {
  return (
    maskedArguments(splitLine(line)).some((word) => word.includes(HIDDEN_IN_AUDIT)) ||
    line.split(/[^\w-]+/).some((word) => isSecret(word)) ||
    secretsToSearchFor(configuration, isSecret).some((value) => value !== '' && line.includes(value))
  );
}
