import type { FenceFaults } from '../world/fence-device.ts';
import type { LinkQuality } from '../world/network.ts';
import type { AgentFaults } from '../world/services.ts';
import type { AdminChurn } from './admin-churn.ts';

/** The faults that a nemesis can inject. Times are in milliseconds, and a fault with a duration heals after it. */
export interface FaultTarget {
  readonly hostNames: readonly string[];
  readonly linkCount: number;
  after(delayMs: number, action: () => void): void;
  trace(line: string): void;
  /** Kills the daemon with SIGKILL. A supervisor restarts it after `restartMs`. */
  killDaemon(host: string, restartMs: number): void;
  powerLoss(host: string, bootMs: number): void;
  /**
   * Destroys the host's store, either with a power loss or (`powerOff` false) while its services keep running. The host
   * returns with an empty disk and a new identity once the operator rejoins it (rule 16).
   */
  replaceDisk(host: string, powerOff: boolean): void;
  /** Backs up the host's disk, then after `ageMs` kills the daemon and restores that backup. */
  restoreDisk(host: string, ageMs: number): void;
  /** Makes every write fail for a while, so that the daemon keeps exiting and restarting. */
  fillDisk(host: string, lastsMs: number): void;
  /** Kills the daemon shortly after each start, `times` times. */
  crashLoop(host: string, times: number): void;
  pause(host: string, lastsMs: number): void;
  /** Starves the host of CPU time: its daemon runs for 200 ms of each second. */
  starve(host: string, lastsMs: number): void;
  /** Drops 80 % of the messages sent to the host. */
  dropInbound(host: string, lastsMs: number): void;
  readonly admin: AdminChurn;
  cleanLeave(host: string, restartMs: number): void;
  toggleStandby(host: string): void;
  changeConfiguration(): void;
  crashService(): void;
  jumpWallClock(host: string, byMs: number): void;
  setClockRate(host: string, rate: number): void;
  /** Blocks all writes to the disk for a while, without failing them. */
  hangDisk(host: string, lastsMs: number): void;
  slowDisk(host: string, meanMs: number, lastsMs: number): void;
  /** Cuts one direction between two hosts, on one link or on all. */
  cut(options: { from: string; to: string; link?: number; lastsMs: number }): void;
  clogSome(lastsMs: number): void;
  /** Changes the quality of a random set of links. */
  degrade(quality: Partial<LinkQuality>, lastsMs: number): void;
  disturbAgents(faults: Partial<AgentFaults>, lastsMs: number): void;
  disturbFencing(faults: Partial<FenceFaults>, lastsMs: number): void;
}
