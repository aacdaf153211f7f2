/** A string in a configuration that has a placeholder where a secret was hidden. */
export interface MaskedValue {
  /** The id of the nearest primitive, or else of the object. */
  readonly owner: string;
  readonly name: string;
  readonly value: string;
}

/** `HIDDEN_VALUE`, to which the dashboard adds a number, or `HIDDEN_IN_AUDIT`. */
const PLACEHOLDER = String.raw`(?:\*{6}\d*|\(hidden\))`;
/** Any name counts, because an agent can declare any parameter private. */
const NAMED = String.raw`(?:[\w.]=|--\w[\w.-]{0,256} {1,8})`;
/** The places in which `secret-parts.ts` and `harmless-parts.ts` hide a secret. Asterisks anywhere else are the user's text. */
const MASKED = new RegExp(
  [
    `(?:^|[\\s,;])${PLACEHOLDER}$`,
    `^(?:exec +)?[\\w./+-]+ +${PLACEHOLDER}\\s`,
    `${NAMED}(["'])${PLACEHOLDER}\\1`,
    `"probe":"${PLACEHOLDER}"`,
    `${NAMED}${PLACEHOLDER}(?!\\*)`,
    `://(?:[^\\s"']{0,1024}[:/?#])?${PLACEHOLDER}(?!\\*)`,
  ].join('|'),
);

/** Returns whether a value has a placeholder in place of a secret. */
export function isMaskedValue(value: string): boolean {
  return (value.includes('******') || value.includes('(hidden)')) && MASKED.test(value);
}

/** Finds the masked values in a configuration, or in any part of one. */
export function findMaskedValues(data: unknown): MaskedValue[] {
  const found: MaskedValue[] = [];
  const pending: [data: unknown, owner: string][] = [[data, '']];
  for (const [next, outer] of pending) {
    if (typeof next !== 'object' || next === null) continue;
    const { id, kind, name, attributes } = next as Readonly<Record<string, unknown>>;
    const ownId = id ?? (attributes as { readonly id?: unknown } | undefined)?.id;
    const owner = typeof ownId === 'string' && (outer === '' || kind === 'primitive') ? ownId : outer;
    for (const [key, value] of Object.entries(next))
      if (typeof value === 'object') pending.push([value, owner]);
      else if (typeof value === 'string' && isMaskedValue(value))
        found.push({ owner, name: key === 'value' && typeof name === 'string' ? name : key, value });
  }
  return found;
}
