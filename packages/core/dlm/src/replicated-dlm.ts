import type {
  DlmBatch,
  DlmBatchAnswer,
  DlmLockspace,
  DlmOperation,
  DlmResult,
  DlmState,
  PosixLockOutcome,
} from '@holdfast/protocol';
import { PosixLocks, type StoredLock } from './posix-locks.ts';

/** The registered controller of a node. It stands for the node's kernel, and so outlasts restarts of the daemon. */
interface Controller {
  readonly node: string;
  /** The incarnation of the node's daemon at the time of the registration. */
  readonly incarnation: number;
  readonly session: string;
  readonly nodeId: number;
  readonly address: string;
  /** The sequence number of the last applied operation. */
  applied: number;
  /** The results that the controller has not acknowledged. */
  results: DlmResult[];
  lastResult: number;
  /** The log index of the last change to this record. */
  version: number;
}

/** The DLM's part of a Raft snapshot. */
export interface DlmSnapshot {
  readonly controllers: readonly Controller[];
  readonly lockspaces: readonly DlmLockspace[];
  readonly locks: readonly StoredLock[];
  readonly lastNodeId: number;
  readonly lastGeneration: number;
  readonly version: number;
}

/**
 * The state that every node builds from the DLM entries of the log: the registered controllers, the members of each
 * lockspace, and the POSIX locks. A member is removed only at its own request or by `drop`, never after a timeout.
 */
export class ReplicatedDlm {
  /** By node id. */
  readonly #controllers = new Map<number, Controller>();
  readonly #lockspaces = new Map<string, DlmLockspace>();
  readonly #locks = new PosixLocks((nodeId, operation, outcome) =>
    this.#addResult(nodeId, operation, outcome),
  );
  #lastNodeId = 0;
  #lastGeneration = 0;
  /** The log index of the last change to the list of controllers or to a lockspace. */
  #version = 0;
  /** The log index of the entry that is being applied. */
  #index = 0;

  /** Applies a batch from the current incarnation of a node. */
  apply(index: number, from: Pick<Controller, 'node' | 'incarnation'>, batch: DlmBatch): DlmBatchAnswer {
    this.#index = index;
    const { session, register, first, operations, acknowledged } = batch;
    const known = this.#controllerOf(from.node);
    // Comparing the node id keeps a delayed registration from replacing a newer controller, whose locks are in use.
    if (register?.replaces === (known?.nodeId ?? 0) && known?.session !== session) {
      // A controller starts only on a kernel without lockspaces, so its predecessor is a member of none.
      if (known) this.#remove(known);
      const nodeId = ++this.#lastNodeId;
      const progress = { applied: 0, results: [], lastResult: 0, version: index };
      const { node, incarnation } = from;
      this.#controllers.set(nodeId, {
        node,
        incarnation,
        session,
        nodeId,
        address: register.address,
        ...progress,
      });
      this.#version = index;
    }
    const controller = this.#controllerOf(from.node);
    if (controller?.session !== session) return { applied: null };
    controller.results = controller.results.filter(({ number }) => number > acknowledged);
    for (const [offset, operation] of operations.entries()) {
      if (first + offset !== controller.applied + 1) continue;
      controller.applied++;
      controller.version = index;
      this.#applyOperation(controller, operation);
    }
    return { applied: controller.applied };
  }

  /**
   * Removes a node's controller from all lockspaces and releases its locks, unless a later incarnation registered it.
   * The caller must be certain that the kernel of that incarnation no longer runs: the others then replay its journals.
   */
  drop(index: number, node: string, upToIncarnation: number): void {
    this.#index = index;
    const controller = this.#controllerOf(node);
    if (controller && controller.incarnation <= upToIncarnation) this.#remove(controller);
  }

  /** Returns the nodes with a registered controller, each with the incarnation that registered it. */
  registrations(): Iterable<Pick<Controller, 'node' | 'incarnation'>> {
    return this.#controllers.values();
  }

  /** Returns the lockspaces of which a node is a member. */
  lockspacesOf(node: string): DlmLockspace[] {
    const nodeId = this.#controllerOf(node)?.nodeId;
    return [...this.#lockspaces.values()].filter((each) => isMember(each, nodeId));
  }

  /** Returns the `version` that `stateFor` would return. */
  versionFor(node: string): number {
    return Math.max(this.#version, this.#controllerOf(node)?.version ?? 0);
  }

  stateFor(node: string): DlmState {
    const own = this.#controllerOf(node);
    return {
      version: this.versionFor(node),
      controller: own
        ? { session: own.session, nodeId: own.nodeId, applied: own.applied, results: [...own.results] }
        : null,
      nodes: [...this.#controllers.values()].map(({ nodeId, address }) => ({ nodeId, address })),
      lockspaces: this.lockspacesOf(node),
    };
  }

  /** Returns undefined if no controller has ever registered. */
  toSnapshot(): DlmSnapshot | undefined {
    if (this.#lastNodeId === 0) return undefined;
    return {
      controllers: [...this.#controllers.values()].map(copyOf),
      lockspaces: [...this.#lockspaces.values()],
      locks: this.#locks.toSnapshot(),
      lastNodeId: this.#lastNodeId,
      lastGeneration: this.#lastGeneration,
      version: this.#version,
    };
  }

  restore(snapshot: DlmSnapshot | undefined): void {
    this.#controllers.clear();
    for (const each of snapshot?.controllers ?? []) this.#controllers.set(each.nodeId, copyOf(each));
    this.#lockspaces.clear();
    for (const each of snapshot?.lockspaces ?? []) this.#lockspaces.set(each.name, each);
    this.#locks.restore(snapshot?.locks ?? []);
    this.#lastNodeId = snapshot?.lastNodeId ?? 0;
    this.#lastGeneration = snapshot?.lastGeneration ?? 0;
    this.#version = snapshot?.version ?? 0;
  }

  #applyOperation({ nodeId, applied }: Controller, operation: DlmOperation): void {
    if (!('lockspace' in operation)) {
      const lockspace = [...this.#lockspaces.values()].find(({ id }) => id === operation.lockspaceId);
      if (isMember(lockspace, nodeId)) this.#locks.apply(nodeId, applied, operation);
      else if (!operation.close) this.#addResult(nodeId, applied, { status: 'unavailable' });
      return;
    }
    const lockspace = this.#lockspaces.get(operation.lockspace);
    if (operation.kind === 'stopped') {
      if (lockspace?.generation !== operation.generation) return;
      this.#store({ ...lockspace, awaited: lockspace.awaited.filter((each) => each !== nodeId) });
    } else if (operation.kind === 'leave') {
      if (lockspace) this.#leave(lockspace, nodeId);
    } else if (!isMember(lockspace, nodeId)) {
      const generation = ++this.#lastGeneration;
      const members = [...(lockspace?.members ?? []), { nodeId, joined: generation }];
      const awaited = members.map((each) => each.nodeId);
      this.#store({
        name: operation.lockspace,
        id: lockspace?.id ?? generation,
        generation,
        members,
        awaited,
      });
    }
  }

  #leave(lockspace: DlmLockspace, nodeId: number): void {
    if (!isMember(lockspace, nodeId)) return;
    const members = lockspace.members.filter((each) => each.nodeId !== nodeId);
    const awaited = members.map((each) => each.nodeId);
    this.#store({ ...lockspace, generation: ++this.#lastGeneration, members, awaited });
    this.#locks.purge(lockspace.id, nodeId);
  }

  #store(lockspace: DlmLockspace): void {
    if (lockspace.members.length > 0) this.#lockspaces.set(lockspace.name, lockspace);
    else this.#lockspaces.delete(lockspace.name);
    this.#version = this.#index;
  }

  #remove({ nodeId }: Controller): void {
    this.#controllers.delete(nodeId);
    for (const lockspace of [...this.#lockspaces.values()]) this.#leave(lockspace, nodeId);
    this.#version = this.#index;
  }

  #addResult(nodeId: number, operation: number, outcome: PosixLockOutcome): void {
    const controller = this.#controllers.get(nodeId);
    if (!controller) return;
    controller.results.push({ number: ++controller.lastResult, operation, outcome });
    controller.version = this.#index;
  }

  #controllerOf(node: string): Controller | undefined {
    for (const each of this.#controllers.values()) if (each.node === node) return each;
    return undefined;
  }
}

function isMember(lockspace: DlmLockspace | undefined, nodeId: number | undefined): boolean {
  return lockspace?.members.some((each) => each.nodeId === nodeId) ?? false;
}

function copyOf(controller: Controller): Controller {
  return { ...controller, results: [...controller.results] };
}
