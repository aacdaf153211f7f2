import type { PreviewStep, TransitionPreview } from '@holdfast/protocol';

export type { PreviewStep, TransitionPreview };

/** Formats a preview as one sentence per step. */
export function previewLines({ steps }: TransitionPreview): string[] {
  return steps.map(sentence);
}

function sentence({ kind, subject, from, to, reason }: PreviewStep): string {
  const why = reason === undefined ? '' : `: ${reason}`;
  switch (kind) {
    case 'fence':
      return `${subject} is fenced (${to})${why}`;
    case 'stop':
      return `${subject} stops on ${from} and does not start on another node${why}`;
    case 'demote':
      return `${subject} is demoted on ${from} and is not promoted on another node${why}`;
    case 'move':
      return `${subject} stops on ${from} and starts on ${to}${why}`;
    case 'migrate':
      return `${subject} is live-migrated from ${from} to ${to}`;
    case 'restart':
      return `${subject} restarts on ${to}${why}`;
    case 'reload':
      return `${subject} reloads on ${to}`;
    case 'promote':
      return from === undefined
        ? `${subject} is promoted on ${to}`
        : `${subject} is promoted on ${to} instead of ${from}`;
    case 'start':
      return `${subject} starts ${to === undefined ? reason : `on ${to}`}`;
    case 'no-place':
      return `${subject} does not start on any node${why}`;
  }
}
