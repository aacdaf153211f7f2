import { useState } from 'preact/hooks';

/** Hook that returns the first items of a list, and a button that shows or hides the others if there are any. */
export function useShortened<T>(list: readonly T[], limit: number) {
  const [isWhole, setWhole] = useState(false);
  const button = list.length > limit && (
    <button type="button" class="small more" aria-expanded={isWhole} onClick={() => setWhole(!isWhole)}>
      {isWhole ? 'Show fewer' : `Show ${list.length - limit} more`}
    </button>
  );
  return [isWhole ? list : list.slice(0, limit), button] as const;
}
