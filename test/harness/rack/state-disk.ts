import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';
import { run } from '../run-command.ts';

const CREATE = 'mkfs.ext4 -q "$0.img" 128M && mount -o loop,errors=remount-ro "$0.img" "$0"';

/** An ext4 file system for a host's state directory. It is mounted outside the host, so its faults outlast a reboot. */
export class StateDisk {
  readonly #path: string;
  #isMounted = false;
  #hangs = false;
  #last = Promise.resolve();

  constructor(machine: Machine) {
    this.#path = join(machine.options.directory, 'state');
  }

  /** Call it before the host's first boot. */
  async mount(): Promise<void> {
    mkdirSync(this.#path, { recursive: true });
    await run('sh', ['-c', CREATE, this.#path]);
    this.#isMounted = true;
  }

  /** Does what ext4 does after an I/O error: every write fails with EROFS, also to a file that is open. */
  async turnReadOnly(): Promise<void> {
    await run('sh', ['-c', 'sync -f "$0" && mount -o remount,abort "$0"', this.#path]);
  }

  /** Blocks every write in the kernel, where no signal ends it. */
  hang(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#fsfreeze('--freeze');
      this.#hangs = true;
    });
  }

  /** Waits for processes that have been killed. Those that hang in a write end only while the disk works. */
  release(ended: Promise<void>): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#hangs) await this.#fsfreeze('--unfreeze');
      try {
        await ended;
      } finally {
        if (this.#hangs) await this.#fsfreeze('--freeze');
      }
    });
  }

  unmount(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#hangs) await this.#fsfreeze('--unfreeze');
      this.#hangs = false;
      if (this.#isMounted) await run('umount', ['--lazy', this.#path]);
      this.#isMounted = false;
    });
  }

  /** On a plain directory, fsfreeze would act on the file system of the machine that runs the test. */
  async #fsfreeze(flag: '--freeze' | '--unfreeze'): Promise<void> {
    await run('sh', ['-c', 'mountpoint "$0" && fsfreeze "$1" "$0"', this.#path, flag]);
  }

  /** A host can be reset while the test ends. */
  #inTurn(action: () => Promise<void>): Promise<void> {
    const done = this.#last.then(action);
    this.#last = done.catch(() => undefined);
    return done;
  }
}
