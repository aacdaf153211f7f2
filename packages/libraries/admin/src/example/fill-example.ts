import { assignment } from '@holdfast/formats';
import type { Example, Placeholder } from './read-example.ts';

/** One value for all nodes, one value per node, or `NONE` for an omitted optional value. */
export type ExampleValue = string | readonly string[] | typeof NONE;
/** The values for the placeholders of an example, by name. */
export type ExampleValues = ReadonlyMap<string, ExampleValue>;

/** Marks an optional value that the user omitted. */
export const NONE = Symbol('none');

/** Matches a statement, including its continuation lines. */
const STATEMENT = /^(?:.*\\\n)*.*$/gm;
/** Matches a token, which may contain quoted whitespace. */
const TOKEN = /(?:"[^"]*"|[^\s"\\])+/g;
const PLACEHOLDER = /\{(\w+)\}/g;
/** Matches the first line of a paragraph that applies to only one value of a placeholder. */
const CONDITION = /^# If \{(\w+)\} is (\w+):\n/;

/** Matches a part of a statement that is left out with the value that it names. */
const OPTIONAL_PART = / \[([^\]]*\{(\w+)\}[^\]]*)\]/g;

/** Returns the placeholders that the example needs, in declaration order, given the values known so far. */
export function neededValues(
  example: Example,
  machines: readonly string[],
  values: ExampleValues,
): Placeholder[] {
  const used = new Set([
    ...example.paragraphs.map((paragraph) => CONDITION.exec(paragraph)?.[1]),
    ...paragraphsOf(example, values)
      .flatMap(statementsOf)
      .filter((each) => !each.startsWith('#') && isWanted(each, machines, values))
      .flatMap(namesIn),
  ]);
  return example.placeholders.filter(({ name }) => used.has(name));
}

/**
 * Renders an example for the given nodes. A statement with `{machine}` is repeated for each node. A statement is
 * dropped if it names a node that does not exist (`{machine4}` with three nodes) or an omitted value, and so is a
 * paragraph with no statements left. @param values a value for each of `neededValues`
 */
export function fillExample(example: Example, machines: readonly string[], values: ExampleValues): string {
  const paragraphs = paragraphsOf(example, values).flatMap((paragraph) => {
    const lines = statementsOf(paragraph).flatMap((statement) => {
      if (statement.startsWith('#')) return [statement];
      if (!isWanted(statement, machines, values)) return [];
      const isRepeated = namesIn(statement).includes('machine');
      return (isRepeated ? machines : [undefined]).map((machine) =>
        fillStatement(statement, (name) => {
          if (name === 'machine') return machine;
          const position = machineNumber(name);
          if (position !== undefined) return machines[position - 1];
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

/** Returns the paragraphs whose condition holds or is still undecided, without that condition. */
function paragraphsOf({ paragraphs }: Example, values: ExampleValues): string[] {
  return paragraphs.flatMap((paragraph) => {
    const [, name = '', wanted] = CONDITION.exec(paragraph) ?? [];
    if ((values.get(name) ?? wanted) !== wanted) return [];
    return paragraph
      .replace(CONDITION, '')
      .replace(OPTIONAL_PART, (_whole, part: string, value: string) =>
        values.get(value) === NONE ? '' : ` ${part}`,
      );
  });
}

function statementsOf(paragraph: string): string[] {
  return paragraph.match(STATEMENT)?.filter((each) => each !== '') ?? [];
}

function namesIn(statement: string): string[] {
  return [...statement.matchAll(PLACEHOLDER)].map(([, name = '']) => name);
}

/** Returns the one-based node number in a placeholder such as `machine3`. */
function machineNumber(name: string): number | undefined {
  const [, digits] = /^machine(\d+)$/.exec(name) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

function isWanted(statement: string, machines: readonly string[], values: ExampleValues): boolean {
  return namesIn(statement).every(
    (name) => (machineNumber(name) ?? 0) <= machines.length && values.get(name) !== NONE,
  );
}

/** Substitutes the placeholders in a statement, quoting values so that special characters are preserved. */
function fillStatement(statement: string, find: (name: string) => string | undefined): string {
  return statement.replace(TOKEN, (word) => {
    if (!word.includes('{')) return word;
    const filled = (text: string): string =>
      text.replace(PLACEHOLDER, (whole, name: string) => find(name) ?? whole);
    const [, name, value = ''] = /^([\w-]+)=(.*)$/s.exec(word) ?? [];
    return name === undefined ? filled(word) : assignment(name, filled(value.replace(/^"(.*)"$/s, '$1')));
  });
}
