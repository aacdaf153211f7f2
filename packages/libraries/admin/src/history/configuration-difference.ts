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
 * @param hide `harmlessData`, unless the diff is for the operator's own terminal
 */
export function configurationDifference(
  before: Configuration,
  after: Configuration,
  isSecret: SecretTest,
  hide: typeof withoutSecrets = withoutSecrets,
): string[] {
  const marks = recordMarks(before, after);
  const objects = (configuration: Configuration) => {
    const whole = withoutRecords(configuration, marks);
    return objectsOf(whole, hide(whole, isSecret));
  };
  const [old, next] = [objects(before), objects(after)];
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

function objectsOf(configuration: Configuration, hidden: Configuration): ReadonlyMap<string, Printed> {
  const whole = showObjects(configuration);
  const masked = showObjects(hidden);
  return new Map(
    whole.map((each, at) => {
      const shown = printObject(masked[at] ?? each);
      return [`${each.statement.kind} ${each.id}`, { whole: printObject(each), shown }] as const;
    }),
  );
}
