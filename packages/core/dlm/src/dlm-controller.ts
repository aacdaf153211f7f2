import type {
  DlmBatch,
  DlmBatchAnswer,
  DlmLockspace,
  DlmOperation,
  DlmState,
  PosixLockRequest,
} from '@holdfast/protocol';
import { MAX_BATCH_OPERATIONS } from './batch-codec.ts';
import { type LockReply, PendingLockRequests } from './pending-lock-requests.ts';

/** A change to the local kernel. Actions are carried out in order, and before the controller is called again. */
export type KernelAction =
  | { readonly kind: 'addNode'; readonly nodeId: number; readonly address: string; readonly isLocal: boolean }
  /** Closes the connection to a node. A member whose node is gone counts as failed, and its journals are replayed. */
  | { readonly kind: 'removeNode'; readonly nodeId: number }
  /** Suspends all locking in a lockspace. */
  | { readonly kind: 'stop'; readonly lockspace: string }
  /** Changes the members of a stopped lockspace and starts its recovery. A member may be both removed and added. */
  | {
      readonly kind: 'start';
      readonly lockspace: string;
      readonly id: number;
      readonly removed: readonly number[];
      readonly added: readonly number[];
      /** Whether this completes the kernel's request to join, for which a mount is waiting. */
      readonly isJoin: boolean;
    }
  /** Completes the kernel's request to leave a stopped lockspace. */
  | { readonly kind: 'release'; readonly lockspace: string }
  | LockReply;

/** The state of a lockspace in the local kernel. */
interface LocalLockspace {
  /** The generations for which the lockspace was last stopped and started. */
  stopped: number;
  started: number;
  /** The members with which it was last started. */
  members: DlmLockspace['members'];
  /** The sequence number of the operation that leaves it. */
  leave?: number;
}

/**
 * The logic of a node's DLM controller, without I/O. It turns the kernel's requests into operations for the log, and
 * the replicated state into actions on the kernel. It needs no timers, and acts only on committed state.
 */
export class DlmController {
  readonly #session: string;
  readonly #address: string;
  #phase: 'registering' | 'registered' | 'expelled' = 'registering';
  /** The node id of the controller that this one must replace; undefined until the first state is known. */
  #replaces: number | undefined;
  #version = -1;
  /** The operations after `#applied`, the last one that the local node is known to have applied. */
  readonly #operations: DlmOperation[] = [];
  #applied = 0;
  /** The last operation that the leader has reported as applied. */
  #submitted = 0;
  #lastResult = 0;
  readonly #nodeIds = new Set<number>();
  readonly #lockspaces = new Map<string, LocalLockspace>();
  readonly #requests = new PendingLockRequests();

  /**
   * The kernel must have no lockspaces yet.
   * @param session a random id
   * @param address the IP address on which the other kernels reach this one
   */
  constructor(session: string, address: string) {
    this.#session = session;
    this.#address = address;
  }

  /** An `expelled` controller has been removed by the cluster, and must stop the kernel's lockspaces by exiting. */
  get phase(): 'registering' | 'registered' | 'expelled' {
    return this.#phase;
  }

  /** The version of the newest state that was observed. */
  get version(): number {
    return this.#version;
  }

  /** Handles the kernel's request to join a lockspace (the uevent `online`). */
  join(lockspace: string): void {
    this.#lockspaces.set(lockspace, { stopped: 0, started: 0, members: [] });
    this.#enqueue({ kind: 'join', lockspace });
  }

  /** Handles the kernel's request to leave a lockspace (the uevent `offline`). */
  leave(lockspace: string): void {
    const local = this.#lockspaces.get(lockspace);
    if (local) local.leave = this.#enqueue({ kind: 'leave', lockspace });
  }

  /** Handles a request from the kernel's POSIX lock device. */
  request(request: PosixLockRequest): KernelAction[] {
    return this.#requests.add(this.#enqueue(request), request);
  }

  /** Handles the replicated state as the local daemon knows it. */
  observe(state: DlmState): KernelAction[] {
    if (state.version <= this.#version || this.#phase === 'expelled') return [];
    this.#version = state.version;
    const { controller, lockspaces } = state;
    if (controller?.session !== this.#session) {
      if (this.#phase === 'registered') this.#phase = 'expelled';
      this.#replaces = controller?.nodeId ?? 0;
      return [];
    }
    this.#phase = 'registered';
    this.#operations.splice(0, controller.applied - this.#applied);
    this.#applied = controller.applied;
    const results = controller.results.filter(({ number }) => number > this.#lastResult);
    this.#lastResult = results.at(-1)?.number ?? this.#lastResult;
    // The kernel tells a failed member from one that left by its missing node, so nodes change between stop and start.
    return [
      ...lockspaces.flatMap((each) => this.#stop(each)),
      ...this.#release(),
      ...this.#updateNodes(state.nodes, controller.nodeId),
      ...lockspaces.flatMap((each) => this.#start(each)),
      ...results.flatMap(({ operation, outcome }) => this.#requests.complete(operation, outcome)),
    ];
  }

  /** Returns the batch to submit next, if there is one. It returns the same operations until `submitted` is called. */
  nextBatch(): DlmBatch | undefined {
    const skipped = Math.max(0, this.#submitted - this.#applied);
    const operations = this.#operations.slice(skipped, skipped + MAX_BATCH_OPERATIONS);
    const first = this.#applied + skipped + 1;
    const batch = { session: this.#session, first, operations, acknowledged: this.#lastResult };
    if (this.#phase === 'registered') return operations.length > 0 ? batch : undefined;
    if (this.#phase === 'expelled' || this.#replaces === undefined) return undefined;
    return { ...batch, register: { address: this.#address, replaces: this.#replaces } };
  }

  /** Handles the leader's response to a batch. */
  submitted(batch: DlmBatch, { applied }: DlmBatchAnswer): void {
    if (applied !== null) this.#submitted = applied;
    else if (!batch.register) this.#phase = 'expelled';
  }

  /** Submits the unconfirmed operations again after a restart of the daemon, as a forced recovery may lose entries. */
  reconnected(): void {
    this.#submitted = this.#applied;
  }

  /** Returns the sequence number of the operation. */
  #enqueue(operation: DlmOperation): number {
    return this.#applied + this.#operations.push(operation);
  }

  #stop({ name, generation }: DlmLockspace): KernelAction[] {
    const local = this.#lockspaces.get(name);
    if (!local || local.stopped === generation) return [];
    local.stopped = generation;
    this.#enqueue({ kind: 'stopped', lockspace: name, generation });
    return [{ kind: 'stop', lockspace: name }];
  }

  #start({ name, id, generation, members, awaited }: DlmLockspace): KernelAction[] {
    const local = this.#lockspaces.get(name);
    if (!local || local.started === generation || awaited.length > 0) return [];
    const removed = missingFrom(members, local.members);
    const added = missingFrom(local.members, members);
    const isJoin = local.started === 0;
    local.started = generation;
    local.members = members;
    return [{ kind: 'start', lockspace: name, id, removed, added, isJoin }];
  }

  #release(): KernelAction[] {
    return [...this.#lockspaces].flatMap(([lockspace, { leave }]): KernelAction[] => {
      if (leave === undefined || leave > this.#applied) return [];
      this.#lockspaces.delete(lockspace);
      return [
        { kind: 'stop', lockspace },
        { kind: 'release', lockspace },
      ];
    });
  }

  /** Removes nodes first, because a node that has rebooted returns with a new id and the same address. */
  #updateNodes(nodes: DlmState['nodes'], ownId: number): KernelAction[] {
    const actions: KernelAction[] = [];
    for (const nodeId of this.#nodeIds) {
      if (nodes.some((each) => each.nodeId === nodeId)) continue;
      this.#nodeIds.delete(nodeId);
      actions.push({ kind: 'removeNode', nodeId });
    }
    for (const { nodeId, address } of nodes) {
      if (this.#nodeIds.has(nodeId)) continue;
      this.#nodeIds.add(nodeId);
      actions.push({ kind: 'addNode', nodeId, address, isLocal: nodeId === ownId });
    }
    return actions;
  }
}

/** Returns the node ids of the `members` that `list` lacks. */
function missingFrom(list: DlmLockspace['members'], members: DlmLockspace['members']): number[] {
  return members
    .filter(({ joined }) => !list.some((each) => each.joined === joined))
    .map(({ nodeId }) => nodeId);
}
