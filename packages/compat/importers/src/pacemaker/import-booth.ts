import type { ForeignFile, ImportReport, Outcome } from '../import-result.ts';

const KEPT: Outcome = ['kept', 'booth goes on reading this file: leave it in place'];
const MANUAL: Outcome = [
  'dropped',
  'booth grants a manual ticket with an expiry time in the past, which Holdfast refuses: remove the ticket ' +
    'from this file, and use holdfast ticket grant NAME --force (docs/sites.md)',
];

/** Reports each `key = value` line of a `booth.conf`. booth itself keeps running, so nothing is converted. */
export function importBooth({ name: file, text }: ForeignFile, list: ImportReport): void {
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [, key, value = ''] = /^\s*([\w-]+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (key === undefined) continue;
    const [outcome, reason] = key === 'mode' && /^["']?manual\b/i.test(value) ? MANUAL : KEPT;
    list.add(outcome, file, at + 1, `${key} = ${value}`, reason);
  }
}
