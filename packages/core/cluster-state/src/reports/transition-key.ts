/** Encodes the leader's term as the UUID that CIB readers expect in a transition key. */
function termUuid(term: number): string {
  return `00000000-0000-4000-8000-${term.toString(16).padStart(12, '0')}`;
}

/** Parses the term and transition from a key. Returns undefined if Holdfast did not create it. */
export function readTransitionKey(
  key: string,
): { readonly term: number; readonly transition: number } | undefined {
  const match = /^\d+:(\d+):\d+:00000000-0000-4000-8000-([0-9a-f]{12})$/.exec(key);
  if (!match) return undefined;
  return { transition: Number(match[1]), term: Number.parseInt(match[2] ?? '', 16) };
}

/** Formats `action:transition:expected-rc:uuid`, as recorded in operation histories. */
export function transitionKey(options: {
  action: number;
  transition: number;
  targetRc: number;
  term: number;
}): string {
  return `${options.action}:${options.transition}:${options.targetRc}:${termUuid(options.term)}`;
}
