import type { ChildProcess } from 'node:child_process';

/** A node of a test cluster. */
export interface TestNode {
  readonly name: string;
  /** Runs a program on the node and returns its output. @throws Error if it fails */
  exec(command: string, ...args: string[]): Promise<string>;
}

/** A node that runs Holdfast. */
export interface HoldfastNode extends TestNode {
  /** Runs `holdfast` with a shell command line, and returns its output. @throws Error if it fails */
  holdfast(command: string): Promise<string>;
}

/** What every backend provides. A scenario that uses only this interface runs on all of them. */
export interface TestCluster<Node extends TestNode = TestNode> {
  readonly machines: readonly Node[];
  /** @throws Error if there is no node of that name */
  machine(name: string): Node;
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

export function nodeNamed<Node extends TestNode>(nodes: readonly Node[], name: string): Node {
  const node = nodes.find((each) => each.name === name);
  if (!node) throw new Error(`there is no node ${name}`);
  return node;
}
