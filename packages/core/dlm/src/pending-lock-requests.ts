import type { PosixLockOutcome, PosixLockRequest } from '@holdfast/protocol';

/** A result to pass to the kernel. For a request that waited, `cancelled` means that it was interrupted. */
export interface LockReply {
  readonly kind: 'reply';
  readonly request: PosixLockRequest;
  readonly outcome: PosixLockOutcome;
}

/**
 * The POSIX lock requests for whose result the kernel waits. The kernel matches the result of a waiting lock by its
 * fields, and all other results by their order (dev_write in fs/dlm/plock.c). The log preserves that order.
 */
export class PendingLockRequests {
  /** By the sequence number of the operation. */
  readonly #requests = new Map<number, PosixLockRequest>();

  /** Records a request, and returns the replies that the kernel must get before its next request is read. */
  add(operation: number, request: PosixLockRequest): LockReply[] {
    if (!request.close) {
      this.#requests.set(operation, request);
      return [];
    }
    // A close ends the owner's waits. If one was granted just before, the close releases that lock again, so its result
    // must never reach the kernel, where it could match a later request of the same process.
    const replies: LockReply[] = [];
    for (const [number, each] of this.#requests) {
      const isSameFile = each.lockspaceId === request.lockspaceId && each.inode === request.inode;
      if (!each.wait || !isSameFile || each.owner !== request.owner) continue;
      this.#requests.delete(number);
      replies.push({ kind: 'reply', request: each, outcome: { status: 'cancelled' } });
    }
    return replies;
  }

  /** Returns the reply for a result from the log, if the kernel still expects one. */
  complete(operation: number, outcome: PosixLockOutcome): LockReply[] {
    const request = this.#requests.get(operation);
    this.#requests.delete(operation);
    // The kernel learns of a cancelled wait from the result of its `cancel` request.
    return request && outcome.status !== 'cancelled' ? [{ kind: 'reply', request, outcome }] : [];
  }
}
