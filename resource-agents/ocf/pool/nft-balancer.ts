import { readFileSync } from 'node:fs';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { type PoolServer, serverKey } from '@holdfast/pool';
import { runTool } from '../../shared/processes/run-tool.ts';
import type { Balancer, DesiredService, PoolIdentity } from './balancer.ts';
import { countTrackedConnections, deleteUdpFlows } from './conntrack.ts';
import {
  familyOf,
  type PresentParts,
  presentParts,
  removalScript,
  tableName,
  tableScript,
} from './nft-table.ts';

/** Pause after a failure to delete stale UDP flows. */
const RETRY_MS = 10_000;
const NO_TABLE = /Error: .*(No such file or directory|does not exist)/;

/** Backend that uses nftables destination NAT. */
export class NftBalancer implements Balancer {
  readonly checkIntervalMs = 2000;
  readonly #identity: PoolIdentity;
  #wanted: DesiredService | undefined;
  /** The table as the kernel printed it after the last change, or undefined if that is unknown. */
  #printed: string | undefined;
  #script: string | undefined;
  /** Describes the servers for which stale UDP flows were last deleted. */
  #flowsCheckedFor: string | undefined;
  #retryAtMs = 0;

  constructor(identity: PoolIdentity) {
    this.#identity = identity;
  }

  async apply(wanted: DesiredService): Promise<void> {
    const script = tableScript(wanted, undefined);
    if (script !== this.#script) {
      const present = this.#printed === undefined ? await this.#read() : this.#printed;
      await runTool('nft', ['-f', '-'], tableScript(wanted, partsOf(present)));
      this.#printed = (await this.#read()) || undefined;
      this.#script = script;
    }
    this.#wanted = wanted;
    // Change the table first, or a deleted flow could return to the same server.
    if (wanted.protocol === 'udp') await this.#deleteStaleFlows(wanted);
  }

  async repair(): Promise<string | undefined> {
    if (!this.#wanted || (await this.#read()) === this.#printed) return undefined;
    this.#script = undefined;
    this.#printed = undefined;
    this.#flowsCheckedFor = undefined;
    await this.apply(this.#wanted);
    return 'the nftables table was changed outside the cluster';
  }

  async connections(servers: readonly PoolServer[]): Promise<ReadonlyMap<string, number> | undefined> {
    return this.#wanted && countTrackedConnections(this.#wanted, servers);
  }

  /** Removes the servers but keeps the table, because existing TCP connections still pass through it. */
  async retire(): Promise<void> {
    if (this.#wanted) await this.apply({ ...this.#wanted, shares: [], resting: [], displaced: [] });
  }

  async isPresent(): Promise<boolean> {
    try {
      await this.#list();
      return true;
    } catch (error) {
      if (NO_TABLE.test((error as Error).message)) return false;
      // Other backends need no working `nft`. The settings file is written before the table and removed after it.
      const settings = unlessAbsent(() => readFileSync(`${this.#identity.files}json`, 'utf8'));
      if (settings === undefined || /"backend":"(?!nftables)/.test(settings)) return false;
      throw error;
    }
  }

  async remove(): Promise<void> {
    if (!(await this.isPresent().catch(() => true))) return;
    const { pool, address } = this.#identity;
    await runTool('nft', ['-f', '-'], removalScript(pool, address));
  }

  /** Makes the UDP clients of failed and removed servers choose again. Healthy servers keep their flows. */
  async #deleteStaleFlows(wanted: DesiredService): Promise<void> {
    const serving = wanted.shares.map(({ server }) => server);
    const kept = [...serving, ...wanted.resting, ...wanted.displaced];
    // Flows that began while no server took new ones become stale as soon as one does.
    const state = JSON.stringify([serving.length > 0, kept.map(serverKey).sort()]);
    if (state === this.#flowsCheckedFor || performance.now() < this.#retryAtMs) return;
    this.#flowsCheckedFor = undefined;
    try {
      await deleteUdpFlows(wanted, kept);
      this.#flowsCheckedFor = state;
    } catch (error) {
      // The pool still serves all other clients, so this must not fail its start or monitor.
      process.stderr.write(`${new Date().toISOString()} ${(error as Error).message}\n`);
      this.#retryAtMs = performance.now() + RETRY_MS;
    }
  }

  /** Returns an empty string if the table cannot be listed, so that it is written again. */
  #read(): Promise<string> {
    return this.#list().catch(() => '');
  }

  /** Lists the table without counters and set elements. */
  #list(): Promise<string> {
    const { pool, address } = this.#identity;
    const list = ['-j', '-s', '-t', 'list', 'table', familyOf(address), tableName(pool)];
    return runTool('nft', list);
  }
}

function partsOf(printed: string): PresentParts | undefined {
  return printed === '' ? undefined : presentParts(printed);
}
