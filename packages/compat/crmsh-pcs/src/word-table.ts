/** Returns a table to look up typed words in. A plain object would have entries for words such as `constructor`. */
export function wordTable<T>(entries: Readonly<Record<string, T>>): Readonly<Record<string, T>> {
  return Object.assign(Object.create(null), entries);
}
