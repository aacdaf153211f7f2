import { useState } from 'preact/hooks';
import type { OperatorAction } from '../actions/operator-action.ts';

interface PowerOffFormProps {
  readonly name: string;
  /** Called on every edit, after which an earlier preview no longer matches the form. */
  readonly onEdit: () => void;
  readonly onPreview: (action: OperatorAction) => void;
}

/** Asks for the two things that `holdfast node confirm` requires: `--powered-off` and `--reason`. */
export function PowerOffForm({ name, onEdit, onPreview }: PowerOffFormProps) {
  const [isOff, setOff] = useState(false);
  const [reason, setReason] = useState('');
  return (
    <form
      class="power-off"
      onInput={onEdit}
      onSubmit={(event) => {
        event.preventDefault();
        onPreview({ about: 'member', kind: 'confirm', name, reason, ...(isOff && { poweredOff: true }) });
      }}
    >
      <p>
        <b>If {name} is still running, its resources will run twice, and data can be lost.</b> A host that
        does not answer may still be running. A confirmation cannot be undone.
      </p>
      <label>
        <input type="checkbox" onChange={({ currentTarget }) => setOff(currentTarget.checked)} /> I have seen
        that {name} is powered off
      </label>
      <label>
        How do you know? The audit log records this with your name.
        <input type="text" maxLength={500} onInput={({ currentTarget }) => setReason(currentTarget.value)} />
      </label>
      <button type="submit" disabled={!isOff || reason.trim() === ''}>
        Preview
      </button>
    </form>
  );
}
