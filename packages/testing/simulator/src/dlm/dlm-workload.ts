import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import type { DlmKernel, Lockspace } from './dlm-kernel.ts';
import { FILE_BYTES, type LockOwner, OFFSET_MAX } from './lock-owner.ts';

const STREAM = 0x646c6d77;
const LOCKSPACES = ['mail', 'home'];
const CALLS = ['lock', 'lock', 'lock', 'unlock', 'test', 'close'] as const;
/** Mean time between two actions on one host. */
const MEAN_PAUSE_MS = 500;
/** Time for which a process keeps a lock while the workload winds down. */
const WIND_DOWN_MS = 100;

/** Mounts and unmounts two cluster filesystems on every host whose controller runs, and locks ranges of their files. */
export class DlmWorkload {
  /** While set, no new work begins, and the processes close the files on which they hold locks. */
  isWindingDown = false;
  readonly #world: World;
  readonly #random: SeededRandom;

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#random = new SeededRandom(seed ^ STREAM);
  }

  start(): void {
    for (const host of this.#world.design.hostNames) this.#repeat(host);
  }

  #repeat(host: string): void {
    const { queue, services } = this.#world;
    queue.after(this.isWindingDown ? WIND_DOWN_MS : this.#random.exponential(MEAN_PAUSE_MS), () => {
      const kernel = services.get(host)?.dlm?.kernel;
      if (kernel && this.isWindingDown) releaseLocks(kernel);
      else if (kernel) this.#act(kernel, this.#random.pick(LOCKSPACES));
      this.#repeat(host);
    });
  }

  #act(kernel: DlmKernel, name: string): void {
    const random = this.#random;
    const lockspace = kernel.lockspaces.get(name);
    if (!lockspace && random.chance(0.3)) kernel.mount(name);
    if (lockspace?.state !== 'mounted') return;
    if (random.chance(0.04)) kernel.unmount(lockspace);
    else this.#useFile(kernel, lockspace, random.pick(lockspace.owners));
  }

  #useFile(kernel: DlmKernel, lockspace: Lockspace, owner: LockOwner): void {
    const random = this.#random;
    const { waiting, held, isBusy } = owner;
    if (isBusy) return;
    if (waiting) {
      // A process that waits while it holds a lock may be deadlocked, which the cluster does not detect.
      if (held.size === 0 && !random.chance(0.1)) return;
      if (random.chance(0.5)) kernel.close(lockspace, owner);
      else kernel.call(lockspace, owner, { ...waiting, kind: 'cancel', wait: false });
      return;
    }
    const kind = random.pick(CALLS);
    if (kind === 'close') {
      kernel.close(lockspace, owner);
      return;
    }
    const first = random.integer(0, FILE_BYTES - 1);
    const last = random.integer(first, FILE_BYTES - 1);
    kernel.call(lockspace, owner, {
      kind,
      start: `${first}`,
      end: last === FILE_BYTES - 1 ? OFFSET_MAX : `${last}`,
      exclusive: random.chance(0.6),
      wait: kind === 'lock' && random.chance(0.5),
      close: false,
    });
  }
}

/** Spares the processes that only wait, so that a grant that never arrives is noticed. */
function releaseLocks(kernel: DlmKernel): void {
  for (const lockspace of kernel.lockspaces.values())
    for (const owner of lockspace.owners)
      if (owner.held.size > 0 && !owner.isBusy) kernel.close(lockspace, owner);
}
