import { CHECK_SUBJECTS, FINDINGS, type FindingRow } from '@holdfast/protocol';
import { checkLevel } from '../../packages/programs/cli/src/cluster/finding.ts';

type Row = FindingRow & { readonly code: string };

const ROWS: readonly Row[] = Object.entries(FINDINGS).map(([code, row]) => ({ code, ...row }));

/** The codes that have a runbook, each with its page. */
export const RUNBOOKS = ROWS.flatMap(({ code, source, runbook }) =>
  runbook ? { code, source, target: runbook } : [],
);

/** The default of each delay, as the manual writes it. */
const DELAYS = { outage: '10 s', warning: '5 min', maintenance: '1 h' };

const TABLES: Readonly<Record<string, () => string[]>> = {
  warnings: () =>
    table(
      ['code', 'level', 'meaning', 'subjects', 'remedy'],
      from('status').map((row) => [name(row), row.level, row.meaning, row.about ?? '', remedy(row)]),
    ),
  problems: () =>
    table(
      ['code', 'level', 'meaning', 'remedy'],
      from('assessment', 'incident').map((row) => [name(row), row.level, row.meaning, remedy(row)]),
    ),
  checks: () =>
    table(
      ['code', 'subject', 'level', 'meaning', 'remedy'],
      from('check').map((row) => [
        name(row),
        `\`${row.checkSubject}\``,
        checkLevel(row.level),
        row.meaning,
        remedy(row),
      ]),
    ),
  subjects: () =>
    table(
      ['subject', 'codes'],
      CHECK_SUBJECTS.flatMap((subject) => {
        const rows = ROWS.filter((row) => row.checkSubject === subject && row.source !== 'check');
        return rows.length === 0 ? [] : [[`\`${subject}\``, rows.map(name).join(', ')]];
      }),
    ),
  delays: () =>
    table(
      ['after', 'codes'],
      Object.entries(DELAYS).flatMap(([delay, text]) => {
        const rows = from('status').filter((row) => row.delay === delay);
        return rows.length === 0 ? [] : [[text, rows.map(name).join(', ')]];
      }),
    ),
};

/** Returns a page with its tables of the catalogue of findings generated again. */
export function withFindings(page: string): string {
  return page.replace(
    /(<!-- Generated from finding-catalogue\.ts: (\w+) -->\n).*?(?=<!-- End -->)/gs,
    (_, start: string, kind: string) => {
      const lines = TABLES[kind]?.();
      if (!lines) throw new Error(`the catalogue has no table of ${kind}`);
      return `${start}\n${lines.join('\n')}\n\n`;
    },
  );
}

function from(...sources: readonly FindingRow['source'][]): Row[] {
  return ROWS.filter(({ source }) => sources.includes(source));
}

function name({ code }: Row): string {
  return `\`${code}\``;
}

function remedy({ remedy, runbook }: Row): string {
  return runbook === undefined ? remedy : `${remedy} See the [runbook](../${runbook}).`;
}

function table(heading: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`.replaceAll('|  |', '| |');
  return [line(heading), `|${'---|'.repeat(heading.length)}`, ...rows.map(line)];
}
