import type { HostWatchdog } from './linux-watchdog.ts';

/** A no-op watchdog for hosts that must not use theirs. `arm` returns undefined. */
export class NoWatchdog implements HostWatchdog {
  async devices(): Promise<never[]> {
    return [];
  }

  async arm(): Promise<undefined> {
    return undefined;
  }

  pet(): void {}

  async disarm(): Promise<void> {}
}
