/** The part of a history that one primary wrote: a timeline, or one server's transactions in a GTID domain. */
export interface HistoryBranch {
  /** Unique among the branches of the database. */
  readonly name: string;
  /** Position at which this branch forked from the previous one. */
  readonly from: bigint;
}

/** A replica's position in one ordered stream of changes. */
export interface StreamPosition {
  /** End of the replica's data, in a monotonically increasing unit: bytes or transactions. */
  readonly at: bigint;
  /** The branches that lead to this position, oldest first. The oldest may be omitted. */
  readonly branches: readonly HistoryBranch[];
}

/** The replication position of a database instance, by stream name. Most databases have one stream. */
export type DataPosition = Readonly<Record<string, StreamPosition>>;

/** How one position compares with another. With `diverged`, each has changes that the other lacks. */
export type Relation = 'same' | 'ahead' | 'behind' | 'diverged';

/** Number of branches kept when a position is encoded. A replica that is further behind counts as diverged. */
const MAX_ENCODED_BRANCHES = 8;
const EMPTY_STREAM: StreamPosition = { at: 0n, branches: [] };

/** Compares `one` with `other`: by history first, and by offset only if both are on the same branch. */
export function compareData(one: DataPosition, other: DataPosition): Relation {
  const relations = streamsOf(one, other).map((name) => compareStreams(one[name], other[name]));
  const found = new Set(relations.filter((each) => each !== 'same'));
  const [only = 'same'] = found;
  return found.size > 1 ? 'diverged' : only;
}

/** Returns how much data `one` has that `other` lacks, summed over all streams, in the streams' unit. */
export function dataBeyond(one: DataPosition, other: DataPosition): bigint {
  const amounts = streamsOf(one, other).map((name) => {
    const own = one[name] ?? EMPTY_STREAM;
    const shared = sharedEnd(own, other[name] ?? EMPTY_STREAM);
    return own.at > shared ? own.at - shared : 0n;
  });
  return amounts.reduce((sum, each) => sum + each, 0n);
}

/** Returns true if two positions have a branch in common, which shows that they belong to the same database. */
export function sharesHistory(one: DataPosition, other: DataPosition): boolean {
  return Object.entries(one).some(
    ([name, stream]) => forkOf(stream, other[name] ?? EMPTY_STREAM) !== undefined,
  );
}

/** Encodes a position as `NAME/AT/BRANCH@FROM,BRANCH@FROM` for each stream, joined by `:`. */
export function dataPositionToText(position: DataPosition): string {
  const streams = Object.entries(position).map(([name, { at, branches }]) => {
    const kept = branches.slice(-MAX_ENCODED_BRANCHES).map((each) => `${each.name}@${each.from}`);
    return `${name}/${at}/${kept.join(',')}`;
  });
  return streams.join(':');
}

/** Decodes a position. Returns undefined if the string is not one. */
export function dataPositionFromText(text: string): DataPosition | undefined {
  const streams = text.split(':').map((stream) => {
    const [, name = '', at = '', list = ''] = /^([^/]*)\/(\d+)\/(.*)$/.exec(stream) ?? [];
    const branches = list.split(',').map((branch) => /^(.+)@(\d+)$/.exec(branch));
    // Positions are plain objects, in which a name such as `constructor` would seem to be a stream of each.
    if (at === '' || name in Object.prototype || (list !== '' && branches.includes(null))) return undefined;
    const read = branches.flatMap((each) =>
      each ? { name: each[1] ?? '', from: BigInt(each[2] ?? 0) } : [],
    );
    return [name, { at: BigInt(at), branches: read }] as const;
  });
  const known = streams.filter((each) => each !== undefined);
  return known.length === streams.length ? Object.fromEntries(known) : undefined;
}

function streamsOf(one: DataPosition, other: DataPosition): string[] {
  return [...new Set([...Object.keys(one), ...Object.keys(other)])];
}

function compareStreams(one = EMPTY_STREAM, other = EMPTY_STREAM): Relation {
  const fork = forkOf(one, other);
  if (!fork) return compareUnrelated(one.at, other.at);
  const { ownNext, otherNext } = fork;
  if (ownNext && otherNext) return 'diverged';
  if (ownNext) return other.at <= ownNext.from ? 'ahead' : 'diverged';
  if (otherNext) return one.at <= otherNext.from ? 'behind' : 'diverged';
  return one.at === other.at ? 'same' : one.at > other.at ? 'ahead' : 'behind';
}

/** Compares streams with no common branch. Their offsets are not comparable, so only an empty stream is behind. */
function compareUnrelated(one: bigint, other: bigint): Relation {
  if (one === 0n) return other === 0n ? 'same' : 'behind';
  return other === 0n ? 'ahead' : 'diverged';
}

function sharedEnd(one: StreamPosition, other: StreamPosition): bigint {
  const fork = forkOf(one, other);
  if (!fork) return 0n;
  const own = fork.ownNext?.from ?? one.at;
  const others = fork.otherNext?.from ?? other.at;
  return own < others ? own : others;
}

/** Returns each stream's next branch after the newest common one, or undefined if they have none in common. */
function forkOf(
  one: StreamPosition,
  other: StreamPosition,
):
  | { readonly ownNext?: HistoryBranch | undefined; readonly otherNext?: HistoryBranch | undefined }
  | undefined {
  const isSame = (a: HistoryBranch) => (b: HistoryBranch) => a.name === b.name && a.from === b.from;
  const own = one.branches.findLastIndex((each) => other.branches.some(isSame(each)));
  const common = one.branches[own];
  if (!common) return undefined;
  const others = other.branches.findLastIndex(isSame(common));
  return { ownNext: one.branches[own + 1], otherNext: other.branches[others + 1] };
}
