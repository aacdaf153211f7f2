import type { EditedText } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { explainError } from './explain-error.ts';

export interface EditSteps<T> {
  /** Opens the editor, at this line if there is one. */
  readonly edit: (text: string, line?: number) => EditedText;
  /** Uses the edited text. @throws HoldfastError to reject it */
  readonly accept: (text: string) => Promise<T>;
  /** Undefined if nobody can be asked. */
  readonly confirm: ((question: string) => Promise<boolean>) | undefined;
  readonly report: (line: string) => void;
}

/** After these errors, the text may be based on an outdated configuration, which no edit repairs. */
const FINAL_ERRORS = ['CONFIG_CONFLICT', 'WAIT_FAILED', 'TIMEOUT'];

/** Lets the user edit a text until it is accepted. If the user gives up, the file is kept and the error is thrown. */
export async function editUntilAccepted<T>(text: string, steps: EditSteps<T>): Promise<T> {
  let edited = steps.edit(text);
  try {
    for (;;) {
      const current = edited;
      try {
        const result = await steps.accept(current.text);
        current.remove();
        return result;
      } catch (error) {
        if (!(error instanceof HoldfastError) || FINAL_ERRORS.includes(error.code)) throw error;
        if (
          !(await steps.confirm?.(
            [
              ...explainError(error, error.details.id === undefined ? current.text : undefined),
              'Edit again?',
            ].join('\n'),
          ))
        )
          throw error;
        edited = steps.edit(current.text, error.position?.line);
        current.remove();
      }
    }
  } catch (error) {
    steps.report(`your edits are saved in ${edited.file}`);
    throw error;
  }
}
