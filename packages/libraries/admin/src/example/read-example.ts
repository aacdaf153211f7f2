import { HoldfastError } from '@holdfast/model';
import { type ValueKind, valueKind } from './value-kind.ts';

/** A name in braces in an example, to be replaced by a value from the user. */
export interface Placeholder {
  readonly name: string;
  readonly kind: ValueKind;
  /** Whether each node has its own value. */
  readonly isEach: boolean;
  /** Whether the value may be omitted, which drops the statements that use it. */
  readonly isOptional: boolean;
  readonly default?: string | undefined;
  /** Description shown to the user. */
  readonly text: string;
}

export interface Example {
  readonly name: string;
  /** The first line of the file. */
  readonly title: string;
  /** The minimum and maximum number of nodes. */
  readonly machines: { readonly least: number; readonly most: number };
  readonly placeholders: readonly Placeholder[];
  /** The example to whose resources this one adds. */
  readonly base?: string;
  /** The paragraphs of comments and statements that follow the header comment. */
  readonly paragraphs: readonly string[];
}

/** Matches a row of the placeholder table: `# {name}   kind   text`. */
const ROW = /^#\s+\{(\w+)\}\s+(\S.*?)\s{2,}(\S.*)$/;
/** Matches a value kind, such as `address`, `address each`, `address each or none` or `path = /srv`. */
const KIND = /^(\w+)( each)?( or none)?(?: = (.+))?$/;
const BASE = /^# Load the example (\S+) first\.$/m;
/** Matches a node count, such as `2`, `3 to 5` or `2 or more`. */
const COUNT = /^(\d+)(?: to (\d+)| (or more))?$/;

/**
 * Parses an example. Its first paragraph is a comment with the title and a table of placeholders, in which the row for
 * `{machine}` gives the number of nodes.
 * @throws HoldfastError CONFIG_SYNTAX if the table is malformed
 */
export function readExample(name: string, text: string): Example {
  const [head = '', ...paragraphs] = text.trim().split(/\n{2,}/);
  const lines = head.split('\n');
  const rows = lines.flatMap((line, at) => {
    const [, word = '', kind = '', about = ''] = ROW.exec(line) ?? [];
    return word === '' ? [] : [{ line: at + 1, word, kind, about }];
  });
  const fail = (line: number, problem: string): never => {
    throw new HoldfastError('CONFIG_SYNTAX', { problem }, { source: name, line, column: 1 });
  };
  const count = rows.find(({ word }) => word === 'machine');
  const [, least, most = least, more] = COUNT.exec(count?.kind ?? '') ?? [];
  if (least === undefined) fail(count?.line ?? 1, 'the number of nodes is missing');
  const placeholders = rows
    .filter((row) => row !== count)
    .map(({ line, word, kind, about }): Placeholder => {
      const [, type = '', each, none, value] = KIND.exec(kind) ?? [];
      return {
        name: word,
        kind: valueKind(type) ?? fail(line, `unknown value type "${kind}"`),
        isEach: each !== undefined,
        isOptional: none !== undefined,
        default: value,
        text: about,
      };
    });
  const [, base] = BASE.exec(head) ?? [];
  return {
    name,
    ...(base && { base }),
    title: lines[0]?.replace(/^#\s*/, '') ?? '',
    machines: { least: Number(least), most: more ? Number.POSITIVE_INFINITY : Number(most) },
    placeholders,
    paragraphs,
  };
}
