import { HoldfastError } from '@holdfast/model';
import { suggestName } from '../agent-metadata/suggest-name.ts';

/** Builds a NO_SUCH_OBJECT error. If a known name is similar, the `meant` detail suggests it. */
export function noSuchObject(kind: string, id: string, known: readonly string[]): HoldfastError {
  const meant = suggestName(
    id,
    known.map((name) => ({ name, shortText: '' })),
  );
  return new HoldfastError('NO_SUCH_OBJECT', { kind, id, ...(meant === undefined ? {} : { meant }) });
}
