import type { Watchdog } from '@holdfast/ports';

/** A no-op watchdog for hosts that have none or must not use it. `arm` returns undefined. */
export class NoWatchdog implements Watchdog {
  async arm(): Promise<undefined> {
    return undefined;
  }

  pet(): void {}

  async disarm(): Promise<void> {}
}
