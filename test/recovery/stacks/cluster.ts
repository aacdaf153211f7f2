import type { Instance } from './circumstances.ts';

/** What really happened on a host, whatever the cluster believes. */
export type StackHappening =
  /** A fence device or a watchdog has cut the power of a running host. */
  | { readonly kind: 'reset'; readonly node: string }
  /** `stopping`: an agent is about to stop or demote a running instance. A live migration is no stop. */
  | ({ readonly kind: 'started' | 'stopping' | 'start-failed' } & Instance);

/** The operator's commands. */
export type StackCommand =
  | { readonly kind: 'load'; readonly statements: string }
  | { readonly kind: 'standby' | 'online'; readonly node: string }
  | { readonly kind: 'refresh'; readonly service: string }
  | { readonly kind: 'ticket-grant' | 'ticket-expiry' };

/** A running cluster with a plan's setup, the default timing, high stickiness and no services yet. */
export interface StackCluster {
  /** All nodes. A witness is the last. */
  readonly nodes: readonly string[];
  nowMs(): number;
  wait(forMs: number): void;
  note(text: string): void;
  listen(listener: (happening: StackHappening) => void): void;
  /** Returns the services and promoted roles that really run on a host. */
  runningOn(node: string): readonly string[];
  /** Returns what the driver's own checkers have found. */
  findings(): readonly string[];
  /** Returns whether an agent has yet to be run for an instance that was killed, or whose agent was broken. */
  hasUnnoticedFault(): boolean;
  /** Returns whether a node is up and has been admitted to the cluster. */
  isReady(node: string): boolean;
  /** @throws Error if the command fails */
  run(via: string, command: StackCommand): void;
  kill(instance: Instance): void;
  /** Starts a service without the cluster. */
  startByHand(instance: Instance): void;
  setStartable(instance: Instance, isStartable: boolean): void;
  breakAgent(node: string, agent: string, running: readonly Instance[]): void;
  /** Cuts a host and its fence device off from every network. */
  cutOff(node: string): void;
  /** Switches a host off. No fence device can switch it on again. */
  powerOff(node: string): void;
  boot(node: string): void;
}
