import { type Configuration, primitivesOf } from '@holdfast/model';
import type { ProcedureContext } from '../agents/invocation.ts';

/** What a node has found in its Redis instance. `serving` is data in a server that already runs as a primary. */
export type Holding = 'empty' | 'data' | 'serving';

const NOT_FOUND = 105;
/** The set in which `ocf:heartbeat:redis` keeps its record. */
export const RECORD_SET = 'redis_replication';
const SET = ['--type', 'crm_config', '--set-name', RECORD_SET];

/**
 * Returns the arguments of `crm_attribute` that name each record whose resource has been deleted. A record that only
 * precedes its resource stays.
 * @param before an earlier configuration
 */
export function staleRedisRecords(present: Configuration, before: Configuration | undefined): string[][] {
  const { options, nodes } = present;
  const names = options.find(({ id }) => id === RECORD_SET)?.pairs.map(({ name = '' }) => name) ?? [];
  if (names.length === 0) return [];
  const has = (configuration: Configuration | undefined, id: string) =>
    configuration?.resources.flatMap(primitivesOf).some((each) => each.id === id) ?? false;
  const stale = names
    .filter((name) => {
      const id = /^(.+)(?:_REPL_INFO|-data-status)$/.exec(name)?.[1];
      return (
        id !== undefined && !has(present, id) && (names.includes(`${id}-data-status`) || has(before, id))
      );
    })
    .sort((left, right) => Number(left.endsWith('-data-status')) - Number(right.endsWith('-data-status')));
  const ofNodes = nodes.flatMap(({ name: node, attributes }) =>
    attributes
      .flatMap(({ pairs }) => pairs)
      .flatMap(({ name = '' }) => (stale.includes(name) ? [attributeOf(node, name)] : [])),
  );
  // The mark of the checks goes last, because the other records are found through it.
  return [...ofNodes, ...stale.map((name) => [...SET, '--name', name])];
}

function attributeOf(node: string, name: string): string[] {
  return ['--node', node, '--lifetime', 'forever', '--name', name];
}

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

  /** Whether the resource began under the checks, rather than having been found running. */
  async isChecked(): Promise<boolean> {
    return (await this.#read([...SET, '--name', this.#checked])) !== undefined;
  }

  /** Whether a node's data is that of this resource, so that a primary may replace it. */
  async isAdmitted(node: string): Promise<boolean> {
    return (await this.#read(attributeOf(node, this.#checked))) !== undefined;
  }

  async admit(node: string): Promise<void> {
    await this.#run('crm_attribute', [...SET, '--name', this.#checked, '--update', 'checked']);
    await this.#run('crm_attribute', [...attributeOf(node, this.#checked), '--update', 'checked']);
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
