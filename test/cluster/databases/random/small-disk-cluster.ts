import { mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../../harness/namespaces/namespace-cluster.ts';
import { run } from '../../../harness/run-command.ts';
import { until } from '../../../harness/timing.ts';

const DISK_BYTES = 3 * 1024 ** 3;

/** A cluster in which each node has its own small file system, which survives power loss and can be filled. */
export class SmallDiskCluster extends NamespaceCluster {
  /** If true, the logs and the data are kept after the test. */
  keepsFiles = Boolean(process.env.HOLDFAST_KEEP);
  /** What a node does at its next boot, before its daemon starts. */
  readonly atNextBoot = new Map<Machine, () => Promise<unknown>>();
  readonly #mounts: string[] = [];
  readonly #powerChanges = new Map<Machine, Promise<unknown>>();

  override equip = async (machine: Machine): Promise<void> => {
    const step = this.atNextBoot.get(machine);
    this.atNextBoot.delete(machine);
    await step?.();
  };

  override async open(
    count: number,
    settings?: Readonly<Record<string, unknown>>,
    root?: string,
  ): Promise<void> {
    for (let index = 1; index <= count; index++) {
      const disk = join(this.directory, `m${index}`, 'disk');
      mkdirSync(disk, { recursive: true });
      await run('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES},mode=755`, 'tmpfs', disk]);
      this.#mounts.push(disk);
    }
    await super.open(count, settings, root);
    // The observer's samples are not used here, and would accumulate for the whole run.
    this.observer?.stop();
  }

  override async close(): Promise<void> {
    for (const machine of this.machines) this.power.keepsOff.add(machine.name);
    await Promise.all(this.machines.map((machine) => this.powerOff(machine)));
    if (this.keepsFiles) await this.#saveDisks();
    for (const disk of this.#mounts.splice(0)) await run('umount', ['--lazy', disk]);
    if (!this.keepsFiles) return super.close();
    this.power.stop();
    this.network.stop();
  }

  override powerOff(machine: Machine): Promise<void> {
    return this.#serialize(machine, () => super.powerOff(machine));
  }

  override boot(machine: Machine): Promise<void> {
    return this.#serialize(machine, async () => {
      if (!this.power.keepsOff.has(machine.name)) await super.boot(machine);
    });
  }

  /** Cuts the power until `restorePower`, even if the fence device switches the node on. */
  losePower(machine: Machine): Promise<void> {
    this.power.keepsOff.add(machine.name);
    return this.powerOff(machine);
  }

  restorePower(machine: Machine): Promise<void> {
    this.power.keepsOff.delete(machine.name);
    return this.boot(machine);
  }

  /** Shrinks the file system until only `freeBytes` are left. */
  async fillDisk({ disk }: Machine, freeBytes: number): Promise<void> {
    // Retry, because the kernel rejects the size if the server has written more in the meantime.
    await until('a full disk', 10_000, async () => {
      const { blocks, bfree, bsize } = statfsSync(disk);
      await resize(disk, (blocks - bfree) * bsize + freeBytes);
      return true;
    });
  }

  freeDisk({ disk }: Machine): Promise<void> {
    return resize(disk, DISK_BYTES);
  }

  /** Copies the data and the server logs to `saved-disk` before the file systems are unmounted. */
  async #saveDisks(): Promise<void> {
    for (const disk of this.#mounts) await run('cp', ['-aT', disk, join(disk, '../saved-disk')], 120_000);
  }

  /** Serializes power changes, because the test and the fence device may switch a node concurrently. */
  #serialize(machine: Machine, change: () => Promise<void>): Promise<void> {
    const done = (this.#powerChanges.get(machine) ?? Promise.resolve()).then(change);
    this.#powerChanges.set(
      machine,
      done.catch(() => undefined),
    );
    return done;
  }
}

async function resize(disk: string, bytes: number): Promise<void> {
  await run('mount', ['-o', `remount,size=${bytes}`, disk]);
}
