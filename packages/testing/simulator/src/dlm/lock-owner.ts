import type { PosixLockRequest } from '@holdfast/protocol';

/** The length of the locked file. It is short, so that most ranges overlap. */
export const FILE_BYTES = 8;
/** The end of a range that extends beyond the end of the file. The file's last byte stands for all of that range. */
export const OFFSET_MAX = '9223372036854775807';

/** The arguments of a call of `fcntl`, or of the unlock that results from closing the file. */
export type LockCall = Pick<PosixLockRequest, 'kind' | 'start' | 'end' | 'exclusive' | 'wait' | 'close'>;

/**
 * A process that locks a file, with the locks that it relies on: each from the reply that grants it until the call that
 * gives it up. It records them byte by byte, so that it shares no range arithmetic with the code under test.
 */
export class LockOwner {
  readonly pid: number;
  /** The locked bytes, each with whether its lock is exclusive. */
  readonly held = new Map<number, boolean>();
  /** The request that waits for its lock (F_SETLKW). */
  waiting: PosixLockRequest | undefined;
  /** Whether another process held a conflicting lock when the latest wait began. */
  wasBlocked = false;
  /** Whether a request that does not wait lacks its reply. A process cannot be interrupted in such a request. */
  isBusy = false;

  constructor(pid: number) {
    this.pid = pid;
  }

  sent(request: PosixLockRequest): void {
    if (request.close) this.waiting = undefined;
    else if (request.wait) this.waiting = request;
    else this.isBusy = true;
    for (const byte of bytesOf(request)) {
      if (request.kind === 'unlock') this.held.delete(byte);
      else if (request.kind === 'lock' && !request.exclusive && this.held.has(byte))
        this.held.set(byte, false);
    }
  }

  replied(request: PosixLockRequest, isDone: boolean): void {
    if (request.wait || (request.kind === 'cancel' && isDone)) this.waiting = undefined;
    if (!request.wait) this.isBusy = false;
    if (request.kind !== 'lock' || !isDone) return;
    for (const byte of bytesOf(request)) this.held.set(byte, request.exclusive);
  }

  conflictsWith(call: LockCall): boolean {
    return bytesOf(call).some((byte) => this.held.has(byte) && (call.exclusive || this.held.get(byte)));
  }
}

function bytesOf({ start, end }: LockCall): number[] {
  const first = Number(start);
  const last = Math.min(Number(end), FILE_BYTES - 1);
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}
