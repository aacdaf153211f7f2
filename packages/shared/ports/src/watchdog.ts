/** A watchdog timer, which resets the host unless it is petted in time. */
export interface Watchdog {
  /**
   * Arms a watchdog of at least the given kind, or without one only the device in the node's settings. Resolves to the
   * effective timeout, or undefined if there is no such device.
   */
  arm(timeoutMs: number, weakest?: 'hardware' | 'emulated' | 'softdog'): Promise<number | undefined>;
  pet(): void;
  /** Disarms the watchdog during a clean shutdown. */
  disarm(): Promise<void>;
}
