import { readFileSync, writeFileSync } from 'node:fs';
import { pathExists } from '@holdfast/agent-sdk';
import { type PoolServer, serverKey } from '@holdfast/pool';
import { runTool } from '../../shared/processes/run-tool.ts';
import type { Balancer, DesiredService, PoolIdentity } from './balancer.ts';
import { IpvsHostSettings, RULES } from './ipvs-host-settings.ts';
import {
  changes,
  type IpvsTable,
  openConnections,
  readTable,
  realServerAddress,
  tableText,
  wantedTable,
} from './ipvs-rules.ts';

/** Backend that uses IPVS, the kernel's load balancer. */
export class IpvsBalancer implements Balancer {
  readonly checkIntervalMs = 2000;
  /** File in `ipvsadm --restore` format that lists every service this pool may have in the kernel. */
  readonly #rulesFile: string;
  readonly #hostSettings: IpvsHostSettings;
  #wanted: DesiredService | undefined;
  #text: string | undefined;

  constructor({ files }: PoolIdentity) {
    this.#rulesFile = `${files}${RULES}`;
    this.#hostSettings = new IpvsHostSettings(files);
  }

  async apply(wanted: DesiredService): Promise<void> {
    const text = tableText(wantedTable(wanted));
    if (text === this.#text) return;
    const isFirst = this.#text === undefined;
    // Write the file before changing the kernel's table, so that a stop finds every service.
    writeFileSync(this.#rulesFile, text);
    await syncTable(await readKernelTable(), wantedTable(wanted));
    if (isFirst) await this.#hostSettings.prepare(wanted.ipvs);
    this.#wanted = wanted;
    this.#text = text;
  }

  async repair(): Promise<string | undefined> {
    if (!this.#wanted) return undefined;
    const wanted = wantedTable(this.#wanted);
    const present = await readKernelTable();
    const isIntact = changes(present, wanted, () => false).length === 0;
    // Sync even without drift, to remove drained servers after their last connection.
    await syncTable(present, wanted);
    return isIntact ? undefined : 'the IPVS table was changed outside the cluster';
  }

  async connections(servers: readonly PoolServer[]): Promise<ReadonlyMap<string, number> | undefined> {
    const wanted = this.#wanted;
    if (!wanted) return undefined;
    const open = openConnections(await ipvsadm(['--list', '--numeric']));
    const countOf = (server: PoolServer) =>
      [...wantedTable(wanted).keys()].reduce((sum, service, at) => {
        const place = realServerAddress(server, wanted.ports[at]!, wanted);
        return sum + (open.get(`${service} ${place}`) ?? 0);
      }, 0);
    return new Map(servers.map((each) => [serverKey(each), countOf(each)]));
  }

  /** Removes the services and their connections, because they would intercept the new backend's traffic. */
  async retire(): Promise<void> {
    this.#wanted = undefined;
    this.#text = undefined;
    await this.remove();
  }

  async isPresent(): Promise<boolean> {
    return pathExists(this.#rulesFile);
  }

  async remove(): Promise<void> {
    if (!pathExists(this.#rulesFile)) return;
    const own = readTable(readFileSync(this.#rulesFile, 'utf8'));
    const present = await readKernelTable();
    const gone = [...own.keys()].filter((service) => present.has(service));
    await restore(gone.map((service) => `-D ${service}`));
    await this.#hostSettings.release();
  }
}

async function readKernelTable(): Promise<IpvsTable> {
  return readTable(await ipvsadm(['--save', '--numeric']));
}

async function syncTable(present: IpvsTable, wanted: IpvsTable): Promise<void> {
  // Count connections only if the table may have to change, because this runs every two seconds.
  if (changes(present, wanted, () => true).length === 0) return;
  const open = openConnections(await ipvsadm(['--list', '--numeric']));
  await restore(changes(present, wanted, (server) => !open.get(server)));
}

async function restore(lines: readonly string[]): Promise<void> {
  if (lines.length > 0) await ipvsadm(['--restore'], `${lines.join('\n')}\n`);
}

function ipvsadm(args: readonly string[], input?: string): Promise<string> {
  return runTool('ipvsadm', args, input);
}
