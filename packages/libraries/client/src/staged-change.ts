/**
 * Maximum characters per part of a staged change, and for a change that is sent whole. Each part takes one log round
 * trip, so smaller parts take longer in total and larger ones delay other requests.
 */
const PART_CHARS = 128 * 1024;

/** Splits a large change's operations into parts. Returns undefined if it can be sent in one request. */
export function partsOf(change: unknown): readonly (readonly unknown[])[] | undefined {
  const operations = (change as { readonly operations?: unknown } | null)?.operations;
  if (!Array.isArray(operations) || Object.keys(change as object).length !== 1) return undefined;
  const parts: unknown[][] = [];
  let chars = Number.POSITIVE_INFINITY;
  for (const operation of operations as readonly unknown[]) {
    const own = (JSON.stringify(operation) ?? '').length;
    // An operation is never split, so every part holds at least one.
    if (chars + own > PART_CHARS) {
      parts.push([]);
      chars = 0;
    }
    parts.at(-1)?.push(operation);
    chars += own;
  }
  return parts.length > 1 ? parts : undefined;
}
