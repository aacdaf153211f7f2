import type { Machine } from '../../../harness/namespaces/machine.ts';
import { pause, SHIPPED_TIMING, until } from '../../../harness/timing.ts';
import { ACTIONS, type PreparedCommand } from './actions.ts';
import type { EpisodePlan } from './episode-plan.ts';
import { FAULTS, type Fault, NOTICE_MS, type Repairs, type Step } from './faults.ts';
import { HABITS } from './habits.ts';
import type { RandomChoices } from './random-choices.ts';
import type { RunReport } from './run-report.ts';
import { RECOVERY_MS, type TestedCluster } from './tested-cluster.ts';

/** Timeout for each step of a command. */
const COMMAND_WAIT_SECONDS = 90;
/** Time within which a failed node is declared lost and nodes without quorum start stopping resources. */
const REACTION_MS = 2 * SHIPPED_TIMING.silenceToleranceMs;

/** One episode: faults and commands on a healthy cluster, then the repairs, until it is healthy again. */
export class Episode {
  readonly #cluster: TestedCluster;
  readonly #report: RunReport;
  readonly #choices: RandomChoices;
  readonly #repairs: Repairs = { transient: [], hardware: [], manual: [] };
  /** Time of the last fault in epoch milliseconds, or 0 before the first. */
  #lastFaultMs = 0;
  /** Time from which the status must reflect every fault. Epoch milliseconds. */
  #noticedMs = 0;

  constructor(cluster: TestedCluster, report: RunReport, choices: RandomChoices) {
    this.#cluster = cluster;
    this.#report = report;
    this.#choices = choices;
  }

  /** Runs the episode and returns the primary afterwards. @throws Error if the database does not recover */
  async run({ habit, steps, holdMs, lossCheck }: EpisodePlan, primary: Machine): Promise<Machine> {
    const cluster = this.#cluster;
    const replicas = cluster.cluster.machines.filter((node) => node !== primary);
    const log = (message: string) => this.#report.log(`  ${message}`);
    const starts: (() => Promise<void>)[] = [];
    for (const { kind, delayMs } of steps) {
      const step: Step = { cluster, choices: this.#choices.fork(kind), primary, replicas, log };
      const command = await ACTIONS[kind]?.(step);
      const fault = FAULTS[kind];
      starts.push(async () => {
        await pause(delayMs);
        if (command) await this.#runCommand(kind, command, step);
        if (fault) await this.#inject(kind, fault, step, delayMs === 0 && habit === undefined);
      });
    }
    if (habit !== undefined) {
      const step: Step = { cluster, choices: this.#choices.fork(habit), primary, replicas, log };
      await this.#inject(habit, HABITS[habit]!, step, true);
      await pauseUntil(this.#noticedMs);
    }
    await Promise.all(starts.map((start) => start()));
    await pause(holdMs);
    if (lossCheck === 'before the repair') await this.#loseSafeNode(false);
    await this.#repair();
    if (lossCheck === 'after the repair') {
      await this.#loseSafeNode(true);
      await this.#repair();
    }
    await pauseUntil(this.#lastFaultMs + REACTION_MS);
    return cluster.awaitHealthy();
  }

  async #inject(kind: string, fault: Fault, step: Step, isFirst: boolean): Promise<void> {
    this.#lastFaultMs = Date.now();
    try {
      await fault.inject(step, this.#repairs);
      this.#report.count(`fault, ${kind}`);
    } catch (error) {
      if (isFirst) throw error;
      // The first step may have taken down the node or the server.
      step.log(`${kind} was not possible: ${lastLines(error)}`);
      this.#report.count('faults that were not possible');
    }
    this.#lastFaultMs = Date.now();
    this.#noticedMs = Math.max(this.#noticedMs, Date.now() + (fault.noticeMs ?? NOTICE_MS));
  }

  async #runCommand(kind: string, { words, verify }: PreparedCommand, step: Step): Promise<void> {
    const { cluster, choices, log } = step;
    const node = choices.shuffle(cluster.cluster.machines).find(({ poweredOn }) => poweredOn);
    if (!node) return log(`no node is up to run "${words}"`);
    log(`${node.name} runs "${words}"`);
    const startedMs = Date.now();
    try {
      await cluster.command(node, `${words} --wait ${COMMAND_WAIT_SECONDS}`);
    } catch (error) {
      if (this.#lastFaultMs === 0)
        this.#report.violate(`"${words}" failed without a fault: ${lastLines(error)}`);
      else log(`"${words}" failed: ${lastLines(error)}`);
      // A command that has lost its node or the quorum cannot remove its temporary constraints.
      const clear = `resource clear ${cluster.database.resource}s`;
      if (this.#lastFaultMs > 0)
        this.#repairs.manual.unshift(() => until(clear, RECOVERY_MS, () => cluster.command(node, clear)));
      return this.#report.count(`command, ${kind}, failed or refused`);
    }
    log(`"${words}" succeeded`);
    this.#report.count(`command, ${kind}, succeeded`);
    let undone = await verify(startedMs, this.#lastFaultMs > 0);
    // A fault may have started during the verification.
    if (undone.length > 0 && this.#lastFaultMs > 0) undone = await verify(startedMs, true);
    for (const problem of undone) this.#report.violate(`"${words}" exited with status 0, but ${problem}`);
  }

  /**
   * Powers off a node that the status reports as safe to lose, and checks that no commit is lost. With
   * `waitsForPrimary`, waits until the status reports that of the primary, and powers off the primary.
   */
  async #loseSafeNode(waitsForPrimary: boolean): Promise<void> {
    const cluster = this.#cluster;
    const report = this.#report;
    const choices = this.#choices.fork('loss');
    await pauseUntil(this.#noticedMs);
    const order = choices.shuffle(cluster.cluster.machines);
    const readClaim = async () => {
      const status = await cluster.databaseStatus(order);
      const primary = status.copies.find(({ role }) => role === 'primary')?.node ?? '';
      const others = waitsForPrimary ? [] : order.map(({ name }) => name);
      const name = [primary, ...others].find((each) => status.safeToLose.includes(each));
      return name === undefined ? undefined : { name, status };
    };
    const claim = waitsForPrimary
      ? await until('a primary that is safe to lose', RECOVERY_MS, readClaim)
      : await readClaim().catch(() => undefined);
    if (!claim) return report.count('"safe to lose" named no node');
    await cluster.cluster.losePower(cluster.cluster.machine(claim.name));
    this.#lastFaultMs = Date.now();
    report.log(`  ${claim.name} loses power; safe to lose: ${claim.status.safeToLose.join(', ')}`);
    report.count('"safe to lose" tested');
    await pause(REACTION_MS);
    await runAll(this.#repairs.transient);
    try {
      await cluster.awaitCommit(RECOVERY_MS / 2);
    } catch {
      const status = JSON.stringify(claim.status);
      return report.violate(
        `${claim.name} was called safe to lose, but writes stopped without it: ${status}`,
      );
    }
    // Check before the node returns, because it might bring back commits that only it has.
    const count = cluster.commits.length;
    const values = await until('the values', RECOVERY_MS, () =>
      cluster.queryPrimary(`${cluster.engine.readValues};`),
    );
    const { length } = cluster.missingFrom(values, count);
    if (length > 0) report.violate(`${length} acknowledged commits are missing without ${claim.name}`);
  }

  async #repair(): Promise<void> {
    const { cluster: namespaceCluster } = this.#cluster;
    this.#report.log('  the faults are repaired');
    await runAll(this.#repairs.hardware);
    await runAll(this.#repairs.transient);
    for (const node of this.#choices.fork('boot').shuffle(namespaceCluster.machines))
      await namespaceCluster.restorePower(node);
    await runAll(this.#repairs.manual);
  }
}

async function runAll(repairs: (() => Promise<unknown>)[]): Promise<void> {
  for (const repair of repairs.splice(0)) await repair();
}

function pauseUntil(epochMs: number): Promise<void> {
  return pause(Math.max(0, epochMs - Date.now()));
}

/** Returns the last lines of a failed program's output, without the command line. */
function lastLines(error: unknown): string {
  const text = String(error).replace(/^Error: nsenter .*?: /, '');
  return text.trim().split('\n').slice(-3).join(' | ');
}
