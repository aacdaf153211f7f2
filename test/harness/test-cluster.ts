import type { ChildProcess } from 'node:child_process';

/** A node of a test cluster. */
export interface TestNode {
  readonly name: string;
  /** Runs a program on the node and returns its output. @throws Error if it fails or the node is powered off */
  exec(command: string, ...args: string[]): Promise<string>;
}

/** What every backend provides. A scenario that uses only this interface runs on all of them. */
export interface TestCluster<Node extends TestNode = TestNode> {
  readonly machines: readonly Node[];
  /** Cuts the power, which ends every process of the node at once. */
  powerOff(node: Node): Promise<void>;
  /** Powers a node on and starts its cluster manager. Does nothing if the node is already on. */
  boot(node: Node): Promise<void>;
  /** Drops all cluster traffic between a node and the others. */
  cut(node: Node): Promise<void>;
  heal(node: Node): Promise<void>;
  /** Starts a program where the cluster's clients are, with pipes to its stdin and stdout. */
  spawnClient(command: string, ...args: string[]): ChildProcess;
  close(): Promise<void>;
}
