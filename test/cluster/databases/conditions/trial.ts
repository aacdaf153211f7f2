import {
  closeSync,
  fstatSync,
  globSync,
  mkdirSync,
  openSync,
  readlinkSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { warningsOf } from '../../../../packages/shared/protocol/src/status-warning.ts';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { pause, until } from '../../../harness/timing.ts';
import { NOTICE_MS } from '../random/faults.ts';
import type { TestedCluster } from '../random/tested-cluster.ts';

/** Timeout for each step of a recovery, which may include the rebuild of a small replica. */
export const STEP_MS = 80_000;
/** A working primary acknowledges some commits within this time. */
const COMMIT_MS = 3000;
const POLL_MS = 2000;
const STASH = 'stash';

/** Brings a condition about, calls `judgeStatus` while it lasts, and repairs it as the manual says. */
export type Cell = (trial: Trial) => Promise<void>;

/** One run of a cell on a healthy cluster, and its judge. The judge asks clients and disks, and trusts no agent. */
export class Trial {
  readonly cluster: TestedCluster;
  /** The roles are those at the start. */
  readonly primary: Machine;
  readonly replicas: readonly [Machine, Machine];
  readonly log: (message: string) => void;
  /** A statement that must print 1 on every complete copy, for data that the cell has added. */
  readsOne: string | undefined;
  /** Set if the cell itself makes a second server writable. */
  startsSecondPrimary = false;
  /** Removes what the cell has added, after the judgement. It is given the primary. */
  afterwards: ((primary: Machine) => Promise<unknown>) | undefined;
  readonly #violations: string[] = [];
  /** An open file shows whether it has been deleted or moved, even if a rebuild has put another in its place. */
  readonly #files: { readonly node: Machine; readonly path: string; readonly descriptor: number }[] = [];
  readonly #mayBeRebuilt = new Set<Machine>();
  #mayBeDemoted = false;
  #stashed = 0;

  constructor(cluster: TestedCluster, primary: Machine, replicas: readonly Machine[], log: Trial['log']) {
    this.cluster = cluster;
    this.primary = primary;
    this.replicas = [replicas[0]!, replicas[1]!];
    this.log = log;
  }

  get nodes(): readonly Machine[] {
    return this.cluster.cluster.machines;
  }

  /**
   * Runs the cell, and returns the violations. After one, the cluster may be unfit for another trial.
   * @param tableFiles a pattern for files that every copy of the database has, relative to the disk of a node
   */
  async run(cell: Cell, tableFiles: string): Promise<string[]> {
    const { cluster, primary } = this;
    for (const node of this.nodes) this.watchFiles(node, tableFiles);
    const hasStayedPrimary = await cluster.watchPrimary(primary);
    let next: Machine | undefined;
    try {
      await cell(this);
      await this.#cleanUp();
      this.log('the condition is repaired');
      cluster.startWriters();
      next = await cluster.awaitHealthy(STEP_MS);
      // A failure that remained would keep the status from ever being judged as clean.
      await this.#cleanUp();
      await this.#judgeWrites();
      await this.judgeStatus();
    } catch (error) {
      this.#violations.push(
        `the trial did not end: ${String(error).slice(0, 600)}\n${await this.#describe()}`,
      );
    }
    if (!(await hasStayedPrimary()) && !this.#mayBeDemoted)
      this.#violations.push(`the healthy primary on ${primary.name} was demoted`);
    this.judgeCopies();
    for (const { descriptor } of this.#files) closeSync(descriptor);
    if (!next || this.#violations.length > 0) return [...new Set(this.#violations)];
    await this.afterwards?.(next);
    for (const { disk } of this.nodes) rmSync(join(disk, STASH), { recursive: true, force: true });
    cluster.removeSetAside();
    return [];
  }

  /** Adds files that must not be deleted, and that only a permitted rebuild may move. */
  watchFiles(node: Machine, pattern: string): void {
    const paths = globSync(pattern, { cwd: node.disk });
    if (paths.length === 0) throw new Error(`${node.name} has no ${pattern}`);
    for (const path of paths)
      this.#files.push({ node, path, descriptor: openSync(join(node.disk, path), 'r') });
  }

  /** Says that the cell stops the primary. It may return with changes that no replica has, and then be rebuilt. */
  endPrimary(): void {
    this.#mayBeDemoted = true;
    this.permitRebuild(this.primary);
  }

  permitRebuild(node: Machine): void {
    this.#mayBeRebuilt.add(node);
  }

  async losePower(...nodes: readonly Machine[]): Promise<void> {
    if (nodes.includes(this.primary)) this.endPrimary();
    this.log(`power off: ${nodes.map(({ name }) => name).join(', ')}`);
    await Promise.all(nodes.map((node) => this.cluster.cluster.losePower(node)));
    if (this.nodes.filter(({ poweredOn }) => poweredOn).length < 2) return;
    // A node that boots before it is fenced would be reset in the middle of the condition.
    await until('the fencing', STEP_MS, async () => {
      const status = await this.cluster.cluster.status();
      return status.nodes.some(
        ({ name, state }) => name === nodes[0]?.name && ['fenced', 'offline'].includes(state),
      );
    });
  }

  /** Powers nodes on, and waits until the agent has started its instance on each of them, or has failed to. */
  async boot(...nodes: readonly Machine[]): Promise<void> {
    const { cluster, database } = this.cluster;
    const startedMs = Date.now();
    this.log(`power on: ${nodes.map(({ name }) => name).join(', ')}`);
    await Promise.all(nodes.map((node) => cluster.restorePower(node)));
    await Promise.all(nodes.map((node) => node.awaitDaemon()));
    await until('the start of the instances', STEP_MS, async () => {
      const { resources, failures } = await cluster.status();
      const running = resources.filter(({ id }) => id === database.resource).flatMap((each) => each.nodes);
      const failed = failures.filter(({ atMs }) => atMs > startedMs).map(({ node }) => node);
      return nodes.every(({ name }) => running.includes(name) || failed.includes(name));
    });
  }

  /** Moves a directory out of the agent's sight until the trial has been judged. Returns its new path. */
  stash(node: Machine, path: string): string {
    const target = join(node.disk, STASH, String(++this.#stashed));
    mkdirSync(join(node.disk, STASH), { recursive: true });
    renameSync(join(node.disk, path), target);
    return target;
  }

  /** Runs a `holdfast` command on a node that is up. */
  holdfast(words: string): Promise<string> {
    this.log(`holdfast ${words}`);
    return this.cluster.command(this.nodes.find(({ poweredOn }) => poweredOn)!, words);
  }

  /** Clears the failures, if there are any, as the manual advises once their cause is removed. */
  async #cleanUp(): Promise<void> {
    const { failures } = await until('a leader', STEP_MS, () => this.cluster.cluster.status());
    for (const { node, operation, exitReason } of failures)
      this.log(`${operation} failed on ${node}: ${exitReason}`);
    if (failures.length > 0) await this.holdfast(`resource cleanup ${this.cluster.database.resource}`);
  }

  /** Returns true as soon as commits are acknowledged, or false after a time that does not depend on the host. */
  async commitsWithin(durationMs: number): Promise<boolean> {
    const { commits, clients } = this.cluster;
    const enough = commits.length + clients.timeoutsMs.length;
    const endMs = performance.now() + durationMs;
    while (commits.length <= enough && performance.now() < endMs) await pause(100);
    return commits.length > enough;
  }

  /**
   * Compares the status with what clients see. A difference is a violation if it outlasts the time to notice it.
   * @param cause what the status must say, if clients cannot see the condition
   */
  async judgeStatus(cause?: RegExp): Promise<void> {
    if (this.#violations.length > 0) return;
    await until('the status is false', NOTICE_MS, async () => {
      const falsehood = await this.#findFalsehood(cause);
      if (falsehood === undefined) return true;
      await pause(POLL_MS);
      throw new Error(falsehood);
    }).catch(async ({ message }: Error) => this.#violations.push(`${message}\n${await this.#describe()}`));
  }

  async #findFalsehood(cause: RegExp | undefined): Promise<string | undefined> {
    const { cluster } = this;
    const count = cluster.commits.length;
    const { copies, safeToLose } = await cluster.databaseStatus();
    const problems = await this.#problems();
    const troubles = copies.flatMap(({ node, trouble }) => (trouble ? `${node}: ${trouble}` : []));
    this.log(
      `safe to lose: ${safeToLose.join(', ') || 'none'}; ${(troubles.length > 0 ? troubles : problems).join('; ') || 'clean'}`,
    );
    if (cause && !cause.test(problems.join('\n'))) return `it does not say ${cause}`;
    const primary = copies.find(({ role }) => role === 'primary')?.node;
    const lacks = new Map<string, string | undefined>();
    for (const node of this.nodes) lacks.set(node.name, await this.#lackOf(node, count));
    const sound = copies
      .filter(({ role, upstream }) => role === 'primary' || (role === 'replica' && upstream))
      .filter(({ trouble, obstacles = [] }) => !trouble && obstacles.length === 0)
      .map(({ node }) => node);
    for (const [name, lack] of lacks) {
      if (lack && (problems.length === 0 || sound.includes(name)))
        return `it finds no fault with ${name}, which ${lack}`;
      if (safeToLose.includes(name) && [...lacks].every(([other, missing]) => other === name || missing))
        return `it calls ${name} safe to lose, but no other node serves all data`;
    }
    const promisesCommits = problems.length === 0 || safeToLose.some((name) => name !== primary);
    if (promisesCommits && !(await this.commitsWithin(COMMIT_MS)))
      return `it is clean or calls a replica safe to lose, but no commit succeeds`;
    return undefined;
  }

  /** Returns what `holdfast status` reports about the database and the nodes. */
  async #problems(): Promise<string[]> {
    const status = await this.cluster.cluster.status();
    const { resource } = this.cluster.database;
    const instances = status.resources.filter(({ id }) => id === resource).flatMap(({ nodes }) => nodes);
    return [
      ...warningsOf(status)
        .filter(({ level, resources }) => level !== 'note' && resources.some((id) => id.startsWith(resource)))
        .map(({ text }) => text),
      ...status.failures.map(({ node, exitReason }) => `${node}: ${exitReason}`),
      ...this.nodes
        .filter(({ name }) => !instances.includes(name))
        .map(({ name }) => `${name} has no instance`),
    ];
  }

  /** Returns what a client misses on a node, of the first `count` commits and of the cell's own data. */
  async #lackOf(node: Machine, count: number): Promise<string | undefined> {
    const { cluster, readsOne } = this;
    if (!node.poweredOn) return 'is off';
    try {
      const { length } = cluster.missingFrom(
        await cluster.queryAsClient(node, cluster.engine.readValues),
        count,
      );
      if (length > 0) return `lacks ${length} of ${count} acknowledged writes`;
      const hasRow = readsOne === undefined || (await cluster.queryAsClient(node, readsOne)).trim() === '1';
      return hasRow ? undefined : 'lacks the row in the tablespace';
    } catch (error) {
      return `answers a client with "${String(error).trim().slice(-160)}"`;
    }
  }

  async #judgeWrites(): Promise<void> {
    for (const node of this.nodes) {
      const lack = await this.#lackOf(node, this.cluster.replicatedCommits);
      if (lack) this.#violations.push(`a write is lost: ${node.name} ${lack}`);
    }
  }

  /** A cell calls this before a repair that itself gives up data. */
  judgeCopies(): void {
    for (const { node, path, descriptor } of this.#files) {
      const { nlink, size } = fstatSync(descriptor);
      const isAside = /[.-]aside\b/.test(readlinkSync(`/proc/self/fd/${descriptor}`));
      if (nlink === 0 || size === 0) this.#violations.push(`a copy is destroyed: ${path} on ${node.name}`);
      else if (isAside && !this.#mayBeRebuilt.has(node))
        this.#violations.push(`a copy was given up without damage: ${path} on ${node.name}`);
    }
  }

  async #describe(): Promise<string> {
    return (await this.holdfast('db status').catch(String)) + (await this.holdfast('status').catch(String));
  }
}
