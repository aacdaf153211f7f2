// @module-tag soak
// @module-tag exclusive

import { describe, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { SHIPPED_TIMING } from '../../harness/timing.ts';
import type { Subject } from './conditions/subject.ts';
import { cellsOf, SUBJECTS, skipReason } from './conditions/table.ts';
import { Trial } from './conditions/trial.ts';
import { Destruction } from './random/destruction.ts';
import { Episode } from './random/episode.ts';
import { describePlan, drawInRounds, planEpisode } from './random/episode-plan.ts';
import { RandomChoices } from './random/random-choices.ts';
import { RunReport } from './random/run-report.ts';
import type { TestedCluster } from './random/tested-cluster.ts';

const MINUTES = Number(process.env.HOLDFAST_DATABASE_MINUTES ?? 0);
/**
 * The default run: a destroyed host, a switchover, and then the loss of the new primary as soon as the status reports
 * it as safe.
 */
const SHORT = { seed: 559, episodes: 1 };
const SEED = Number(process.env.HOLDFAST_SEED ?? (MINUTES > 0 ? Date.now() % 1_000_000 : SHORT.seed));
const FIRST_EPISODE = Number(process.env.HOLDFAST_DATABASE_EPISODE ?? 1);
/** Extra time for the cluster's start and for the last episode, in case all its waits time out. */
const EXTRA_MINUTES = 25;

function overlapsIn(cluster: TestedCluster): string[] {
  return cluster.clients.isObserved ? cluster.observer.overlaps() : [];
}

/** Checks a healthy cluster: every server has every acknowledged commit, and no two were ever writable together. */
async function checkGuarantees(cluster: TestedCluster, report: RunReport, known: Set<string>): Promise<void> {
  const count = cluster.replicatedCommits;
  for (const node of cluster.cluster.machines) {
    const missing = cluster
      .missingFrom(await cluster.query(node, cluster.engine.readValues), count)
      .filter(({ value }) => !known.has(`${node.name} ${value}`));
    for (const { value } of missing) known.add(`${node.name} ${value}`);
    const [first] = missing;
    if (!first) continue;
    const time = new Date(first.atMs).toISOString();
    report.violate(`${node.name} lacks ${missing.length} acknowledged commits, the first from ${time}`);
  }
  for (const overlap of overlapsIn(cluster).filter((each) => !known.has(each))) {
    known.add(overlap);
    report.violate(`two servers were writable: ${overlap}`);
  }
}

async function runEpisodes(subject: Subject, cluster: TestedCluster, report: RunReport): Promise<void> {
  const seed = new RandomChoices(String(SEED));
  const known = new Set<string>();
  const destruction = new Destruction(cluster, report);
  /** Runs a cell of the table of conditions, whose judge needs it to be the only fault. Returns the primary. */
  const runCondition = async (number: number, current: Machine) => {
    let primary = current;
    // A replica that is started by hand with a lowered setting exits, so the episode's settings are applied first.
    if ((await cluster.command(current, 'db status')).includes('restart pending')) {
      await cluster.command(current, 'db restart');
      primary = await cluster.awaitHealthy();
    }
    const [condition, cell] = drawInRounds(seed.fork('conditions'), number, [...cellsOf(subject)]);
    report.episodes.push(`after episode ${number}: ${condition}`);
    report.log(`after episode ${number}: ${condition} (primary ${primary.name})`);
    const replicas = seed
      .fork(`replicas ${number}`)
      .shuffle(cluster.cluster.machines)
      .filter((node) => node !== primary);
    const trial = new Trial(cluster, primary, replicas, (message) => report.log(`  ${message}`));
    for (const violation of await trial.run(cell, subject.tableFiles)) report.violate(violation);
    report.count(`condition, ${condition}`);
    if (trial.startsSecondPrimary) for (const overlap of overlapsIn(cluster)) known.add(overlap);
    const next = await cluster.awaitHealthy();
    await checkGuarantees(cluster, report, known);
    return next;
  };
  await cluster.open(SHIPPED_TIMING);
  let primary = await cluster.awaitHealthy();
  const endMs = performance.now() + MINUTES * 60_000;
  const goesOn = () => (MINUTES > 0 ? performance.now() < endMs : report.episodes.length <= SHORT.episodes);
  for (let number = FIRST_EPISODE; goesOn(); number++) {
    primary = await destruction.run(seed.fork(`destruction ${number}`), primary);
    await destruction.compareContent();
    await checkGuarantees(cluster, report, known);
    const plan = planEpisode(seed, number, cluster.engine);
    report.episodes.push(describePlan(plan));
    report.log(`${describePlan(plan)} (primary ${primary.name})`);
    const startedMs = Date.now();
    primary = await new Episode(cluster, report, seed.fork(`episode ${number}`)).run(plan, primary);
    if (cluster.clients.isObserved && !cluster.observer.wasWritable(primary.name, startedMs))
      report.violate('the observer missed the primary');
    await checkGuarantees(cluster, report, known);
    await destruction.compareContent();
    report.count('data directories set aside', cluster.removeSetAside());
    if (goesOn()) primary = await runCondition(number, primary);
  }
}

describe.concurrent.each(SUBJECTS.map((subject) => [subject.engine.name, subject] as const))(
  '%s under random faults and DBA commands',
  (name, subject) => {
    const reason = skipReason(subject);
    if (reason) console.warn(`random faults of ${name}: skipped, ${reason}`);

    test.skipIf(reason)(
      'keeps every acknowledged commit, has one writable server, and reports its state correctly',
      async ({ expect }) => {
        const cluster = subject.createCluster();
        const { cluster: namespaceCluster } = cluster;
        const report = new RunReport(name);
        report.log(`seed ${SEED}, logs in ${namespaceCluster.directory}`);
        try {
          await runEpisodes(subject, cluster, report);
        } catch (error) {
          report.violate(`the run cannot continue: ${error instanceof Error ? error.stack : error}`);
          for (const node of namespaceCluster.machines.filter(({ poweredOn }) => poweredOn).slice(0, 1))
            for (const words of ['status', 'db status'])
              report.log(await cluster.command(node, words).catch(String));
        }
        cluster.stopClients();
        report.count('acknowledged commits', cluster.commits.length);
        report.count('fencing operations', namespaceCluster.power.executed.length);
        report.log(`seed ${SEED}: ${report.summary()}`);
        namespaceCluster.keepsFiles ||= report.violations.length > 0;
        await cluster.close();
        const context = [
          `Seed ${SEED}. Logs and data are in ${namespaceCluster.directory}.`,
          ...report.episodes,
        ];
        expect(report.violations, context.join('\n')).toEqual([]);
      },
      (MINUTES + EXTRA_MINUTES) * 60_000,
    );
  },
);
