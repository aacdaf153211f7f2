// Faults that should cost nothing, and then the outage after a real failure, with both products at their defaults.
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

/** The time between the starts of two clusters, and between two crashes, so that their work does not coincide. */
const STAGGER_MS = { start: 3000, crash: 2000 };
/** No trial begins later than this after the start, and no round of crashes. Each includes ten minutes of loss. */
const LIMIT_MS = { trials: 11.5 * 60_000, crashes: 16.5 * 60_000 };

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
    nextStartMs = Math.max(Date.now(), nextStartMs + STAGGER_MS.start);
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

/** Crashes the active node of every cluster. No host boots, and nothing is polled, until all have recovered. */
async function crashAll(lanes: readonly Lane[], fault: 'powerOff' | 'hang', role: 'leader' | 'follower') {
  const prepare = (lane: Lane) =>
    lane.attempt('the recovery', async (cluster) => {
      await recover(cluster, 30_000);
      if (!lane.subject.victim) return cluster.placeOn(role);
      const victim = cluster.machine(lane.subject.victim);
      await cluster.placeAddress(victim);
      return victim;
    });
  const victims = await Promise.all(lanes.map(prepare));
  const measure = async (lane: Lane, at: number) => {
    const [{ run, name }, victim] = [lane.subject, victims[at]];
    await pause((at + 1) * STAGGER_MS.crash);
    const figures =
      victim &&
      (await lane.attempt(fault, async (cluster) => {
        const { crashedMs, repliedMs, cpuWaitMs } = await crash(cluster, victim, fault);
        lane.log(`${fault} of ${victim.name}: ${repliedMs - crashedMs} ms`);
        return { [fault]: repliedMs - crashedMs, [`${fault}.cpu wait`]: cpuWaitMs };
      }));
    run.record(figures ?? { [`${fault}.failed`]: 1 }, name);
  };
  await Promise.all(lanes.map(measure));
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
  const others = subjects.flatMap((subject) => {
    const twoLinks = { ...subject, setup: { ...subject.setup, links: ['link0', 'link1'] as const } };
    return [
      trials(subject, faults.filter(isBrief)).then(() =>
        trials(twoLinks, [[BAD_LINK, loss(minutes * 18_000)]]),
      ),
      trials(
        subject,
        faults.filter((each) => !isBrief(each)),
      ),
    ];
  });
  await Promise.all(others);
  const lanes = subjects.flatMap(byVictim).map((subject) => new Lane(subject));
  await Promise.all([...lossy, ...lanes.map((lane) => lane.attempt('the start', recover))]);
  for (let round = 0; round < 2 * reps && Date.now() < beganMs + LIMIT_MS.crashes; round++)
    await crashAll(lanes, round % 2 ? 'hang' : 'powerOff', round % 4 < 2 ? 'leader' : 'follower');
}
