// Faults that should cost nothing, and then the outage after a real failure, with both products at their defaults.
import type { Machine } from '../../harness/namespaces/machine.ts';
import { crash } from '../../harness/products/crash.ts';
import {
  BAD_LINK,
  expiredLeases,
  FAULTS,
  type Fault,
  LOSS,
  loss,
  recover,
  SETUPS,
  targetsOf,
  trial,
} from '../../harness/products/faults.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import type { ResourceCluster, Setup } from '../../harness/products/product-cluster.ts';
import { pause } from '../../harness/timing.ts';
import { addCluster, closeCluster, type Run } from './scenario.ts';

/** The time between the starts of two clusters, so that they do not take the CPUs from the others. */
const STAGGER_MS = 4000;
/** No trial and no crash begins later than this after the start, unless the loss lasts more than ten minutes. */
const LIMIT_MS = { trials: 11 * 60_000, crashes: 17.25 * 60_000 };

/** One setup of one product. `victim` is the node that crashes, if it matters which. */
interface Subject {
  readonly run: Run;
  readonly name: string;
  readonly setup: Setup;
  readonly victim?: string;
}

let nextStartMs = 0;

/** A place for one cluster at a time. A cluster that has failed is replaced, so that later results do not suffer. */
class Lane {
  readonly subject: Subject;
  #cluster: ResourceCluster | undefined;

  constructor(subject: Subject) {
    this.subject = subject;
  }

  async open(): Promise<ResourceCluster> {
    if (this.#cluster) return this.#cluster;
    nextStartMs = Math.max(Date.now(), nextStartMs + STAGGER_MS);
    await pause(Math.max(0, nextStartMs - Date.now()));
    this.#cluster = await addCluster(this.subject.run.product, this.subject.setup);
    return this.#cluster;
  }

  async close(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    if (cluster) await closeCluster(cluster).catch(console.error);
  }

  log(text: string): void {
    const { run, name } = this.subject;
    console.log(`${new Date().toISOString()} ${run.product}, ${name}: ${text} (${this.#cluster?.directory})`);
  }

  /** Returns undefined if the step fails. */
  async attempt<T>(what: string, step: (cluster: ResourceCluster) => Promise<T>): Promise<T | undefined> {
    try {
      return await step(await this.open());
    } catch (error) {
      this.log(`${what} failed: ${error}`);
      process.exitCode = 1;
      await this.close();
      return undefined;
    }
  }
}

async function runTrials(subject: Subject, faults: readonly [string, Fault][], endMs: number): Promise<void> {
  const lane = new Lane(subject);
  for (const [name, fault] of faults)
    for (const target of targetsOf(fault, subject.setup)) {
      const measure = async (cluster: ResourceCluster) => {
        const beganMs = Date.now();
        const cost = await trial(cluster, fault, target);
        const leases = cluster instanceof HoldfastCluster && { leases: expiredLeases(cluster, beganMs) };
        lane.log(`${name}, ${target}: ${JSON.stringify({ ...cost, ...leases })}`);
        if (cost.isStuck || fault.isRemembered) await lane.close();
        const { resets, isInterrupted, isStuck } = cost;
        return { reset: Math.sign(resets.length), interrupted: +isInterrupted, stuck: +isStuck, ...leases };
      };
      const figures = Date.now() < endMs && (await lane.attempt(`${name}, ${target}`, measure));
      subject.run.record(figures || { 'not run': 1 }, `${subject.name}.${name}`);
    }
  await lane.close();
}

/** Crashes the active node of one cluster after the other. No host boots until all have recovered. */
async function crashAll(lanes: readonly Lane[], round: number, endMs: number): Promise<void> {
  const [fault, role] = [round % 2 ? 'hang' : 'powerOff', round % 4 < 2 ? 'leader' : 'follower'] as const;
  const prepare = async (lane: Lane) => {
    const victim = await lane.attempt('the recovery', async (cluster) => {
      await recover(cluster, 30_000);
      if (!lane.subject.victim) return cluster.placeOn(role);
      await cluster.placeAddress(cluster.machine(lane.subject.victim));
      return cluster.machine(lane.subject.victim);
    });
    return { lane, victim };
  };
  const inTurn = async (prepared: readonly { lane: Lane; victim: Machine | undefined }[]) => {
    for (const { lane, victim } of prepared) {
      if (Date.now() > endMs) return;
      const failover = victim && (await lane.attempt(fault, (cluster) => crash(cluster, victim, fault)));
      const outageMs = failover && failover.repliedMs - failover.crashedMs;
      lane.log(`${fault} of ${victim?.name}: ${outageMs} ms`);
      lane.subject.run.record(
        outageMs ? { [fault]: outageMs } : { [`${fault}.failed`]: 1 },
        lane.subject.name,
      );
    }
  };
  const prepared = await Promise.all(lanes.map(prepare));
  // A node that has just rejoined is online shortly before it is allowed to continue alone.
  await pause(2000);
  // A cluster without a fence device spends nearly all of its long outage on a timer, so the others need not wait.
  const groups = [true, false].map((has) =>
    prepared.filter(({ lane }) => lane.subject.setup.fencing === has),
  );
  await Promise.all(groups.map(inTurn));
}

/** Pacemaker delays the fencing of m1, so either of two nodes needs a figure of its own. */
function byVictim(subject: Subject): Subject[] {
  if (subject.run.product !== 'pacemaker' || subject.setup.nodes !== 2) return [subject];
  return Object.entries({ m1: 'protected', m2: 'unprotected' }).map(([victim, kind]) => ({
    ...subject,
    name: `${subject.name}, ${kind} node`,
    victim,
  }));
}

export async function tolerance(runs: readonly Run[]): Promise<void> {
  const [{ minutes, reps }] = runs as [Run];
  const beganMs = Date.now() + Math.max(0, minutes - 10) * 60_000;
  const subjects = runs.flatMap((run) =>
    Object.entries<Setup>(SETUPS[run.product]).map(([name, setup]) => ({ run, name, setup })),
  );
  const trials = (subject: Subject, faults: [string, Fault][]) =>
    runTrials(subject, faults, beganMs + LIMIT_MS.trials);
  const faults = Object.entries<Fault>(FAULTS);
  const isBrief = ([name]: [string, Fault]) => /^(Pause|Cut|Whole)/.test(name);
  const lossy = subjects.map((subject) => trials(subject, [[LOSS, loss(minutes * 60_000)]]));
  const others = subjects.map(async (subject) => {
    // Pacemaker's trials are slower and need less CPU time, so it has a second cluster for them.
    const isApart = (each: [string, Fault]) => subject.run.product === 'pacemaker' && !isBrief(each);
    const main = trials(
      subject,
      faults.filter((each) => !isApart(each)),
    );
    const twoLinks = { ...subject, setup: { ...subject.setup, links: ['link0', 'link1'] as const } };
    const badLink = main.then(() => trials(twoLinks, [[BAD_LINK, loss(minutes * 6000)]]));
    await Promise.all([badLink, trials(subject, faults.filter(isApart))]);
  });
  await Promise.all(others);
  const lanes = subjects.flatMap(byVictim).map((subject) => new Lane(subject));
  await Promise.all([...lossy, ...lanes.map((lane) => lane.attempt('the start', recover))]);
  const endMs = beganMs + LIMIT_MS.crashes;
  for (let round = 0; round < 2 * reps && Date.now() < endMs; round++) await crashAll(lanes, round, endMs);
}
