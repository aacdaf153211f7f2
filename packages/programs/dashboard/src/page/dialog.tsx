import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { TimeZone } from './time.tsx';

interface DialogProps {
  readonly title: string;
  /** Stays in view while the panel is scrolled. */
  readonly notice: ComponentChildren;
  readonly isStale: boolean;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** The frame of the panel of a resource, node or incident. */
export function Dialog({ title, notice, isStale, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement;
    dialog.current?.showModal();
    // The opener may be gone: a row of the matrix is replaced when it changes its section, and a URL has no opener.
    return () =>
      void setTimeout(() => {
        const row = document.querySelector<HTMLElement>(`.matrix [title="${CSS.escape(title)}"]`);
        const target = opener.isConnected && opener.matches('main *') ? opener : row;
        (target ?? document.querySelector('main'))?.focus({ preventScroll: true });
      });
  }, []);
  // Following a link in the panel replaces the element that has the focus.
  useEffect(() => close.current?.focus(), [title]);
  return (
    <dialog
      ref={dialog}
      class={isStale ? 'stale' : ''}
      onClose={onClose}
      aria-labelledby="panel-title"
      {...{ closedby: 'any' }}
    >
      <form method="dialog" class="heading">
        <h2 id="panel-title">{title}</h2>
        <button type="submit" class="small" ref={close}>
          Close
        </button>
      </form>
      {notice}
      {children}
      <TimeZone />
    </dialog>
  );
}
