import type { ForeignFile, ImportReport } from '../import-result.ts';
import { linesOf } from './shell-variables.ts';

/** The variables that configure Pacemaker's own daemons and their debugging. */
const OWN_VARIABLE = /^(PCMK_|VALGRIND_OPTS$|G_SLICE$|MALLOC_)/;

/** Reports the variables that Pacemaker's agents inherited. The values are omitted, because they may be passwords. */
export function reportEnvironment({ name: file, text }: ForeignFile, list: ImportReport): void {
  for (const { line, key } of linesOf(text)) {
    if (key === '') list.add('dropped', file, line, 'this line', 'not an assignment, and it is not run');
    else if (OWN_VARIABLE.test(key)) list.add('dropped', file, line, key, 'applies only to Pacemaker itself');
    else
      list.add(
        'changed',
        file,
        line,
        key,
        'if agents need it, add it to "agentEnvironment" in each holdfast.json',
      );
  }
}
