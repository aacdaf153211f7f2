import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { importKeepalived } from '../../../packages/compat/importers/src/index.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { printConfiguration } from '../../../packages/shared/formats/src/index.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import { KeepalivedCluster } from '../../harness/products/keepalived-cluster.ts';
import type { ProductCluster, Setup } from '../../harness/products/product-cluster.ts';
import { changePorts, createNetworks, keepalivedFile, plugIn, type RouterAddress } from './router.ts';

/** Two routers without a fence device. The addresses prefer the first. */
export interface RouterPair extends ProductCluster {
  /** Prepares a configuration with these addresses, and returns the function that puts it into effect. */
  stage(addresses: readonly RouterAddress[]): () => Promise<unknown>;
}

function setupOf(detectionMs: number): Setup {
  return { nodes: 2, detectionMs, vip: 'none', dummies: 0, fencing: false };
}

function fileOf(pair: ProductCluster, node: Machine, addresses: readonly RouterAddress[]): string {
  return keepalivedFile(addresses, pair.machines.indexOf(node), pair.setup.detectionMs ?? 0);
}

/** The kernel of a host that is off still answers for its addresses, so the ports go first. */
async function unplugAround(
  pair: ProductCluster,
  node: Machine,
  switchOff: () => Promise<void>,
): Promise<void> {
  if (!pair.running.has(node)) return;
  await Promise.all([changePorts(pair.network, node, 'set', 'nomaster'), node.powerOff()]);
  await changePorts(pair.network, node, 'delete');
  await switchOff();
}

/** Runs the import of the files that keepalived runs. */
class HoldfastRouters extends HoldfastCluster implements RouterPair {
  initial: readonly RouterAddress[] = [];

  stage(addresses: readonly RouterAddress[]): () => Promise<unknown> {
    const files = this.machines.map((node) => ({
      name: node.name,
      main: { name: node.name, text: fileOf(this, node, addresses) },
    }));
    const text = printConfiguration(importKeepalived(files, 'availability').configuration);
    return () => loadConfiguration(this.firstRunning.client, text, 'import');
  }

  protected override async install(): Promise<void> {
    await createNetworks(this.network);
  }

  protected override async prepare(node: Machine): Promise<void> {
    await super.prepare(node);
    await plugIn(this.network, node, this.machines.indexOf(node));
  }

  protected override async form(): Promise<void> {
    await super.form();
    await this.stage(this.initial)();
  }

  protected override switchOff(node: Machine): Promise<void> {
    return unplugAround(this, node, () => super.switchOff(node));
  }
}

class KeepalivedRouters extends KeepalivedCluster implements RouterPair {
  initial: readonly RouterAddress[] = [];

  stage(addresses: readonly RouterAddress[]): () => Promise<unknown> {
    for (const node of this.machines)
      writeFileSync(join(node.options.directory, 'keepalived.conf'), fileOf(this, node, addresses), {
        mode: 0o644,
      });
    return () =>
      Promise.all(this.machines.map((node) => node.script('kill -HUP $(cat /run/keepalived.pid)')));
  }

  protected override async install(): Promise<void> {
    await createNetworks(this.network);
    this.stage(this.initial);
  }

  protected override prepare(node: Machine): Promise<void> {
    return plugIn(this.network, node, this.machines.indexOf(node));
  }

  /** keepalived has no state besides its addresses, which the measurement checks itself. */
  protected override async idleLeader(): Promise<Machine | undefined> {
    return this.machines[0];
  }

  protected override switchOff(node: Machine): Promise<void> {
    return unplugAround(this, node, () => super.switchOff(node));
  }
}

export function createRouters(
  product: 'holdfast' | 'keepalived',
  addresses: readonly RouterAddress[],
  detectionMs: number,
): RouterPair {
  const pair = new (product === 'holdfast' ? HoldfastRouters : KeepalivedRouters)(setupOf(detectionMs));
  pair.initial = addresses;
  return pair;
}
