import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  ConfigurationDraft,
  formatCib,
  readStatements,
} from '../../../../packages/shared/formats/src/index.ts';
import { TEST_AGENTS } from '../../../harness/paths.ts';
import type { ResourceCluster } from '../../../harness/products/product-cluster.ts';
import { PRODUCTS } from '../../../harness/products/products.ts';
import { GENEROUS_TIMING, pause, until } from '../../../harness/timing.ts';
import { type Call, readCalls } from './recorded-calls.ts';
import type { Step } from './scenario.ts';

/** Pacemaker would otherwise wait 20 s for a leader at its start, and throttle by the load of the shared host. */
const OPTIONS = { 'dc-deadtime': '3s', 'load-threshold': '10000%', 'node-action-limit': '100' };
/** Milliseconds without a call after which an idle cluster has finished. */
const QUIET_MS = 700;
const ORIGIN_MS = 16_000;

/** What a cluster did in one step. */
export interface Outcome {
  /** Epoch milliseconds. */
  readonly eventMs: number;
  readonly calls: readonly Call[];
}

/** A cluster of either product. Both receive the same XML and the same commands. */
export class RecordedCluster {
  readonly product: 'holdfast' | 'pacemaker';
  readonly #cluster: ResourceCluster;

  constructor(product: 'holdfast' | 'pacemaker', nodes: number) {
    this.product = product;
    this.#cluster = new PRODUCTS[product]({
      nodes,
      detectionMs: GENEROUS_TIMING.detectionTimeoutMs,
      vip: 'none',
      dummies: 0,
      fencing: true,
      agents: TEST_AGENTS,
      pacemaker: { properties: OPTIONS },
    });
  }

  open(): Promise<void> {
    return this.#cluster.open();
  }

  close(): Promise<void> {
    return this.#cluster.close();
  }

  /** Returns the calls that the step expects of this product. */
  expectedIn(step: Step): readonly string[] {
    return (this.product === 'holdfast' && step.holdfast?.calls) || step.calls;
  }

  /** Causes the step's event, and waits until the cluster has finished. A missing call is left to the comparison. */
  async perform(step: Step): Promise<Outcome> {
    const cluster = this.#cluster;
    const eventMs = Date.now();
    for (const [name, script] of Object.entries(step.run ?? {}))
      await cluster.runTools(cluster.machine(name), script);
    const origin = `${new Date(eventMs + ORIGIN_MS).toISOString().slice(0, 19).replace('T', ' ')}Z`;
    if (step.configure !== undefined) await this.#configure(step.configure.replace('ORIGIN', origin));
    if (step.shutDown) await cluster.stop(cluster.machine(step.shutDown));
    if (step.powerOff) await cluster.powerOff(cluster.machine(step.powerOff));
    if (step.rejoin) await this.#rejoin(step.rejoin);
    const read = () => readCalls(cluster.machines, eventMs);
    const awaited = [...this.expectedIn(step).flatMap((stage) => stage.split(', ')), ...waitedFor(step)];
    const hasAll = () => {
      const labels = read().map(({ label }) => label);
      return awaited.every((label) => labels.includes(label) && labels.splice(labels.indexOf(label), 1));
    };
    await until('the expected calls', 45_000, hasAll).catch(() => undefined);
    await pause(Math.max(0, eventMs + (step.lasts ?? 0) * 1000 - Date.now()));
    await this.#finished(() => read().filter(({ isRoutine }) => !isRoutine).length);
    return { eventMs, calls: read() };
  }

  async #finished(count: () => number): Promise<void> {
    await until(`the end of the activity of ${this.product}`, 90_000, async () => {
      const before = count();
      await pause(QUIET_MS);
      return (await this.#cluster.isIdle()) && count() === before;
    });
  }

  async #rejoin(name: string): Promise<void> {
    const node = this.#cluster.machine(name);
    await (node.poweredOn ? this.#cluster.launch(node) : this.#cluster.boot(node));
    await this.#cluster.settled();
  }

  async #configure(text: string): Promise<void> {
    const cluster = this.#cluster;
    const options = Object.entries(OPTIONS).map((pair) => pair.join('='));
    const device = `primitive fence stonith:fence_rack meta provides=power params socket=SOCKET pcmk_host_list="m1 m2 m3"`;
    const statements = `property ${options.join(' ')}\n${text.includes('stonith:') ? '' : device}\n${text}`;
    const draft = new ConfigurationDraft();
    draft.update(
      readStatements(statements.replace(/SOCKET/g, cluster.powerSocket), { source: 'step' }),
      'create',
    );
    const cib = formatCib({
      header: {},
      configuration: draft.configuration(),
      status: { nodes: [], tickets: [] },
    });
    const node = cluster.machine('m2');
    const nodes = await cluster.runTools(node, 'cibadmin --query --scope nodes');
    const configuration = /<configuration>.*<\/configuration>/s.exec(cib)?.[0] ?? '';
    writeFileSync(join(node.disk, 'step.xml'), configuration.replace('<nodes/>', nodes));
    await cluster.runTools(node, 'cibadmin --replace --scope configuration --xml-file /srv/step.xml');
  }
}

/** Returns the routine calls that a step measures. */
function waitedFor({ waits = [], calls }: Step): string[] {
  return waits.map(([, to]) => to).filter((label) => !calls.join().includes(label));
}
