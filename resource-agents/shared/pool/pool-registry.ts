import { type PoolState, poolStateFromText, poolStateName, poolStateToText } from '@holdfast/agent-sdk';
import { type PoolServer, readServer, serverText } from '@holdfast/pool';
import { runTool, ToolError } from '../processes/run-tool.ts';

/** Runs a program and returns its output. Rejects if the program fails. */
export type RunProgram = (command: string, args: readonly string[]) => Promise<string>;

const NOT_FOUND_CODES = [78, 105];

/**
 * A pool's members and balancer status, stored in private transient node attributes. Any node can read these
 * attributes, rules cannot see them, and they disappear with their node.
 */
export class PoolRegistry {
  readonly #members: string;
  readonly #state: string;
  readonly #run: RunProgram;

  constructor(pool: string, run: RunProgram = runProgram) {
    this.#members = `pool-member-${pool}`;
    this.#state = poolStateName(pool);
    this.#run = run;
  }

  /** Registers this node's server in the pool. */
  async join(server: PoolServer): Promise<void> {
    await this.#set(this.#members, serverText(server));
  }

  async leave(): Promise<void> {
    await this.#run('attrd_updater', ['--name', this.#members, '--delete', '--private']);
  }

  /** Returns a node's server, if it is registered in the pool. */
  async serverOf(node: string): Promise<PoolServer | undefined> {
    // Query all nodes, because a query for one node prints a line even if that node has no value.
    const found = (await this.#all(this.#members)).find((each) => each.node === node);
    const server = found && readServer(found.value);
    return typeof server === 'object' ? server : undefined;
  }

  /** Returns the registered servers of the nodes in this partition. */
  async members(): Promise<PoolServer[]> {
    const [values, partition] = await Promise.all([
      this.#all(this.#members),
      this.#run('crm_node', ['--partition']),
    ]);
    const present = new Set(partition.trim().split(/\s+/));
    if (values.some(({ node }) => !present.has(node)))
      for (const node of await this.#unmonitoredNodes()) present.add(node);
    return values.flatMap(({ node, value }) => {
      const server = present.has(node) ? readServer(value) : '';
      return typeof server === 'string' ? [] : [{ ...server, name: node }];
    });
  }

  async publish(state: PoolState): Promise<void> {
    await this.#set(this.#state, poolStateToText(state));
  }

  async withdraw(): Promise<void> {
    await this.#run('attrd_updater', ['--name', this.#state, '--delete', '--private']);
  }

  /** Returns the pool status published by each running balancer. */
  async states(): Promise<PoolState[]> {
    const values = await this.#all(this.#state);
    return values.flatMap(({ value }) => poolStateFromText(value) ?? []);
  }

  /**
   * Returns the nodes with which this one exchanges no heartbeats, because neither votes. They leave the partition
   * when quorum is lost, although they may be well. Their servers stay in the pool, and the health checks decide.
   */
  async #unmonitoredNodes(): Promise<string[]> {
    const [nodes, links] = await Promise.all([
      this.#run('crm_node', ['--list']),
      this.#run('corosync-cfgtool', ['-s']).catch(() => ''),
    ]);
    const linked = new Set([...links.matchAll(/nodeid:\s+(\d+):/g)].map(([, id]) => id));
    if (linked.size === 0) return [];
    return [...nodes.matchAll(/^(\d+) (\S+) lost$/gm)].flatMap(([, id, name]) =>
      linked.has(id) ? [] : (name ?? []),
    );
  }

  async #set(name: string, value: string): Promise<void> {
    await this.#run('attrd_updater', ['--name', name, '--update', value, '--private']);
  }

  async #all(name: string): Promise<{ readonly node: string; readonly value: string }[]> {
    return valuesIn(await this.#run('attrd_updater', ['--name', name, '--query', '--all']));
  }
}

function valuesIn(text: string): { readonly node: string; readonly value: string }[] {
  return text.split('\n').flatMap((line) => {
    const [, node, value] = /host="([^"]*)" value="([^"]+)"/.exec(line) ?? [];
    return node !== undefined && value !== undefined ? [{ node, value }] : [];
  });
}

/** A pool works without the cluster, so a request must not use up the timeout of an operation. */
const REQUEST_TIMEOUT_MS = 5000;

function runProgram(command: string, args: readonly string[]): Promise<string> {
  return runTool(command, args, '', REQUEST_TIMEOUT_MS).catch((error: unknown) => {
    if (error instanceof ToolError && NOT_FOUND_CODES.includes(error.code)) return '';
    throw error;
  });
}
