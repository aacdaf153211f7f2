import { resourceIdOf } from '@holdfast/model';
import type { AgentContext } from './agent-context.ts';
import { CLUSTER_EXIT, runClusterCommand } from './cluster-command.ts';

/** The instance that holds a claim. */
export interface ClaimOwner {
  readonly node: string;
  /** A value that the holder publishes to the other instances. */
  readonly value: string;
}

/** Exit codes seen while the cluster has no leader or the local daemon is restarting. */
const UNAVAILABLE_CODES: readonly number[] = [CLUSTER_EXIT.noContact, CLUSTER_EXIT.timeout];

/**
 * A cluster-wide lock that one instance of a resource holds at a time, used to elect the instance that performs a task.
 * The lock is released when the holder stops or its node reboots. No other instance can acquire it until that stop or
 * reboot is confirmed, so the holder can act without checking again. Pacemaker has no claims.
 */
export class Claim {
  readonly #context: AgentContext;
  readonly #name: string;

  /** @param name @default the resource name */
  constructor(context: AgentContext, name = resourceIdOf(context.instance)) {
    this.#context = context;
    this.#name = name;
  }

  /**
   * Tries to acquire the claim. Returns true if this instance holds it; the holder can call again to change the value.
   * Returns undefined if the cluster is unavailable, in which case ownership is unchanged. @throws AgentError if the
   * cluster does not support claims
   */
  async take(value = ''): Promise<boolean | undefined> {
    const { code } = await this.#runUpdater(['--update', value], [CLUSTER_EXIT.exists]);
    return UNAVAILABLE_CODES.includes(code) ? undefined : code === 0;
  }

  /** Releases the claim while this instance keeps running. Returns false if the cluster is unavailable. */
  async release(): Promise<boolean> {
    return (await this.#runUpdater(['--delete'])).code === 0;
  }

  /** Returns the holder, or undefined if the claim is free or the cluster is unavailable. */
  async owner(): Promise<ClaimOwner | undefined> {
    const { stdout } = await this.#runUpdater(['--query'], [CLUSTER_EXIT.noSuchAttribute]);
    const [, node, value = ''] = /host="([^"]*)" value="(.*)"\n$/s.exec(stdout) ?? [];
    return node === undefined ? undefined : { node, value };
  }

  #runUpdater(args: readonly string[], expected: readonly number[] = []) {
    const command = ['attrd_updater', '--claim', '--name', this.#name, ...args] as const;
    return runClusterCommand(this.#context, command, [...expected, ...UNAVAILABLE_CODES]);
  }
}
