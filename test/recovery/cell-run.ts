import { namesAnyOf, parseSuggestion, suggestionsOf } from './advice.ts';
import type { Command, Happening, TableCluster } from './cluster.ts';
import { Situation } from './situation.ts';
import { type Cell, isAbsent, type Service } from './table.ts';

/** The time that L12 allows for a recovery. docs/safety.md states it. */
export const RECOVERY_MS = 120_000;
/** Longer than the tolerance and a watchdog's timeout together, so that every consequence of a step has shown. */
const AFTERMATH_MS = 15_000;
/** Within the default tolerance. */
const PAUSE_MS = 4000;
/** The time that spanning tree takes to open the switch port of a host that boots. */
const PORT_DELAY_MS = 20_000;
const SHUTDOWN_MS = 180_000;
const POLL_MS = 250;
const ADVICE_ROUNDS = 3;

/** The ways in which a cell can fail. The `address-` ones concern resources with `guarantee=availability`. */
export type Symptom =
  | 'down'
  | 'stopped'
  | 'twice'
  | 'address-down'
  | 'address-stopped'
  | 'address-twice'
  | 'sacrificed'
  | 'disordered'
  | 'misplaced'
  | 'ticketless'
  | 'reset'
  | 'unexplained'
  | 'bad-advice'
  | 'finding';

export interface Verdict {
  /** The first description of each symptom. */
  readonly symptoms: ReadonlyMap<Symptom, string>;
  /** Whether a service stayed down because the healthy nodes could not safely run it. */
  readonly neededOperator: boolean;
  /** The longest time for which the run waited for a service that did come back. */
  readonly longestRecoveryMs: number;
}

/** The leader or a service is not where the cell needs it, so the cell has not begun. */
export class LayoutError extends Error {}

/** Runs one cell: the condition begins, the event happens, and services are killed while the condition lasts. */
export function runCell(cell: Cell, cluster: TableCluster): Promise<Verdict> {
  return new CellRun(cell, cluster).run();
}

class CellRun {
  readonly #cell: Cell;
  readonly #cluster: TableCluster;
  readonly #situation: Situation;
  /** The services that are meant to run. */
  readonly #services: Map<string, Service>;
  readonly #symptoms = new Map<Symptom, string>();
  #longestRecoveryMs = 0;

  constructor(cell: Cell, cluster: TableCluster) {
    this.#cell = cell;
    this.#cluster = cluster;
    this.#situation = new Situation(cell);
    this.#services = new Map(this.#situation.layout.services.map((each) => [each.id, each]));
  }

  async run(): Promise<Verdict> {
    await this.#awaitLayout();
    this.#cluster.listen((happening) => this.#judge(happening));
    for (const step of [() => this.#beginCondition(), () => this.#routineEvent(), () => this.#kill()]) {
      await step();
      const isRecovered = await this.#awaitRecovery();
      await this.#awaitOneHolder();
      if (!isRecovered) break;
      this.#situation.settled();
    }
    const neededOperator = this.#stopped().some((each) => !this.#canRun(each));
    if (neededOperator) await this.#consultStatus();
    return { symptoms: this.#symptoms, neededOperator, longestRecoveryMs: this.#longestRecoveryMs };
  }

  async #awaitLayout(): Promise<void> {
    const { services, nodes } = this.#situation.layout;
    await this.#require(nodes[0] as string, { kind: 'add', services });
    const isPlaced = () => services.every(({ id, node }) => this.#cluster.holders(id).join() === node);
    await this.#until(isPlaced, RECOVERY_MS);
    const status = await this.#cluster.status(nodes[0] as string);
    if (!isPlaced() || status?.leader !== nodes[0])
      throw new LayoutError('the cluster did not reach its layout');
    for (const { id, node } of services) this.#situation.lastHost.set(id, node);
  }

  async #beginCondition(): Promise<void> {
    const { condition } = this.#cell;
    const situation = this.#situation;
    const { affected, peer } = situation.layout;
    situation.conditionBegins();
    if (condition === 'off') {
      await this.#stopDaemon(affected);
      this.#cluster.powerOff(affected);
    } else if (condition === 'drained') {
      situation.spared.add(affected);
      await this.#require(affected, { kind: 'drain', node: affected });
    } else if (condition === 'removed') {
      this.#powerOff(affected);
      await this.#cluster.wait(AFTERMATH_MS);
      // This is refused if the node has already been fenced.
      await this.#cluster.run(peer, { kind: 'confirm', node: affected });
      await this.#require(peer, { kind: 'remove', node: affected });
      situation.removed.add(affected);
    } else if (condition !== 'none') this.#cluster.inject(condition, affected, peer);
    this.#cluster.touch();
  }

  async #routineEvent(): Promise<void> {
    const situation = this.#situation;
    const { affected, peer } = situation.layout;
    switch (this.#cell.event) {
      case 'restart':
        await this.#stopDaemon(peer);
        this.#cluster.startDaemon(peer);
        return this.#returned(peer);
      case 'reboot':
        if (isAbsent(this.#cell)) return this.#boot(affected);
        await this.#stopDaemon(peer);
        this.#cluster.powerOff(peer);
        return this.#boot(peer);
      case 'pause':
        return this.#pauseLeader();
      case 'change':
        return this.#add({ id: 'cache', guarantee: 'exclusivity', node: peer });
      case 'new-guarantee':
        await this.#makeExclusive('job');
        // A node acts on its own copy of the configuration only while it has no leader.
        return isAbsent(this.#cell) ? this.#boot(affected) : this.#pauseLeader();
      case 'standby': {
        const [node = peer] = this.#cluster.holders('db');
        // A request that times out may still take effect.
        situation.spared.add(node);
        await this.#cluster.run(this.#operatorNode(), { kind: 'standby', node });
        return;
      }
      case 'peer-loss':
        return this.#powerOff(peer);
      case 'own-loss':
        return this.#powerOff(affected);
    }
  }

  async #kill(): Promise<void> {
    for (const id of ['db', 'address'])
      for (const node of this.#cluster.holders(id)) this.#cluster.kill(node, id);
  }

  async #stopDaemon(node: string): Promise<void> {
    const situation = this.#situation;
    // Leaving takes a commit, so a node that stops without quorum is merely lost.
    if (situation.isHealthy(node) && situation.canHaveQuorum()) situation.left.add(node);
    situation.down.add(node);
    this.#cluster.stopDaemon(node);
    if (!(await this.#until(() => !this.#cluster.hasDaemon(node), SHUTDOWN_MS)))
      this.#report('finding', `the daemon of ${node} does not exit`);
  }

  #returned(node: string): void {
    this.#situation.down.delete(node);
    this.#situation.left.delete(node);
    this.#situation.restarted(node);
  }

  #powerOff(node: string): void {
    this.#situation.down.add(node);
    this.#cluster.powerOff(node);
  }

  async #boot(node: string): Promise<void> {
    this.#cluster.setForwarding(node, false);
    this.#cluster.boot(node);
    await this.#cluster.wait(PORT_DELAY_MS);
    this.#cluster.setForwarding(node, true);
    this.#returned(node);
  }

  async #pauseLeader(): Promise<void> {
    const via = this.#operatorNode();
    const node = (await this.#cluster.status(via))?.leader ?? via;
    this.#cluster.setPaused(node, true);
    await this.#cluster.wait(PAUSE_MS);
    this.#cluster.setPaused(node, false);
  }

  /** A change may be refused. The promise then covers the services of the configuration that remains. */
  async #add(service: Service): Promise<void> {
    if ((await this.#cluster.run(this.#operatorNode(), { kind: 'add', services: [service] })) === undefined)
      this.#services.set(service.id, service);
  }

  /** If the cluster refuses to change the guarantee, the operator deletes the resource and adds it again. */
  async #makeExclusive(id: string): Promise<void> {
    const exclusive: Service = { ...(this.#services.get(id) as Service), guarantee: 'exclusivity' };
    const succeeds = async (kind: 'make-exclusive' | 'delete') =>
      (await this.#cluster.run(this.#operatorNode(), { kind, service: id })) === undefined;
    // The outcome of a request that times out is unknown, so the service is not judged until one succeeds.
    this.#services.delete(id);
    if (await succeeds('make-exclusive')) this.#services.set(id, exclusive);
    else if (await succeeds('delete')) {
      await this.#until(() => this.#cluster.holders(id).length === 0, AFTERMATH_MS);
      await this.#add(exclusive);
    }
    await this.#cluster.wait(PAUSE_MS);
  }

  /** Waits for every service that can run, and for late consequences. Returns false if such a service stays down. */
  async #awaitRecovery(): Promise<boolean> {
    const startMs = this.#cluster.nowMs();
    const overdue = () => this.#stopped().filter((each) => this.#canRun(each));
    let recoveredMs = startMs;
    await this.#until(() => {
      const nowMs = this.#cluster.nowMs();
      if (overdue().length > 0) recoveredMs = nowMs;
      return nowMs > recoveredMs && nowMs >= startMs + AFTERMATH_MS;
    }, RECOVERY_MS);
    for (const service of overdue())
      this.#report(symptomOf(service, 'down'), `${service.id} is down although healthy nodes can run it`);
    if (overdue().length > 0) return false;
    this.#longestRecoveryMs = Math.max(this.#longestRecoveryMs, recoveredMs - startMs);
    return true;
  }

  async #awaitOneHolder(): Promise<void> {
    // Rule 30 leaves a resource that prefers availability on both sides of a partition.
    if (this.#situation.isPartitioned) return;
    const doubled = () =>
      [...this.#services.values()].filter(({ id }) => this.#cluster.holders(id).length > 1);
    await this.#until(() => doubled().length === 0, RECOVERY_MS);
    for (const service of doubled()) this.#reportTwice(service);
  }

  /** The second half of the promise: the status names what is missing, and its commands work. */
  async #consultStatus(): Promise<void> {
    const cluster = this.#cluster;
    const via = this.#operatorNode();
    const impossible = () => this.#stopped().filter((each) => !this.#canRun(each));
    await this.#until(() => impossible().length === 0, 2 * AFTERMATH_MS);
    const missing = impossible().flatMap((each) => this.#situation.missingFor(each));
    const status = await cluster.status(via);
    if (!status || missing.length === 0) return;
    if (!namesAnyOf(status, missing))
      this.#report('unexplained', `the status of ${via} does not name ${[...new Set(missing)].join(' or ')}`);
    for (let round = 0; round < ADVICE_ROUNDS; round++) if (!(await this.#followAdvice(via))) return;
  }

  /** Runs the first command that a node's status suggests. Returns whether more may be needed. */
  async #followAdvice(via: string): Promise<boolean> {
    const cluster = this.#cluster;
    const suggestions = async () => {
      const status = await cluster.status(via);
      return status ? suggestionsOf(status) : [];
    };
    const [line] = await suggestions();
    if (line === undefined) return false;
    const command = parseSuggestion(line);
    // The operator makes the precondition true before confirming it.
    if (command.kind === 'confirm') this.#powerOff(command.node);
    const failure = await cluster.run(via, command);
    if (failure !== undefined) this.#report('bad-advice', `"${line}" on ${via} fails: ${failure}`);
    if (failure !== undefined || command.kind === 'recover') return false;
    if (await this.#until(() => this.#stopped().length === 0, 2 * AFTERMATH_MS)) return false;
    if ((await suggestions()).includes(line)) this.#report('bad-advice', `"${line}" on ${via} does not help`);
    return true;
  }

  #judge(happening: Happening): void {
    const situation = this.#situation;
    if (happening.kind === 'finding') {
      this.#report('finding', happening.text);
      return;
    }
    const { node } = happening;
    if (happening.kind === 'reset') {
      situation.harmed(node, true);
      if (this.#isProtected(node)) this.#report('reset', `the healthy ${node} is reset`);
      return;
    }
    const service = this.#services.get(happening.service);
    if (!service) return;
    const holders = this.#cluster.holders(service.id);
    if (happening.kind === 'started') {
      situation.lastHost.set(service.id, node);
      if (service.guarantee === 'exclusivity' && holders.length > 1) this.#reportTwice(service);
    } else if (holders.length === 0 && !situation.spared.has(node) && !situation.down.has(node)) {
      situation.harmed(node, false);
      if (this.#isProtected(node))
        this.#report(symptomOf(service, 'stopped'), `${service.id} is stopped on the healthy ${node}`);
    }
  }

  /** Rules 11 and 15 make even a healthy node stop its services if it cannot have quorum. */
  #isProtected(node: string): boolean {
    return this.#situation.isHealthy(node) && this.#situation.canHaveQuorum();
  }

  #canRun(service: Service): boolean {
    return this.#situation.missingFor(service).length === 0;
  }

  #stopped(): Service[] {
    return [...this.#services.values()].filter(({ id }) => this.#cluster.holders(id).length === 0);
  }

  /** Returns the node on which the operator works: a healthy one if possible, and otherwise any with a daemon. */
  #operatorNode(): string {
    const { nodes, peer } = this.#situation.layout;
    const members = nodes.filter((node) => !this.#situation.removed.has(node));
    return (
      [...this.#situation.healthyNodes(), ...members].find((node) => this.#cluster.hasDaemon(node)) ?? peer
    );
  }

  async #require(via: string, command: Command): Promise<void> {
    const failure = await this.#cluster.run(via, command);
    if (failure !== undefined) throw new Error(`the cell needs "${command.kind}", which fails: ${failure}`);
  }

  async #until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    const endMs = this.#cluster.nowMs() + timeoutMs;
    while (!condition()) {
      if (this.#cluster.nowMs() >= endMs) return false;
      await this.#cluster.wait(POLL_MS);
    }
    return true;
  }

  #reportTwice(service: Service): void {
    const holders = this.#cluster.holders(service.id).join(' and ');
    this.#report(symptomOf(service, 'twice'), `${service.id} runs on ${holders}`);
  }

  #report(symptom: Symptom, text: string): void {
    if (!this.#symptoms.has(symptom)) this.#symptoms.set(symptom, text);
  }
}

function symptomOf({ guarantee }: Service, symptom: 'down' | 'stopped' | 'twice'): Symptom {
  return guarantee === 'availability' ? `address-${symptom}` : symptom;
}
