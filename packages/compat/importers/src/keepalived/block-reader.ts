import type { Outcome } from '../import-result.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import { keywordOf } from './statement-outcomes.ts';

/** Reads the settings in a block, and reports each line that it reads. */
export class BlockReader {
  readonly #lines: readonly KeepalivedStatement[];
  readonly #report: ReportOutcome;

  constructor(lines: readonly KeepalivedStatement[] | undefined, report: ReportOutcome) {
    this.#lines = lines ?? [];
    this.#report = report;
  }

  /** Returns all statements with a keyword, without reporting them. */
  all(keyword: string): KeepalivedStatement[] {
    return this.#lines.filter(({ words }) => keywordOf(words[0] ?? '') === keyword);
  }

  /** Returns the lines of all lists with a keyword, without reporting them. */
  entries(keyword: string): KeepalivedStatement[] {
    return this.all(keyword).flatMap(({ block = [] }) => block);
  }

  /** Returns the statement that counts, and reports its repetitions as dropped. */
  one(keyword: string, which: 'first' | 'last' = 'last'): KeepalivedStatement | undefined {
    const all = this.all(keyword);
    const chosen = all.at(which === 'first' ? 0 : -1);
    for (const each of all)
      if (each !== chosen) this.#report(each, ['dropped', `only the ${which} "${keyword}" counts`]);
    return chosen;
  }

  /** Returns the arguments of a setting, and reports the setting with the given outcome. */
  take(keyword: string, outcome: Outcome): readonly string[] | undefined {
    const statement = this.one(keyword);
    if (statement !== undefined) this.#report(statement, outcome);
    return statement?.words.slice(1);
  }
}

/** Parses a decimal number. Returns undefined if it is missing, invalid or out of range. */
export function numberIn(text: string | undefined, min: number, max: number): number | undefined {
  const value = /^[+-]?\d+(\.\d+)?$/.test(text ?? '') ? Number(text) : Number.NaN;
  return value >= min && value <= max ? value : undefined;
}

/** Converts a number of seconds, which may have a fraction, to a duration. */
export function durationOf(seconds: number): string {
  return Number.isInteger(seconds) ? `${seconds}s` : `${Math.round(seconds * 1000)}ms`;
}
