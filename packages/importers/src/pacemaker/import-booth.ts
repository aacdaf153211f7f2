import type { ForeignFile, ImportReport } from '../import-result.ts';

const NO_TICKETS =
  'this cluster knows of no other site: people grant its tickets (holdfast ticket grant NAME)';

/** Reports each `key = value` line of a `booth.conf` as dropped, because Holdfast has no booth equivalent. */
export function importBooth({ name: file, text }: ForeignFile, list: ImportReport): void {
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [, key = '', value = ''] = /^\s*([\w-]+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (key === '') continue;
    const reason =
      key === 'ticket'
        ? `${NO_TICKETS}. Stop booth at all sites before you move this one, or another site takes the ticket and starts too`
        : NO_TICKETS;
    list.add('dropped', file, at + 1, `${key} = ${value}`, reason);
  }
}
