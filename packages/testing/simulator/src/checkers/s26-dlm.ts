import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { DlmKernel, KernelChecker, Lockspace } from '../dlm/dlm-kernel.ts';
import type { LockCall, LockOwner } from '../dlm/lock-owner.ts';
import type { Report } from './finding.ts';

/** How often a run has exercised the difficult cases of the DLM. */
export interface DlmCounts {
  /** Hosts that went down with a mounted lockspace, by the kind of log entry that then removed them. */
  droppedByFencing: number;
  droppedByReboot: number;
  /** Locks that were granted although another process held a conflicting one when the request was made. */
  grantedAfterWaiting: number;
}

/**
 * S26: kernels never recover a lockspace without a member that still uses it, they all stop before any starts, and no
 * two processes hold conflicting POSIX locks. Also L4 for mounts and locks. Judges by the state of the kernels.
 */
export class DlmChecker implements KernelChecker {
  readonly counts: DlmCounts = { droppedByFencing: 0, droppedByReboot: 0, grantedAfterWaiting: 0 };
  readonly #report: Report;
  readonly #live = new Set<DlmKernel>();
  /** The stops that kernels have carried out, as `GENERATION NODE-ID`. No two lockspaces share a generation. */
  readonly #stops = new Set<string>();
  /** The members whose host went down while they had the lockspace mounted, as `LOCKSPACE NODE-ID`. */
  readonly #failed = new Set<string>();
  /** The hosts of the failed members that the log has not removed yet. */
  readonly #failedHosts = new Set<string>();

  constructor(report: Report) {
    this.#report = report;
  }

  violated(message: string): void {
    this.#report('S26-dlm', message);
  }

  added(kernel: DlmKernel): void {
    this.#live.add(kernel);
  }

  /** Called when a host loses power, or when its kernel has no lockspaces and its controller is stopped. */
  gone(kernel: DlmKernel): void {
    this.#live.delete(kernel);
    for (const { name, state } of kernel.lockspaces.values()) {
      if (state !== 'mounted') continue;
      this.#failed.add(`${name} ${kernel.nodeId}`);
      this.#failedHosts.add(kernel.host);
    }
  }

  committed(command: ReplicatedCommand): void {
    if (command.kind === 'proof' && this.#failedHosts.delete(command.target)) this.counts.droppedByFencing++;
    if (command.kind === 'dlmDrop' && this.#failedHosts.delete(command.node)) this.counts.droppedByReboot++;
  }

  stopped({ nodeId }: DlmKernel, generation: number): void {
    this.#stops.add(`${generation} ${nodeId}`);
  }

  started(
    kernel: DlmKernel,
    { name, state, members }: Lockspace,
    { generation, removed }: { readonly generation: number; readonly removed: readonly number[] },
  ): void {
    const start = `${kernel.host} starts ${name} with the members ${[...members].join(', ')}`;
    for (const nodeId of members)
      if (!this.#stops.has(`${generation} ${nodeId}`))
        this.violated(`${start} before node ${nodeId} has stopped it for generation ${generation}`);
    // The others do not wait for a kernel that leaves, so its list may be outdated. It no longer uses the filesystem.
    if (state === 'unmounting') return;
    for (const other of this.#live)
      if (other.lockspaces.get(name)?.state === 'mounted' && !members.has(other.nodeId))
        this.violated(`${start}, although ${other.host} (node ${other.nodeId}) still has it mounted`);
    for (const nodeId of removed)
      if (this.#failed.has(`${name} ${nodeId}`) && !members.has(nodeId) && kernel.nodes.has(nodeId))
        this.violated(`${start} and still lists the failed node ${nodeId}, so it replays no journal`);
  }

  granted({ host }: DlmKernel, lockspace: Lockspace, owner: LockOwner, call: LockCall): void {
    if (call.wait && owner.wasBlocked) this.counts.grantedAfterWaiting++;
    const holder = this.conflictingHost(lockspace, owner, call);
    if (holder === undefined) return;
    const lock = `bytes ${call.start} to ${call.end} in ${lockspace.name}`;
    this.violated(`${host} is granted ${lock} while a process on ${holder} holds a conflicting lock`);
  }

  /** Returns a host on which another process holds a lock that conflicts with a call. */
  conflictingHost({ name }: Lockspace, owner: LockOwner, call: LockCall): string | undefined {
    const conflicts = (other: LockOwner) => other !== owner && other.conflictsWith(call);
    return [...this.#live].find(({ lockspaces }) => lockspaces.get(name)?.owners.some(conflicts))?.host;
  }

  /** Describes everything that the kernels and their processes are waiting for. */
  unfinished(): string[] {
    const liveIds = new Set([...this.#live].map(({ nodeId }) => nodeId));
    const problems: string[] = [];
    for (const { host, nodeId, lockspaces } of this.#live) {
      if (nodeId === 0) problems.push(`the controller of ${host} is not registered`);
      for (const { name, state, isRunning, members, owners } of lockspaces.values()) {
        if (state !== 'mounted') problems.push(`${host} is still ${state} ${name}`);
        else if (!isRunning) problems.push(`${name} is stopped on ${host}`);
        else if ([...members].some((each) => !liveIds.has(each)))
          problems.push(`${name} on ${host} has a member whose kernel is gone`);
        if (owners.some(({ waiting, isBusy }) => waiting !== undefined || isBusy))
          problems.push(`a lock request in ${name} on ${host} has no reply`);
      }
    }
    return problems;
  }

  /** Checks that nothing waits. Call it some time after the faults have ended and the workload has wound down. */
  checkFinished(): void {
    for (const problem of this.unfinished()) this.#report('L4-dlm', problem);
  }
}
