import type { Symptom } from './cell-run.ts';

export type Driver = 'simulated' | 'real';

/** A defect of the product, and the cells that fail because of it. */
export interface Cause {
  readonly description: string;
  /**
   * Lines of `SETUPS/CONDITIONS/PLACES/EVENTS SYMPTOMS`. Each part lists alternatives with commas, or is `*`. Every such
   * cell must show every such symptom, unless the symptom ends in `?` because it depends on a race.
   */
  readonly cells: readonly string[];
  /** Further lines that hold for one driver only. */
  readonly only?: Readonly<Partial<Record<Driver, readonly string[]>>>;
}

/** Delete a cause when it is fixed, and its entry in docs/known-issues.md. */
export const CAUSES: Readonly<Record<string, Cause>> = {
  'removed-node': {
    description:
      'A removed node that boots with its store and without a network starts a resource that has since become exclusive.',
    cells: ['*/removed/*/new-guarantee twice'],
  },
  'stalled-return': {
    description:
      'A node behind a stalled link is never counted as lost if its watchdog resets it and it returns within the tolerance.',
    cells: ['two-s3/small-mtu/active/restart down?'],
  },
};

export interface ExpectedSymptom {
  readonly cause: string;
  readonly symptom: Symptom;
  readonly isRace: boolean;
}

/** Returns the causes that a driver shows, each with all the lines that hold for it. */
export function causesFor(driver: Driver, causes = CAUSES): Record<string, Cause> {
  const entries = Object.entries(causes).flatMap(([name, { description, cells, only }]) => {
    const lines = [...cells, ...(only?.[driver] ?? [])];
    return lines.length > 0 ? [[name, { description, cells: lines }] as const] : [];
  });
  return Object.fromEntries(entries);
}

export function matches(pattern: string, cellName: string): boolean {
  const values = cellName.split('/');
  return pattern.split('/').every((part, at) => part === '*' || part.split(',').includes(values[at] ?? ''));
}

export function expectedSymptomsOf(cellName: string, causes: typeof CAUSES): ExpectedSymptom[] {
  return Object.entries(causes).flatMap(([cause, { cells }]) =>
    cells.flatMap((line) => {
      const [pattern = '', ...words] = line.split(' ');
      if (!matches(pattern, cellName)) return [];
      return words.map((word) => ({
        cause,
        symptom: word.replace('?', '') as Symptom,
        isRace: word.endsWith('?'),
      }));
    }),
  );
}

/** Returns the differences between the symptoms of a cell and the expected ones, in either direction. */
export function surprisesOf(
  cellName: string,
  symptoms: ReadonlyMap<Symptom, string>,
  causes: typeof CAUSES,
): string[] {
  const expected = expectedSymptomsOf(cellName, causes);
  const added = [...symptoms].filter(([symptom]) => !expected.some((each) => each.symptom === symptom));
  const gone = expected.filter(({ symptom, isRace }) => !isRace && !symptoms.has(symptom));
  return [
    ...added.map(([symptom, text]) => `${symptom}: ${text}`),
    ...gone.map(({ symptom, cause }) => `${symptom} is expected because of "${cause}", but did not occur`),
  ];
}
