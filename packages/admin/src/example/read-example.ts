import { HoldfastError } from '@holdfast/model';
import { type ValueKind, valueKind } from './value-kind.ts';

/** A word in braces that is replaced by a value of one's own machines. */
export interface Placeholder {
  readonly name: string;
  readonly kind: ValueKind;
  /** Each machine has its own value. */
  readonly isEach: boolean;
  /** There need be none: then the statements that name it are left out. */
  readonly isOptional: boolean;
  readonly default?: string;
  /** Its meaning, for people. */
  readonly text: string;
}

/** An example as its file says it. */
export interface Example {
  readonly name: string;
  /** The first line of the file. */
  readonly title: string;
  /** How many machines it is for. */
  readonly machines: { readonly least: number; readonly most: number };
  readonly placeholders: readonly Placeholder[];
  /** Everything after the comment with the placeholders: paragraphs of comments and statements. */
  readonly paragraphs: readonly string[];
}

/** `# {name}   kind   text` */
const ROW = /^#\s+\{(\w+)\}\s+(\S.*?)\s{2,}(\S.*)$/;
/** `address`, `address each`, `address each or none`, `path = /srv` */
const KIND = /^(\w+)( each)?( or none)?(?: = (.+))?$/;
/** `2`, `3 to 5`, `2 or more` */
const COUNT = /^(\d+)(?: to (\d+)| (or more))?$/;

/**
 * Reads an example. Its first paragraph is a comment: the title, and a table of the words in braces, that of `{machine}`
 * with the number of machines.
 * @throws HoldfastError CONFIG_SYNTAX when the table cannot be read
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
  if (least === undefined) fail(count?.line ?? 1, 'the number of machines is missing');
  const placeholders = rows
    .filter((row) => row !== count)
    .map(({ line, word, kind, about }): Placeholder => {
      const [, type = '', each, none, value] = KIND.exec(kind) ?? [];
      return {
        name: word,
        kind: valueKind(type) ?? fail(line, `"${kind}" is no kind of value`),
        isEach: each !== undefined,
        isOptional: none !== undefined,
        ...(value === undefined ? {} : { default: value }),
        text: about,
      };
    });
  return {
    name,
    title: lines[0]?.replace(/^#\s*/, '') ?? '',
    machines: { least: Number(least), most: more ? Number.POSITIVE_INFINITY : Number(most) },
    placeholders,
    paragraphs,
  };
}
