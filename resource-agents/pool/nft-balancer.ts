import type { PoolServer } from '@holdfast/model';
import { type Balancer, type DesiredService, type PoolIdentity, runTool } from './balancer.ts';
import { countTrackedConnections } from './conntrack.ts';
import {
  familyOf,
  type PresentParts,
  presentParts,
  removalScript,
  tableName,
  tableScript,
} from './nft-table.ts';

/** Backend that uses nftables destination NAT. */
export class NftBalancer implements Balancer {
  readonly checkIntervalMs = 2000;
  readonly #identity: PoolIdentity;
  #wanted: DesiredService | undefined;
  /** The table as the kernel printed it after the last change. */
  #printed: string | undefined;
  #script: string | undefined;

  constructor(identity: PoolIdentity) {
    this.#identity = identity;
  }

  async apply(wanted: DesiredService): Promise<void> {
    const script = tableScript(wanted, undefined);
    if (script === this.#script) return;
    const present = this.#printed === undefined ? await this.#read() : this.#printed;
    await runTool('nft', ['-f', '-'], tableScript(wanted, partsOf(present)));
    this.#printed = await this.#read();
    this.#script = script;
    this.#wanted = wanted;
  }

  async repair(): Promise<string | undefined> {
    if (!this.#wanted || (await this.#read()) === this.#printed) return undefined;
    this.#script = undefined;
    this.#printed = undefined;
    await this.apply(this.#wanted);
    return 'the nftables table was changed outside the cluster';
  }

  async connections(servers: readonly PoolServer[]): Promise<ReadonlyMap<string, number> | undefined> {
    return this.#wanted && countTrackedConnections(this.#wanted, servers);
  }

  /** Removes the servers but keeps the table, because existing connections still pass through it. */
  async retire(): Promise<void> {
    if (this.#wanted) await this.apply({ ...this.#wanted, shares: [], resting: [] });
  }

  async isPresent(): Promise<boolean> {
    return (await this.#read()) !== '';
  }

  async remove(): Promise<void> {
    if (!(await this.isPresent())) return;
    const { pool, address } = this.#identity;
    await runTool('nft', ['-f', '-'], removalScript(pool, address));
  }

  /** Lists the table without counters and set elements. Returns an empty string if it does not exist. */
  async #read(): Promise<string> {
    const { pool, address } = this.#identity;
    const list = ['-j', '-s', '-t', 'list', 'table', familyOf(address), tableName(pool)];
    return runTool('nft', list).catch(() => '');
  }
}

function partsOf(printed: string): PresentParts | undefined {
  return printed === '' ? undefined : presentParts(printed);
}
