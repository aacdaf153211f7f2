/** Returns every object in plain data, at any depth. */
export function objectsIn(data: unknown): Readonly<Record<string, unknown>>[] {
  const found: Readonly<Record<string, unknown>>[] = [];
  const pending = [data];
  while (pending.length > 0) {
    const next = pending.pop();
    if (typeof next !== 'object' || next === null) continue;
    if (!Array.isArray(next)) found.push(next as Readonly<Record<string, unknown>>);
    for (const each of Object.values(next)) if (typeof each === 'object') pending.push(each);
  }
  return found;
}
