import { assignment } from '@holdfast/formats';
import type { Example, Placeholder } from './read-example.ts';

/** A value for all machines, or one for each; `none` for what there need not be. */
export type ExampleValue = string | readonly string[] | typeof NONE;
/** The values for the placeholders of an example, by name. */
export type ExampleValues = ReadonlyMap<string, ExampleValue>;

/** There is no such thing. */
export const NONE = Symbol('none');

/** A statement with its continued lines. */
const STATEMENT = /^(?:.*\\\n)*.*$/gm;
/** A word, in which quotes may hold blanks. */
const WORD = /(?:"[^"]*"|[^\s"\\])+/g;
const PLACEHOLDER = /\{(\w+)\}/g;

/** Placeholders that the example needs a value for, in the order of its table, given the values that are known. */
export function neededValues(
  example: Example,
  machines: readonly string[],
  values: ExampleValues,
): Placeholder[] {
  const used = new Set(
    example.paragraphs
      .flatMap(statementsOf)
      .filter((each) => !each.startsWith('#') && isWanted(each, machines, values))
      .flatMap(namesIn),
  );
  return example.placeholders.filter(({ name }) => used.has(name));
}

/**
 * The configuration for one's own machines. A statement with `{machine}` is written for each of them. One that names a
 * machine that there is not (`{machine4}` of three), or a thing that there need not be, is left out; a paragraph
 * without statements that are left is, too. @param values all that `neededValues` names
 */
export function fillExample(example: Example, machines: readonly string[], values: ExampleValues): string {
  const paragraphs = example.paragraphs.flatMap((paragraph) => {
    const lines = statementsOf(paragraph).flatMap((statement) => {
      if (statement.startsWith('#')) return [statement];
      if (!isWanted(statement, machines, values)) return [];
      const isRepeated = namesIn(statement).includes('machine');
      return (isRepeated ? machines : [undefined]).map((machine) =>
        fillStatement(statement, (name) => {
          if (name === 'machine') return machine;
          const place = machineNumber(name);
          if (place !== undefined) return machines[place - 1];
          const value = values.get(name);
          if (typeof value === 'object') return value[machine === undefined ? 0 : machines.indexOf(machine)];
          return typeof value === 'string' ? value : undefined;
        }),
      );
    });
    return lines.some((line) => !line.startsWith('#')) ? [lines.join('\n')] : [];
  });
  return `# ${example.title}\n\n${paragraphs.join('\n\n')}\n`;
}

function statementsOf(paragraph: string): string[] {
  return paragraph.match(STATEMENT)?.filter((each) => each !== '') ?? [];
}

function namesIn(statement: string): string[] {
  return [...statement.matchAll(PLACEHOLDER)].map(([, name = '']) => name);
}

/** `machine3` is the third one. */
function machineNumber(name: string): number | undefined {
  const [, digits] = /^machine(\d+)$/.exec(name) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

function isWanted(statement: string, machines: readonly string[], values: ExampleValues): boolean {
  return namesIn(statement).every(
    (name) => (machineNumber(name) ?? 0) <= machines.length && values.get(name) !== NONE,
  );
}

/** Values are written so that they are read as they are, whatever characters they have. */
function fillStatement(statement: string, find: (name: string) => string | undefined): string {
  return statement.replace(WORD, (word) => {
    if (!word.includes('{')) return word;
    const filled = (text: string): string =>
      text.replace(PLACEHOLDER, (whole, name: string) => find(name) ?? whole);
    const [, name, value = ''] = /^([\w-]+)=(.*)$/s.exec(word) ?? [];
    return name === undefined ? filled(word) : assignment(name, filled(value.replace(/^"(.*)"$/s, '$1')));
  });
}
