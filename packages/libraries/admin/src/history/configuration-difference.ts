import { printObject, showObjects } from '@holdfast/formats';
import {
  type Configuration,
  recordMarks,
  type SecretTest,
  withoutRecords,
  withoutSecrets,
} from '@holdfast/model';

/**
 * Returns a diff of two configurations as statements, object by object, with `-` for old and `+` for new. A changed
 * secret is flagged without its value. Runtime records are omitted.
 */
export function configurationDifference(
  before: Configuration,
  after: Configuration,
  isSecret: SecretTest,
): string[] {
  const marks = recordMarks(before, after);
  const [old, next] = [
    objectsOf(withoutRecords(before, marks), isSecret),
    objectsOf(withoutRecords(after, marks), isSecret),
  ];
  const lines: string[] = [];
  for (const key of new Set([...old.keys(), ...next.keys()])) {
    const [was, is] = [old.get(key), next.get(key)];
    if (was?.whole === is?.whole) continue;
    if (was?.shown === is?.shown) lines.push(`  ${is?.shown}`, '  (a hidden value differs)');
    else {
      if (was) lines.push(...was.shown.split('\n').map((line) => `- ${line}`));
      if (is) lines.push(...is.shown.split('\n').map((line) => `+ ${line}`));
    }
  }
  return lines;
}

interface Printed {
  readonly whole: string;
  readonly shown: string;
}

function objectsOf(configuration: Configuration, isSecret: SecretTest): ReadonlyMap<string, Printed> {
  const whole = showObjects(configuration);
  const masked = showObjects(withoutSecrets(configuration, isSecret));
  return new Map(
    whole.map((each, at) => {
      const shown = printObject(masked[at] ?? each);
      return [`${each.statement.kind} ${each.id}`, { whole: printObject(each), shown }] as const;
    }),
  );
}
