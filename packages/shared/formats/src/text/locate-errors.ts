import {
  type ErrorFinding,
  formatPosition,
  HoldfastError,
  listFindings,
  type TextPosition,
} from '@holdfast/model';
import { statementId } from '../crm-syntax/statement.ts';
import { isXml, readStatements } from './read-text.ts';

/** A text from which a configuration or a change was read. */
export interface SourceText {
  readonly name?: string | undefined;
  readonly text: string;
}

/** The lines of one object in a text. */
interface Passage {
  readonly id: string | undefined;
  readonly start: TextPosition;
  readonly lines: readonly string[];
}

/** Adds to an error about objects the positions in the texts that define them. */
export function locateError(error: HoldfastError, sources: readonly SourceText[]): HoldfastError {
  const { code, details, position, findings } = error;
  // The text is not at fault for a conflict.
  if (position || details.id === undefined || code === 'CONFIG_CONFLICT') return error;
  const [first = { id: `${details.id}`, entity: '', problem: error.message }, second] = findings ?? [];
  const place = positionOf(first, passagesOf(sources));
  if (!findings || !second || (code !== 'CONFIG_INVALID' && code !== 'AGENT_REFUSES'))
    return new HoldfastError(code, details, place, findings);
  const count = Number(details.count);
  return listFindings(code, withLines(findings, sources), { count, ...(place && { position: place }) });
}

/** Appends to each fault its position in the texts, if they define its object. */
export function withLines(findings: readonly ErrorFinding[], sources: readonly SourceText[]): ErrorFinding[] {
  const passages = findings.length > 0 ? passagesOf(sources) : new Map();
  return findings.map((each) => {
    const place = positionOf(each, passages);
    return place ? { ...each, problem: `${each.problem} (${formatPosition(place)})` } : each;
  });
}

function passagesOf(sources: readonly SourceText[]): Map<string | undefined, Passage[]> {
  const passages = sources.flatMap((each) => (isXml(each.text) ? elementsOf(each) : statementsOf(each)));
  return Map.groupBy(passages, ({ id }) => id);
}

function statementsOf({ name: source, text }: SourceText): Passage[] {
  const lines = text.split('\n');
  const statements = readStatements(text, source === undefined ? {} : { source });
  return statements.map(({ statement, position: { line, column } }, at) => {
    const own = lines.slice(line - 1, (statements[at + 1]?.position.line ?? lines.length + 1) - 1);
    const start = { ...(source !== undefined && { source }), line, column };
    return { id: statementId(statement), start, lines: own.map((each) => each.replace(/^\s*#.*/, '')) };
  });
}

/** Returns the elements that have an id. Their lines keep only the values of attributes, in their columns. */
function elementsOf({ name: source, text }: SourceText): Passage[] {
  const blank = (part: string) => part.replace(/[^\n]/g, ' ');
  const xml = text.replace(/<!--.*?(?:-->|$)/gs, blank);
  const values = xml.replace(/(=\s*(?:"[^"<]*"|'[^'<]*'))|[^\n=]+/g, (part, value) => value ?? blank(part));
  const lines = values.split('\n');
  const passages: Passage[] = [];
  const open: { readonly id: string | undefined; readonly start: TextPosition }[] = [];
  let [line, lineStart] = [1, 0];
  const positionAt = (offset: number): TextPosition => {
    for (; lineStart + (lines[line - 1]?.length ?? 0) < offset; line++)
      lineStart += (lines[line - 1]?.length ?? 0) + 1;
    return { ...(source !== undefined && { source }), line, column: offset - lineStart + 1 };
  };
  for (const { 0: tag, index } of xml.matchAll(/<\/?\w(?:"[^"<]*"|'[^'<]*'|[^<>"'])*>/g)) {
    const isEnd = tag.startsWith('</');
    const id = /^<\w+_ref\b/.test(tag) ? undefined : /\sid\s*=\s*["']([^"']+)/.exec(tag)?.[1];
    if (!isEnd) open.push({ id, start: positionAt(index) });
    const element = isEnd || tag.endsWith('/>') ? open.pop() : undefined;
    if (element?.id === undefined) continue;
    const end = positionAt(index + tag.length);
    // A single line may hold other elements, even the whole document.
    const isShared = end.line === element.start.line;
    passages.push({ ...element, lines: isShared ? [] : lines.slice(element.start.line - 1, end.line) });
  }
  return passages;
}

/** A statement may have many lines, so this looks in it for a word that the description quotes or repeats. */
function positionOf(
  { id, entity, problem }: ErrorFinding,
  passages: ReadonlyMap<string | undefined, readonly Passage[]>,
): TextPosition | undefined {
  const own = passages.get(id) ?? passages.get(entity.slice(entity.indexOf('/') + 1));
  const quoted = [...problem.matchAll(/"([^"]+)"/g)].map(([, word = '']) => word);
  const words = [...quoted, ...(problem.match(/[\w/](?:[\w/:.@-]*\w)?/g) ?? [])].filter(
    (word) => word !== id,
  );
  // Properties and defaults are usually written without the id of their set.
  const candidates = own ?? (/^(options|.*-defaults)\//.test(entity) ? (passages.get(undefined) ?? []) : []);
  for (const word of words) {
    const pattern = new RegExp(`(?<![\\w-])${RegExp.escape(word)}(?![\\w-])`);
    for (const { start, lines } of candidates) {
      const at = lines.findIndex((each) => pattern.test(each));
      if (at >= 0) return { ...start, line: start.line + at, column: (lines[at]?.search(pattern) ?? 0) + 1 };
    }
  }
  return own?.[0]?.start;
}
