import type { PosixLockHolder, PosixLockOutcome, PosixLockRequest } from '@holdfast/protocol';

/** The number of locks and waiting requests in the cluster. It bounds the size of a Raft snapshot. */
export const MAX_POSIX_LOCKS = 10_000;

interface Lock {
  readonly nodeId: number;
  readonly owner: string;
  readonly pid: number;
  readonly start: bigint;
  readonly end: bigint;
  readonly exclusive: boolean;
}

interface Waiter {
  readonly lock: Lock;
  /** The sequence number of the request. */
  readonly operation: number;
  /** The lock that last blocked this request. While it exists, the request need not be checked again. */
  blocker: Lock | undefined;
}

interface LockedFile {
  readonly lockspaceId: number;
  readonly inode: string;
  readonly locks: Set<Lock>;
  /** In the order of their arrival. */
  readonly waiters: Set<Waiter>;
}

/** A lock in a snapshot. One with an `operation` is a request that still waits. */
export interface StoredLock extends PosixLockHolder {
  readonly lockspaceId: number;
  readonly inode: string;
  readonly owner: string;
  readonly operation?: number;
}

/** Receives the outcome of a controller's operation. */
export type Notify = (nodeId: number, operation: number, outcome: PosixLockOutcome) => void;

/**
 * The cluster-wide table of POSIX record locks, with the semantics of fcntl(2): a lock replaces its owner's earlier
 * locks in its range, and adjacent locks of one type merge. Deadlocks are not detected.
 */
export class PosixLocks {
  readonly #files = new Map<string, LockedFile>();
  readonly #notify: Notify;
  #size = 0;

  constructor(notify: Notify) {
    this.#notify = notify;
  }

  /** Applies a request. Its outcome is reported at once, or for a request that waits, when the wait ends. */
  apply(nodeId: number, operation: number, request: PosixLockRequest): void {
    this.#change(request, (file) => {
      const outcome = this.#outcome(
        file,
        { lock: lockOf(nodeId, request), operation, blocker: undefined },
        request,
      );
      if (outcome && !request.close) this.#notify(nodeId, operation, outcome);
    });
  }

  /** Removes a node's locks and waiting requests from a lockspace of which it is no longer a member. */
  purge(lockspaceId: number, nodeId: number): void {
    for (const each of [...this.#files.values()]) {
      if (each.lockspaceId !== lockspaceId) continue;
      this.#change(each, (file) => {
        for (const lock of file.locks) if (lock.nodeId === nodeId) file.locks.delete(lock);
        for (const waiter of file.waiters) if (waiter.lock.nodeId === nodeId) file.waiters.delete(waiter);
      });
    }
  }

  toSnapshot(): StoredLock[] {
    return [...this.#files.values()].flatMap(({ lockspaceId, inode, locks, waiters }) => {
      const stored = (lock: Lock) => ({ lockspaceId, inode, owner: lock.owner, ...holderOf(lock) });
      const waiting = [...waiters].map(({ lock, operation }) => ({ ...stored(lock), operation }));
      return [...[...locks].map(stored), ...waiting];
    });
  }

  restore(stored: readonly StoredLock[]): void {
    this.#files.clear();
    this.#size = stored.length;
    for (const each of stored) {
      const file = this.#file(each);
      const lock = lockOf(each.nodeId, each);
      if (each.operation === undefined) file.locks.add(lock);
      else file.waiters.add({ lock, operation: each.operation, blocker: undefined });
    }
  }

  #outcome(file: LockedFile, waiter: Waiter, request: PosixLockRequest): PosixLockOutcome | undefined {
    const { lock } = waiter;
    const isFull = this.#size >= MAX_POSIX_LOCKS;
    const ownWaits = () => [...file.waiters].filter((each) => isSameOwner(each.lock, lock));
    if (request.kind === 'cancel') {
      const cancelled = ownWaits().find((each) => isSameRange(each.lock, lock));
      if (cancelled) this.#cancel(file, cancelled);
      return { status: cancelled ? 'done' : 'notWaiting' };
    }
    if (request.kind === 'unlock') {
      if (request.close) for (const each of ownWaits()) this.#cancel(file, each);
      // Only an unlock in the middle of a lock needs another entry.
      const splits = (each: Lock) =>
        isSameOwner(each, lock) && each.start < lock.start && each.end > lock.end;
      if (isFull && [...file.locks].some(splits)) return { status: 'unavailable' };
      release(file, lock);
      return { status: 'done' };
    }
    const conflict = findConflict(file, lock);
    if (conflict && (request.kind === 'test' || !request.wait))
      return { status: 'conflict', holder: holderOf(conflict) };
    if (request.kind === 'test') return { status: 'done' };
    if (isFull) return { status: 'unavailable' };
    if (conflict) file.waiters.add(waiter);
    else grant(file, lock);
    return conflict ? undefined : { status: 'done' };
  }

  #cancel(file: LockedFile, waiter: Waiter): void {
    file.waiters.delete(waiter);
    this.#notify(waiter.lock.nodeId, waiter.operation, { status: 'cancelled' });
  }

  /** Changes a file's locks, and then grants the requests that no longer conflict. */
  #change(id: Pick<LockedFile, 'lockspaceId' | 'inode'>, change: (file: LockedFile) => void): void {
    const file = this.#file(id);
    const before = entriesIn(file);
    change(file);
    // A grant may turn its owner's write lock into a read lock, and so unblock an earlier request.
    for (let hasGranted = true; hasGranted;) {
      hasGranted = false;
      for (const waiter of file.waiters) {
        if (waiter.blocker && file.locks.has(waiter.blocker)) continue;
        waiter.blocker = findConflict(file, waiter.lock);
        if (waiter.blocker) continue;
        file.waiters.delete(waiter);
        grant(file, waiter.lock);
        this.#notify(waiter.lock.nodeId, waiter.operation, { status: 'done' });
        hasGranted = true;
      }
    }
    this.#size += entriesIn(file) - before;
    if (entriesIn(file) === 0) this.#files.delete(keyOf(file));
  }

  #file({ lockspaceId, inode }: Pick<LockedFile, 'lockspaceId' | 'inode'>): LockedFile {
    const key = keyOf({ lockspaceId, inode });
    const file = this.#files.get(key) ?? { lockspaceId, inode, locks: new Set(), waiters: new Set() };
    this.#files.set(key, file);
    return file;
  }
}

function findConflict({ locks }: LockedFile, lock: Lock): Lock | undefined {
  for (const each of locks)
    if ((each.exclusive || lock.exclusive) && overlaps(each, lock) && !isSameOwner(each, lock)) return each;
  return undefined;
}

function grant(file: LockedFile, lock: Lock): void {
  release(file, lock);
  let { start, end } = lock;
  for (const each of file.locks) {
    if (!isSameOwner(each, lock) || each.exclusive !== lock.exclusive) continue;
    if (each.end + 1n === lock.start) start = each.start;
    else if (each.start - 1n === lock.end) end = each.end;
    else continue;
    file.locks.delete(each);
  }
  file.locks.add({ ...lock, start, end });
}

/** Removes a range from its owner's locks. */
function release({ locks }: LockedFile, range: Lock): void {
  for (const each of locks) {
    if (!isSameOwner(each, range) || !overlaps(each, range)) continue;
    locks.delete(each);
    if (each.start < range.start) locks.add({ ...each, end: range.start - 1n });
    if (each.end > range.end) locks.add({ ...each, start: range.end + 1n });
  }
}

function overlaps(one: Lock, other: Lock): boolean {
  return one.start <= other.end && other.start <= one.end;
}

function isSameOwner(one: Lock, other: Lock): boolean {
  return one.nodeId === other.nodeId && one.owner === other.owner;
}

function isSameRange(one: Lock, other: Lock): boolean {
  return one.start === other.start && one.end === other.end && one.exclusive === other.exclusive;
}

function entriesIn({ locks, waiters }: LockedFile): number {
  return locks.size + waiters.size;
}

function keyOf({ lockspaceId, inode }: Pick<LockedFile, 'lockspaceId' | 'inode'>): string {
  return `${lockspaceId}:${inode}`;
}

function lockOf(nodeId: number, { owner, pid, start, end, exclusive }: PosixLockRequest | StoredLock): Lock {
  return { nodeId, owner, pid, start: BigInt(start), end: BigInt(end), exclusive };
}

function holderOf({ nodeId, pid, start, end, exclusive }: Lock): PosixLockHolder {
  return { nodeId, pid, start: `${start}`, end: `${end}`, exclusive };
}
