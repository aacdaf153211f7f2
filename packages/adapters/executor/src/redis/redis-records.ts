import type { ProcedureContext } from '../agents/invocation.ts';

/** What a node has found in its Redis instance. `serving` is data in a server that already runs as a primary. */
export type Holding = 'empty' | 'data' | 'serving';

const NOT_FOUND = 105;
/** The set in which `ocf:heartbeat:redis` keeps its record. */
export const RECORD_SET = 'redis_replication';
const SET = ['--type', 'crm_config', '--set-name', RECORD_SET];

/** What the cluster knows about the data of one Redis resource. Every method throws if the cluster does not answer. */
export class RedisRecords {
  readonly #context: ProcedureContext;
  readonly #id: string;
  /** The agent's own record of the last primary. With `wait_last_known_master`, only that node is promoted. */
  readonly primaryOption: string;
  /** A cluster option and a node attribute. The suffix makes both runtime records. */
  readonly #checked: string;

  constructor(context: ProcedureContext, id: string) {
    this.#context = context;
    this.#id = id;
    this.primaryOption = `${id}_REPL_INFO`;
    this.#checked = `${id}-data-status`;
  }

  primary(): Promise<string | undefined> {
    return this.#read([...SET, '--name', this.primaryOption]);
  }

  async setPrimary(node: string): Promise<void> {
    await this.#run('crm_attribute', [...SET, '--name', this.primaryOption, '--update', node]);
  }

  /** Whether the resource began under the checks, and not under Pacemaker or an earlier version. */
  async isChecked(): Promise<boolean> {
    return (await this.#read([...SET, '--name', this.#checked])) !== undefined;
  }

  /** Whether a node's data is that of this resource, so that a primary may replace it. */
  async isAdmitted(node: string): Promise<boolean> {
    return (await this.#read(this.#attributeOf(node))) !== undefined;
  }

  async admit(node: string): Promise<void> {
    await this.#run('crm_attribute', [...SET, '--name', this.#checked, '--update', 'checked']);
    await this.#run('crm_attribute', [...this.#attributeOf(node), '--update', 'checked']);
  }

  async report(holding: Holding): Promise<void> {
    await this.#run('attrd_updater', ['--name', `data-of-${this.#id}`, '--update', holding, '--private']);
  }

  /** Returns the `Holding` of each node that has reported one. */
  async reports(): Promise<ReadonlyMap<string, string>> {
    const output = await this.#run('attrd_updater', ['--name', `data-of-${this.#id}`, '--query', '--all']);
    const found = [...(output ?? '').matchAll(/host="([^"]+)" value="(\w+)"/g)];
    return new Map(found.map(([, node = '', holding = '']) => [node, holding]));
  }

  #attributeOf(node: string): string[] {
    return ['--node', node, '--lifetime', 'forever', '--name', this.#checked];
  }

  async #read(place: readonly string[]): Promise<string | undefined> {
    return (await this.#run('crm_attribute', [...place, '--query', '--quiet']))?.trim() || undefined;
  }

  async #run(program: string, args: readonly string[]): Promise<string | undefined> {
    const { code, stdout } = await this.#context.check({
      // `env` finds the program in the agents' PATH.
      file: '/usr/bin/env',
      args: [program, ...args],
      env: {},
      timeoutMs: this.#context.remainingMs(),
    });
    if (code === NOT_FOUND && args.includes('--query')) return undefined;
    if (code !== 0) throw new Error(`${program} has failed, so the data of the other nodes is unknown`);
    return stdout;
  }
}
