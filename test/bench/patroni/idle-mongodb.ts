import { randomBytes } from 'node:crypto';
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MONGODB_DIRECTORY } from '../../../resource-agents/test/installed-mongodb.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { SHIPPED_TIMING } from '../../harness/timing.ts';

const NOBODY = 65_534;
const CONFIGURATION = `
primitive mongo ocf:holdfast:mongodb params dbpath=/srv/mongo keyfile=/srv/key config=/srv/mongod.conf user=nobody \
  bindir=${MONGODB_DIRECTORY} op monitor interval=5s timeout=30s op start timeout=10min op stop timeout=120s
clone mongo-set mongo meta ordered=true
`;
/** The nodes share /tmp and their memory. */
const SETTINGS = `
net: { unixDomainSocket: { enabled: false } }
storage: { wiredTiger: { engineConfig: { cacheSizeGB: 0.25 } } }
replication: { oplogSizeMB: 50 }
`;

/** A MongoDB replica set under Holdfast, configured as in examples/mongodb. */
export class MongodbCluster {
  readonly name = 'Holdfast';
  readonly #cluster = new NamespaceCluster();
  readonly nodes = this.#cluster.machines;

  async open(): Promise<void> {
    await this.#cluster.open(3, SHIPPED_TIMING);
    const files = { key: randomBytes(756).toString('base64'), 'mongod.conf': SETTINGS };
    for (const { disk } of this.nodes)
      for (const [name, text] of Object.entries(files)) {
        writeFileSync(join(disk, name), text, { mode: 0o600 });
        chownSync(join(disk, name), NOBODY, NOBODY);
      }
    await this.#cluster.configure(`${baseConfiguration(this.#cluster)}${CONFIGURATION}`);
    this.#cluster.observer?.stop();
  }

  close(): Promise<void> {
    return this.#cluster.close();
  }

  async readyPrimary(): Promise<Machine | undefined> {
    const status = await this.#cluster.machine('m1').holdfast('db status');
    const name = /(m\d) +primary.*any one of m1, m2, m3/s.exec(status)?.[1];
    return name === undefined ? undefined : this.#cluster.machine(name);
  }

  logs(): string {
    return this.#cluster.logs(40);
  }
}
