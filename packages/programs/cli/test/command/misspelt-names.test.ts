import { ConfigurationDraft, readStatements, setTargetRole } from '@holdfast/formats';
import type { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';
import { explainError } from '../../src/command/explain-error.ts';

/** Returns the error message that `work` produces on a configuration with `web` and `database`. */
function errorMessage(work: (draft: ConfigurationDraft) => void): string {
  const draft = new ConfigurationDraft();
  const text = 'primitive web ocf:x:web\nprimitive database ocf:x:database';
  draft.update(readStatements(text, { source: 'x' }), 'create');
  try {
    work(draft);
  } catch (error) {
    return explainError(error as HoldfastError).join('\n');
  }
  return 'done';
}

test('an unknown name is reported with a suggestion', () => {
  expect(errorMessage((draft) => setTargetRole(draft, 'wbe', 'Stopped'))).toMatch(
    /resource wbe not found(.|\n)*did you mean web\?/,
  );
  expect(errorMessage((draft) => draft.delete(['databse']))).toContain('did you mean database?');
  expect(errorMessage((draft) => draft.delete(['mail']))).toContain('holdfast configure show');
});
