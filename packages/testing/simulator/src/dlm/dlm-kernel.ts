import type { KernelAction } from '@holdfast/dlm';
import type { PosixLockOutcome, PosixLockRequest } from '@holdfast/protocol';
import { type LockCall, LockOwner, OFFSET_MAX } from './lock-owner.ts';

/** A lockspace in one kernel, and the processes that lock the single file of its filesystem. */
export interface Lockspace {
  readonly name: string;
  state: 'mounting' | 'mounted' | 'unmounting';
  /** The number that the controller has assigned; 0 before the first start. */
  id: number;
  isRunning: boolean;
  /** The node ids with which the lockspace was last started. */
  readonly members: Set<number>;
  readonly owners: readonly LockOwner[];
}

/** Receives a kernel's requests to its controller. */
export interface KernelListener {
  online(lockspace: string): void;
  offline(lockspace: string): void;
  lockRequest(request: PosixLockRequest): void;
}

/** Judges what all kernels do (S26). */
export interface KernelChecker {
  violated(message: string): void;
  stopped(kernel: DlmKernel, generation: number): void;
  started(
    kernel: DlmKernel,
    lockspace: Lockspace,
    change: { readonly generation: number; readonly removed: readonly number[] },
  ): void;
  granted(kernel: DlmKernel, lockspace: Lockspace, owner: LockOwner, call: LockCall): void;
  conflictingHost(lockspace: Lockspace, owner: LockOwner, call: LockCall): string | undefined;
}

const CLOSE: LockCall = {
  kind: 'unlock',
  start: '0',
  end: OFFSET_MAX,
  exclusive: false,
  wait: false,
  close: true,
};

/** The part of a kernel's lock manager that faces user space. The traffic between kernels is not simulated. */
export class DlmKernel {
  readonly host: string;
  /** 0 until the controller has named the local node. */
  nodeId = 0;
  /** The address of each node that this kernel may connect to, by node id. */
  readonly nodes = new Map<number, string>();
  readonly lockspaces = new Map<string, Lockspace>();
  /** The requests that do not wait and lack their reply. The kernel matches replies to them by order alone. */
  readonly #ordered: PosixLockRequest[] = [];
  readonly #checker: KernelChecker;
  readonly #listener: KernelListener;

  constructor(host: string, checker: KernelChecker, listener: KernelListener) {
    this.host = host;
    this.#checker = checker;
    this.#listener = listener;
  }

  mount(name: string): void {
    // All hosts and lockspaces use the same process ids and inode, which the lock table must keep apart.
    const owners = [new LockOwner(1), new LockOwner(2)];
    const members = new Set<number>();
    this.lockspaces.set(name, { name, state: 'mounting', id: 0, isRunning: false, members, owners });
    this.#listener.online(name);
  }

  /** Kills the processes that use a filesystem, and unmounts it. Does nothing while one cannot be interrupted. */
  unmount(lockspace: Lockspace): void {
    if (lockspace.state === 'unmounting' || lockspace.owners.some(({ isBusy }) => isBusy)) return;
    for (const owner of lockspace.owners) this.close(lockspace, owner);
    lockspace.state = 'unmounting';
    this.#listener.offline(lockspace.name);
  }

  close(lockspace: Lockspace, owner: LockOwner): void {
    if (owner.held.size > 0 || owner.waiting) this.call(lockspace, owner, CLOSE);
  }

  call(lockspace: Lockspace, owner: LockOwner, call: LockCall): void {
    const { pid } = owner;
    const request = { ...call, lockspaceId: lockspace.id, inode: '1', owner: `${pid}`, pid };
    if (call.wait) owner.wasBlocked = this.#checker.conflictingHost(lockspace, owner, call) !== undefined;
    else if (!call.close) this.#ordered.push(request);
    owner.sent(request);
    this.#listener.lockRequest(request);
  }

  /** @param generationOf returns the generation of a lockspace on which the controller acts, for the checker */
  apply(action: KernelAction, generationOf: (lockspace: string) => number): void {
    if (action.kind === 'reply') this.#reply(action.request, action.outcome);
    else if (action.kind === 'addNode') {
      if (this.nodes.has(action.nodeId) || [...this.nodes.values()].includes(action.address))
        this.#refuse(action);
      this.nodes.set(action.nodeId, action.address);
      if (action.isLocal) this.nodeId = action.nodeId;
    } else if (action.kind === 'removeNode') {
      if (!this.nodes.delete(action.nodeId)) this.#refuse(action);
    } else {
      const lockspace = this.lockspaces.get(action.lockspace);
      if (!lockspace || (lockspace.isRunning && action.kind !== 'stop')) this.#refuse(action);
      else if (action.kind === 'start') this.#start(lockspace, action, generationOf(lockspace.name));
      else if (action.kind === 'stop') {
        lockspace.isRunning = false;
        this.#checker.stopped(this, generationOf(lockspace.name));
      } else if (lockspace.state === 'unmounting') this.lockspaces.delete(lockspace.name);
      else this.#refuse(action);
    }
  }

  #start(lockspace: Lockspace, action: Extract<KernelAction, { kind: 'start' }>, generation: number): void {
    const { members } = lockspace;
    for (const nodeId of action.removed) if (!members.delete(nodeId)) this.#refuse(action);
    for (const nodeId of action.added) {
      if (members.has(nodeId) || !this.nodes.has(nodeId)) this.#refuse(action);
      members.add(nodeId);
    }
    lockspace.isRunning = true;
    if (action.isJoin) lockspace.id = action.id;
    if (action.isJoin && lockspace.state === 'mounting') lockspace.state = 'mounted';
    this.#checker.started(this, lockspace, { generation, removed: action.removed });
  }

  #reply(request: PosixLockRequest, { status }: PosixLockOutcome): void {
    // The close that cancels a wait has already ended it here.
    if (request.wait && status === 'cancelled') return;
    const lockspace = [...this.lockspaces.values()].find(({ id }) => id === request.lockspaceId);
    const owner = lockspace?.owners.find(({ pid }) => pid === request.pid);
    const expected = request.wait ? owner?.waiting : this.#ordered.shift();
    if (!lockspace || !owner || expected !== request) {
      const problem = request.wait ? 'no process waits for' : 'is out of order';
      this.#checker.violated(`${this.host} gets a reply that ${problem}: ${JSON.stringify(request)}`);
      return;
    }
    // The table is far from full, so this status means that the node is no longer a member.
    if (status === 'unavailable')
      this.#checker.violated(`${this.host} has ${lockspace.name} mounted, and is refused its locks`);
    if (request.kind === 'lock' && status === 'done') this.#checker.granted(this, lockspace, owner, request);
    owner.replied(request, status === 'done');
  }

  #refuse(action: KernelAction): void {
    this.#checker.violated(`the kernel of ${this.host} cannot carry out ${JSON.stringify(action)}`);
  }
}
