/** A watchdog timer, which resets the host unless it is petted in time. */
export interface Watchdog {
  /** Arms the watchdog. Resolves to the effective timeout, or undefined if there is no device. */
  arm(timeoutMs: number): Promise<number | undefined>;
  pet(): void;
  /** Disarms the watchdog during a clean shutdown. */
  disarm(): Promise<void>;
}
