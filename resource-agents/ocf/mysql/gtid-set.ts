import type { replication } from '@holdfast/agent-sdk';

type DataPosition = replication.DataPosition;

/** The first and the last number of consecutive transactions. */
type Interval = readonly [bigint, bigint];

/** Sorted intervals by stream. A stream is named by the UUID of the server that wrote it, or by `UUID.TAG`. */
type GtidSet = Map<string, Interval[]>;

/**
 * Converts a GTID set to a position with one stream for each UUID, which counts its transactions. Each interval is a
 * branch, so that sets with different gaps have diverged.
 *
 * @param uuid the server's UUID, which names the only stream of data without GTIDs
 */
export function positionOf(text: string, uuid: string): DataPosition {
  const streams = [...parse(text)].map(([name, intervals]) => {
    let at = 0n;
    const branches = intervals.map(([first, last]) => {
      const from = at;
      at += last - first + 1n;
      return { name: String(first), from };
    });
    return [name, { at, branches }] as const;
  });
  return streams.length > 0 ? Object.fromEntries(streams) : { [uuid]: { at: 0n, branches: [] } };
}

/** Counts the transactions of a set that none of `others` has, except those of the servers with the `ignored` UUIDs. */
export function countMissing(
  text: string,
  others: readonly string[],
  ignored: readonly string[] = [],
): bigint {
  const known = parse(others.join(','));
  let missing = 0n;
  for (const [name, intervals] of parse(text)) {
    if (ignored.includes(writerOf(name))) continue;
    const covering = known.get(name) ?? [];
    // Both lists are sorted, so each is read once.
    let at = 0;
    for (const [first, last] of intervals) {
      let next = first;
      for (let each = covering[at]; each && each[0] <= last; each = covering[++at]) {
        const [from, to] = each;
        if (from > next) missing += from - next;
        if (to >= next) next = to + 1n;
        if (to >= last) break;
      }
      if (next <= last) missing += last - next + 1n;
    }
  }
  return missing;
}

/** Joins GTID sets, and merges their adjacent intervals as the server does. */
export function unionOf(texts: readonly string[]): string {
  const streams = [...parse(texts.join(','))].map(([name, intervals]) => {
    const merged: [bigint, bigint][] = [];
    for (const [first, last] of intervals) {
      const before = merged.at(-1);
      if (!before || first > before[1] + 1n) merged.push([first, last]);
      else if (last > before[1]) before[1] = last;
    }
    return [name.replace('.', ':'), ...merged.map((each) => each.join('-'))].join(':');
  });
  return streams.join(',');
}

/** Returns the UUID of the server that wrote a stream. */
export function writerOf(stream: string): string {
  return stream.split('.', 1)[0] ?? '';
}

/** Parses `UUID:1-5:7:TAG:1-2,UUID:1-9`. */
function parse(text: string): GtidSet {
  const set: GtidSet = new Map();
  for (const part of text.split(',')) {
    const [uuid = '', ...items] = part.trim().split(':');
    let name = uuid;
    for (const item of items) {
      const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(item) ?? [];
      if (first === undefined || last === undefined) name = `${uuid}.${item}`;
      else {
        if (!set.has(name)) set.set(name, []);
        set.get(name)?.push([BigInt(first), BigInt(last)]);
      }
    }
  }
  for (const intervals of set.values()) intervals.sort(([one], [other]) => (one < other ? -1 : 1));
  return set;
}
