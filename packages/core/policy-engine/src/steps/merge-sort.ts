/**
 * Sorts stably, with a defined result even for an intransitive comparator. The comparator for clone instances is one:
 * active instances precede inactive ones, then comes one on a banned node, then one that is active twice. As in
 * Pacemaker, the first half of each split is the smaller one.
 */
export function mergeSort<T>(list: readonly T[], compare: (a: T, b: T) => number): T[] {
  if (list.length < 2) return [...list];
  const middle = Math.trunc(list.length / 2);
  const first = mergeSort(list.slice(0, middle), compare);
  const second = mergeSort(list.slice(middle), compare);
  const merged: T[] = [];
  for (let i = 0, j = 0; i < first.length || j < second.length;) {
    const takesFirst =
      j >= second.length || (i < first.length && compare(first[i] as T, second[j] as T) <= 0);
    merged.push((takesFirst ? first[i++] : second[j++]) as T);
  }
  return merged;
}
