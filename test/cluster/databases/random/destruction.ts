import type { Machine } from '../../../harness/namespaces/machine.ts';
import { pause, until } from '../../../harness/timing.ts';
import type { RandomChoices } from './random-choices.ts';
import type { RunReport } from './run-report.ts';
import { tableKindsOf } from './table-kinds.ts';
import { RECOVERY_MS, type TestedCluster } from './tested-cluster.ts';

const CHANGE_PAUSE_MS = 200;

/** Destroys hosts together with their data, and compares the content of the copies that replace it. */
export class Destruction {
  readonly #cluster: TestedCluster;
  readonly #report: RunReport;
  /** What every server must print for the tables of all kinds. */
  #content: string | undefined;

  constructor(cluster: TestedCluster, report: RunReport) {
    this.#cluster = cluster;
    this.#report = report;
  }

  /** Takes replicas away, destroys a host, and brings all nodes back. Returns the primary afterwards. */
  async run(choices: RandomChoices, primary: Machine): Promise<Machine> {
    const cluster = this.#cluster;
    const report = this.#report;
    const kinds = tableKindsOf(cluster.engine);
    if (kinds && this.#content === undefined) await cluster.query(primary, kinds.create);
    const replicas = choices.shuffle(cluster.cluster.machines).filter((each) => each !== primary);
    // A database that elects its own primary has no majority without both of the others, and one of them may be stale.
    const away = replicas.slice(0, kinds ? choices.pick([0, 1, 2, 2]) : 0);
    const victim = choices.pick([primary, primary, primary, ...replicas.slice(-1)]);
    const names = away.map(({ name }) => name).join(', ') || 'no replica';
    report.episodes.push(`${names} taken away, and ${victim.name} destroyed`);
    report.log(`${report.episodes.at(-1)} (primary ${primary.name})`);
    await cluster.takeAway(away);
    await pause(choices.between(0, 8000));
    await cluster.cluster.losePower(victim);
    cluster.eraseData(victim);
    report.count(`destroyed ${victim === primary ? 'primary' : 'replica'}, ${away.length} replicas away`);
    await cluster.bringBack(away);
    await cluster.awaitCommit(RECOVERY_MS);
    const count = cluster.commits.length;
    const values = await until('the values', RECOVERY_MS, () =>
      cluster.queryPrimary(`${cluster.engine.readValues};`),
    );
    const { length } = cluster.missingFrom(values, count);
    if (length > 0) report.violate(`${length} acknowledged commits were destroyed with ${victim.name}`);
    return this.#replace(victim);
  }

  /** Checks that the tables of all kinds have the same content on every server as when they were last changed. */
  async compareContent(): Promise<void> {
    const kinds = tableKindsOf(this.#cluster.engine);
    if (!kinds || this.#content === undefined) return;
    for (const node of this.#cluster.cluster.machines)
      if ((await this.#cluster.query(node, kinds.read)) !== this.#content)
        this.#report.violate(`the tables of ${node.name} have other content`);
    this.#report.count('comparisons of the content');
  }

  /** Boots the empty host, and changes the tables of all kinds while it copies them. */
  async #replace(victim: Machine): Promise<Machine> {
    const cluster = this.#cluster;
    const kinds = tableKindsOf(cluster.engine);
    await cluster.cluster.restorePower(victim);
    if (!kinds) return cluster.awaitHealthy();
    const primary = cluster.cluster.machine(await until('a primary', RECOVERY_MS, () => cluster.promoted()));
    if (this.#content !== undefined && (await cluster.query(primary, kinds.read)) !== this.#content)
      this.#report.violate(`the tables have other content after the loss of ${victim.name}`);
    let isCopying = true;
    const change = async () => {
      do {
        await cluster.query(primary, kinds.change);
        await pause(CHANGE_PAUSE_MS);
      } while (isCopying);
    };
    await Promise.all([change(), cluster.awaitHealthy().finally(() => (isCopying = false))]);
    this.#content = await cluster.query(primary, kinds.read);
    return cluster.awaitHealthy();
  }
}
