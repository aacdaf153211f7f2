import { type FindingCode, findingRow } from '@holdfast/protocol';

/** Where the packages install the manual. */
const MANUAL_DIRECTORY = '/usr/share/doc/holdfast';

/** Returns the path of a code's runbook on a node, or null if it has none. */
export function runbookOf(code: FindingCode): string | null {
  const page = findingRow(code)?.runbook;
  return page === undefined ? null : `${MANUAL_DIRECTORY}/${page}`;
}
