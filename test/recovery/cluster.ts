import type { StatusReport } from '@holdfast/protocol';
import type { Condition, Service } from './table.ts';

/** What really happened on a host, whatever the cluster believes. */
export type Happening =
  /** A fence device or a watchdog has cut the power of a running host. */
  | { readonly kind: 'reset'; readonly node: string }
  /** An agent has started a service, or has stopped one that was running. */
  | { readonly kind: 'started' | 'stopped'; readonly node: string; readonly service: string }
  /** A check of the driver's own has failed. */
  | { readonly kind: 'finding'; readonly text: string };

/** The conditions that a driver injects. The others are the results of commands. */
export type Fault = Exclude<Condition, 'none' | 'off' | 'drained' | 'removed'>;

/** The operator's commands. */
export type Command =
  | { readonly kind: 'add'; readonly services: readonly Service[] }
  | { readonly kind: 'delete' | 'make-exclusive'; readonly service: string }
  | {
      readonly kind: 'standby' | 'online' | 'drain' | 'confirm' | 'remove';
      readonly node: string;
    }
  | { readonly kind: 'clear-drain' | 'cleanup' }
  /** `cluster recover`. It ends a cell, so a driver may merely ask whether the daemon would allow it. */
  | { readonly kind: 'recover' };

/** A running cluster with a cell's setup and nodes, the default timing, high stickiness and no services yet. */
export interface TableCluster {
  nowMs(): number;
  wait(forMs: number): Promise<void>;
  /** Calls the listener for each happening, while `holders` still shows its immediate result. */
  listen(listener: (happening: Happening) => void): void;
  /** Returns the hosts on which a service really runs. */
  holders(service: string): readonly string[];
  hasDaemon(node: string): boolean;
  status(node: string): Promise<StatusReport | undefined>;
  /** Runs a command on a node. Returns why it failed, or undefined if it succeeded. */
  run(via: string, command: Command): Promise<string | undefined>;
  /** Makes the leader append an entry to the log, without waiting for it. A bad disk shows only when it is used. */
  touch(): void;
  inject(fault: Fault, node: string, peer: string): void;
  kill(node: string, service: string): void;
  /** Sends SIGTERM to a daemon. Nothing restarts it. */
  stopDaemon(node: string): void;
  startDaemon(node: string): void;
  /** Switches a host off. No fence device can switch it on again. */
  powerOff(node: string): void;
  boot(node: string): void;
  /** Whether the host's switch port forwards. It has a carrier in either case. */
  setForwarding(node: string, forwards: boolean): void;
  setPaused(node: string, isPaused: boolean): void;
}
