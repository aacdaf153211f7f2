import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

export interface CommandProps {
  readonly text: string;
  readonly children?: ComponentChildren;
}

/** Shows a command line with a copy button and optional further buttons. */
export function Command({ text, children }: CommandProps) {
  const [isCopied, setCopied] = useState(false);
  const copy = async () => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
    setTimeout(() => setCopied(false), 2_000);
  };
  return (
    <p class="command">
      <code>{text}</code>
      {/* The clipboard API is available only over TLS or on localhost. */}
      {window.isSecureContext && (
        <button type="button" class="small" onClick={() => void copy()} aria-label={`Copy: ${text}`}>
          {isCopied ? 'Copied' : 'Copy'}
        </button>
      )}
      {children}
    </p>
  );
}
