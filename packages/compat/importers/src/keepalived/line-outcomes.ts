import { isSecretName } from '@holdfast/model';
import type { ImportReport, Outcome } from '../import-result.ts';
import { limitToCompared } from './compared-keywords.ts';
import { isList, type KeepalivedStatement } from './parse-keepalived.ts';
import {
  GLOBAL_OUTCOMES,
  INSTANCE_OUTCOMES,
  keywordOf,
  lookUpOutcome,
  MAIL,
  NO_MAIL,
  TOP_LEVEL_OUTCOMES,
} from './statement-outcomes.ts';

/** Callback that records the import outcome of a line. `options` are the option keywords on a line of a list. */
export type ReportOutcome = (
  statement: KeepalivedStatement,
  outcome: Outcome,
  options?: readonly string[],
) => void;

const SEVERITY = { kept: 0, changed: 1, dropped: 2 };
/** Blocks that get one note as a whole, without notes for their lines. */
const SINGLE_NOTE_BLOCKS = new Set([
  'authentication',
  'auth_hmac',
  'unicast_peer',
  'notification_email',
  'group',
]);
const TRANSLATED_LISTS =
  /^(virtual_(ipaddress(_excluded)?|routes|rules)|track_(script|interface|process|file))$/;

/** Collects the import outcome of each line, and writes the report. A line that nothing has read is dropped. */
export class LineOutcomes {
  /** The entries of `COMPARED` that the report has called "kept". */
  readonly keptKeywords = new Set<string>();
  readonly #found = new Map<KeepalivedStatement, { outcome: Outcome; options: readonly string[] }>();
  readonly #first = new Map<KeepalivedStatement, Outcome>();

  /** Records an outcome that replaces any other of its line, and that the report shows before the other lines. */
  readonly reportFirst: ReportOutcome = (statement, outcome) => void this.#first.set(statement, outcome);

  /** Records an outcome. Of several for one line the worst counts, and the reasons of changes add up. */
  readonly report: ReportOutcome = (statement, outcome, options = []) => {
    const before = this.#found.get(statement)?.outcome;
    if (before === undefined || SEVERITY[outcome[0]] > SEVERITY[before[0]])
      this.#found.set(statement, { outcome, options });
    else if (before[0] === 'changed' && outcome[0] === 'changed' && !before[1].includes(outcome[1]))
      this.#found.set(statement, { outcome: ['changed', `${before[1]}; ${outcome[1]}`], options });
  };

  /** Adds the notes of a statement and of the lines in its block. */
  addNotes(
    list: ImportReport,
    statement: KeepalivedStatement,
    hasMail: boolean,
    path: readonly string[] = [],
  ): void {
    const keyword = path.length > 1 && isList(path.at(-1) ?? '') ? '*' : keywordOf(statement.words[0] ?? '');
    const { outcome: found = defaultOutcome(statement, keyword, path), options = [] } =
      this.#found.get(statement) ?? {};
    if (found !== undefined) {
      const key = [...path, keyword].join(' ');
      const keys = [key, ...options.map((option) => `${key} ${option}`)];
      const first = this.#first.get(statement);
      const [kind, reason] =
        first ?? (found === MAIL && !hasMail ? NO_MAIL : limitToCompared(found, statement, keys));
      list.add(kind, statement.file, statement.line, subjectOf(statement), reason, first !== undefined);
      if (kind === 'kept') for (const each of keys) this.keptKeywords.add(each);
      if (kind === 'dropped' || SINGLE_NOTE_BLOCKS.has(keyword)) return;
    }
    for (const each of statement.block ?? []) this.addNotes(list, each, hasMail, [...path, keyword]);
  }
}

/** Returns the outcome of a statement that was not translated, or undefined for a block that only groups lines. */
function defaultOutcome(
  { words, block }: KeepalivedStatement,
  keyword: string,
  path: readonly string[],
): Outcome | undefined {
  const onlyGroups = block !== undefined && words.length === 1;
  if (path.length === 0)
    return keyword === 'global_defs' && onlyGroups ? undefined : lookUpOutcome(TOP_LEVEL_OUTCOMES, keyword);
  const parent = path.join(' ');
  if (parent === 'global_defs') return lookUpOutcome(GLOBAL_OUTCOMES, keyword);
  if (parent !== 'vrrp_instance' && parent !== 'vrrp_sync_group') return lookUpOutcome({}, keyword);
  if (!TRANSLATED_LISTS.test(keyword)) return lookUpOutcome(INSTANCE_OUTCOMES, keyword);
  if (onlyGroups) return undefined;
  return [block ? 'changed' : 'dropped', 'only the lines between the braces are read'];
}

/** Returns a line for the report without secrets. Command arguments are omitted because they may contain some. */
function subjectOf({ words }: KeepalivedStatement): string {
  const [keyword = '', value = ''] = words;
  if (/^(\w*script|process|misc_path|quorum_(up|down)|notify(_\w+)?)$/.test(keyword))
    return `${keyword} ${value.split(/\s/, 1)[0]}`.trim();
  return isSecretName(keyword) || /^(auth|key$)/.test(keyword) ? keyword : words.join(' ');
}
