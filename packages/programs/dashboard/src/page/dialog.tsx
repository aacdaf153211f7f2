import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** The frame of the panel of a resource, node or incident. */
export function Dialog({ title, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = useRef<HTMLButtonElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  // Following a link in the panel replaces the element that has the focus.
  useEffect(() => close.current?.focus(), [title]);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby="panel-title" {...{ closedby: 'any' }}>
      <form method="dialog" class="heading">
        <h2 id="panel-title">{title}</h2>
        <button type="submit" class="small" ref={close}>
          Close
        </button>
      </form>
      {children}
    </dialog>
  );
}
