/** An inclusive range of bytes. Offsets have 64 bits, so they are decimal strings. */
export interface ByteRange {
  readonly start: string;
  readonly end: string;
}

/** A request for a POSIX (`fcntl`) lock, as the kernel passes it to user space. */
export interface PosixLockRequest extends ByteRange {
  /** `test` is F_GETLK. `cancel` withdraws a `lock` that still waits. */
  readonly kind: 'lock' | 'unlock' | 'test' | 'cancel';
  readonly lockspaceId: number;
  /** The inode number, in decimal. */
  readonly inode: string;
  /** The kernel's identifier of the process or open file that owns the lock, in decimal. */
  readonly owner: string;
  readonly pid: number;
  readonly exclusive: boolean;
  /** Whether a `lock` waits until it is granted (F_SETLKW). */
  readonly wait: boolean;
  /** Whether an `unlock` results from closing the file. It also ends the owner's waits, and has no result. */
  readonly close: boolean;
}

/** A lock that conflicts with a request. */
export interface PosixLockHolder extends ByteRange {
  readonly nodeId: number;
  readonly pid: number;
  readonly exclusive: boolean;
}

/** The result of a PosixLockRequest. `notWaiting` answers a `cancel` that came after the lock was granted. */
export type PosixLockOutcome =
  | { readonly status: 'done' | 'cancelled' | 'notWaiting' | 'unavailable' }
  | { readonly status: 'conflict'; readonly holder: PosixLockHolder };

/** An operation of a node's DLM controller. */
export type DlmOperation =
  | { readonly kind: 'join' | 'leave'; readonly lockspace: string }
  /** Reports that the node's kernel has stopped the lockspace for this change of its members. */
  | { readonly kind: 'stopped'; readonly lockspace: string; readonly generation: number }
  | PosixLockRequest;

/** Consecutive operations of one controller. Each is applied once, so a batch may be sent again. */
export interface DlmBatch {
  /** A random id of the controller process. */
  readonly session: string;
  /** Registers the session, provided that the node's registered controller has the node id `replaces` (0: none). */
  readonly register?: { readonly address: string; readonly replaces: number };
  /** The sequence number of the first operation. A session counts from 1. */
  readonly first: number;
  readonly operations: readonly DlmOperation[];
  /** The number of the last result that the controller has received. */
  readonly acknowledged: number;
}

/** The response to a DlmBatch. */
export interface DlmBatchAnswer {
  /** The sequence number of the session's last applied operation; null if the session is not registered. */
  readonly applied: number | null;
}

/** The outcome of the operation with the sequence number `operation`. A session's results are numbered from 1. */
export interface DlmResult {
  readonly number: number;
  readonly operation: number;
  readonly outcome: PosixLockOutcome;
}

/** A lockspace of the kernel's distributed lock manager (DLM), such as the one of a GFS2 filesystem. */
export interface DlmLockspace {
  readonly name: string;
  /** The number by which the kernels identify the lockspace. */
  readonly id: number;
  /** Increases with every change of the members. */
  readonly generation: number;
  /** `joined` is the generation in which the member joined, which reveals a member that left and returned. */
  readonly members: readonly { readonly nodeId: number; readonly joined: number }[];
  /** The node ids of the members that have not yet stopped the lockspace for this generation. */
  readonly awaited: readonly number[];
}

/** The part of the replicated DLM state that concerns one node. */
export interface DlmState {
  /** The log index of the last change. After a restart of the daemon it may be lower than before, for a moment. */
  readonly version: number;
  /** The node's registered controller. */
  readonly controller: {
    readonly session: string;
    readonly nodeId: number;
    readonly applied: number;
    readonly results: readonly DlmResult[];
  } | null;
  /** The registered controllers of all nodes. A node id is never used for a second controller. */
  readonly nodes: readonly { readonly nodeId: number; readonly address: string }[];
  /** The lockspaces of which the node is a member. */
  readonly lockspaces: readonly DlmLockspace[];
}

/** The response to a `dlmView` request. */
export interface DlmView extends DlmState {
  readonly clusterName: string;
  /** The `host:port` of the node's first link. */
  readonly link: string;
}

/** The requests of a node's DLM controller. */
export type DlmRequest =
  /** Returns a DlmView from the node's own state, as soon as its version exceeds `after`, or else after a timeout. */
  | { readonly kind: 'dlmView'; readonly after?: number }
  | {
      readonly kind: 'dlm';
      readonly batch: DlmBatch;
      /** The node that received the request, which fills this in. The request is void once that incarnation exits. */
      readonly from?: { readonly node: string; readonly incarnation: number };
    };
