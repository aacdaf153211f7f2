import { RECOVERY_MS, type Symptom, type Verdict } from '../cell-run.ts';
import { SETUPS } from '../table.ts';
import { Circumstances, type Instance, Instances } from './circumstances.ts';
import type { StackCluster, StackCommand, StackHappening } from './cluster.ts';
import { StepJudge } from './judge.ts';
import { ADDED, describeStep, type Plan, type Step, statementsOfAdded, type Target } from './plan.ts';
import { readStack, roleOf, type Stack } from './services.ts';

/** The cluster is at rest if the judge has no complaint and no agent has changed anything for this long. */
const QUIET_MS = 3000;
/** Longer than the detection timeout, the tolerance, an election and a first attempt to fence together. */
const LOSS_MS = 12_000;
/** Long enough for a start to fail on every node. */
const LATE_STORAGE_MS = 15_000;
const POLL_MS = 500;
/** What `cluster init` sets, apart from the stickiness. */
const DEFAULTS = 'rsc_defaults start-retry-interval=10s monitor-retries=1';

/** Runs the steps of a plan, and judges the cluster after each. The first step with a symptom is the last. */
export function runStack(plan: Plan, cluster: StackCluster): Verdict {
  return new StackRun(plan, cluster).run();
}

/** Returns the services of a plan, including the one that it adds. */
export function finalStackOf({ setup, statements, steps }: Plan): Stack {
  const added = steps.flatMap((step) => (step.kind === 'add' ? statementsOfAdded(step.needs) : []));
  return readStack([statements, ...added].join('\n'), SETUPS[setup].dataNodes);
}

class StackRun {
  readonly #plan: Plan;
  readonly #cluster: StackCluster;
  readonly #facts: Circumstances;
  #stack: Stack;
  #judge: StepJudge;
  #lastChangeMs = 0;
  #longestRecoveryMs = 0;

  constructor(plan: Plan, cluster: StackCluster) {
    this.#plan = plan;
    this.#cluster = cluster;
    this.#facts = new Circumstances(cluster.nodes.slice(0, SETUPS[plan.setup].dataNodes));
    this.#stack = finalStackOf({ ...plan, steps: [] });
    this.#judge = this.#newJudge();
  }

  run(): Verdict {
    this.#cluster.listen((happening) => this.#saw(happening));
    this.#command({ kind: 'load', statements: `${DEFAULTS}\n${this.#plan.statements}` });
    this.#grantTicket();
    let symptoms = this.#settle('the first start');
    for (const step of this.#plan.steps) {
      if (symptoms.size > 0) break;
      this.#cluster.note(`STEP ${describeStep(step)}`);
      if (step.kind === 'add') this.#stack = finalStackOf(this.#plan);
      this.#judge = this.#newJudge();
      this.#perform(step);
      symptoms = this.#settle(`"${describeStep(step)}"`);
    }
    return { symptoms, neededOperator: false, longestRecoveryMs: this.#longestRecoveryMs };
  }

  #perform(step: Step): unknown {
    switch (step.kind) {
      case 'unstartable':
        return this.#makeUnstartable({ id: step.service, node: this.#nodeOf(step) });
      case 'broken-agent':
        return this.#breakAgent({ id: step.service, node: this.#nodeOf(step) });
      case 'cut-off':
      case 'dead':
        return this.#loseWithDevice(this.#nodeOf(step), step.kind === 'dead');
      case 'crash':
        return this.#kill({ id: step.service, node: this.#nodeOf(step) });
      case 'standby':
        return this.#setStandby(this.#nodeOf(step), true);
      case 'online':
        return [...this.#facts.standby].map((node) => this.#setStandby(node, false));
      case 'power-loss':
        return this.#losePower(this.#nodeOf(step));
      case 'boot':
        return this.#boot([...this.#facts.off]);
      case 'power-failure':
        return this.#failPower();
      case 'late-storage':
        return this.#failPowerWithLateStorage(step.service);
      case 'add':
        return this.#add(step.needs);
      case 'refresh':
        return this.#refresh(step.service);
      case 'ticket-expiry':
        this.#facts.hasTicket = false;
        return this.#command(step as StackCommand);
      case 'ticket-grant':
        return this.#grantTicket();
    }
  }

  #makeUnstartable(instance: Instance): void {
    this.#facts.unstartable.add(instance);
    this.#cluster.setStartable(instance, false);
    // The cluster cannot know that an instance would not start again, so it must find out before it is judged.
    this.#kill(instance);
  }

  #breakAgent({ id, node }: Instance): void {
    const agent = this.#stack.services.get(id)?.agent ?? '';
    const users = [...this.#stack.services.values()].flatMap((each) =>
      each.agent === agent ? { id: each.id, node } : [],
    );
    const running = users.filter((each) => this.#running().has(each));
    for (const each of users) this.#facts.broken.add(each);
    for (const each of running) this.#facts.stuck.add(each);
    this.#cluster.breakAgent(node, agent, running);
  }

  #loseWithDevice(node: string, losesPower: boolean): void {
    for (const each of this.#running().on(node)) this.#facts.held.add(each);
    this.#facts.lost = node;
    this.#cluster.cutOff(node);
    if (losesPower) this.#cluster.powerOff(node);
    this.#cluster.wait(LOSS_MS);
  }

  #kill({ id, node }: Instance): void {
    const victims = [roleOf(id), id]
      .map((each) => ({ id: each, node }))
      .filter((each) => this.#running().has(each));
    this.#judge.failed(victims);
    for (const each of victims) this.#cluster.kill(each);
  }

  #setStandby(node: string, isStandby: boolean): void {
    if (isStandby) this.#facts.standby.add(node);
    else this.#facts.standby.delete(node);
    this.#command({ kind: isStandby ? 'standby' : 'online', node });
  }

  #losePower(node: string): void {
    this.#switchOff(node);
    this.#cluster.wait(LOSS_MS);
  }

  #switchOff(node: string): void {
    this.#judge.failed(this.#running().on(node));
    this.#facts.off.add(node);
    this.#facts.powerLost(node);
    this.#cluster.powerOff(node);
  }

  #boot(nodes: readonly string[]): void {
    for (const node of nodes) {
      this.#facts.off.delete(node);
      this.#cluster.boot(node);
    }
    this.#until(() => this.#areNodesReady());
  }

  /** A node that is lost does not return, and nobody can tell that it has lost power too. */
  #failPower(): void {
    for (const node of this.#cluster.nodes) this.#switchOff(node);
    this.#cluster.wait(POLL_MS);
    this.#boot(this.#cluster.nodes.filter((node) => node !== this.#facts.lost));
    // Rule 27 revokes the ticket after an outage, and booth would grant it again.
    if (this.#facts.hasTicket) this.#grantTicket();
  }

  #failPowerWithLateStorage(id: string): void {
    const instances = this.#facts.dataNodes.map((node) => ({ id, node }));
    for (const each of instances) this.#cluster.setStartable(each, false);
    this.#failPower();
    this.#cluster.wait(LATE_STORAGE_MS);
    for (const each of instances) this.#cluster.setStartable(each, !this.#facts.unstartable.has(each));
  }

  #add(needs: string | undefined): void {
    const { lost, held } = this.#facts;
    if (lost !== undefined) {
      held.add({ id: ADDED, node: lost });
      this.#cluster.startByHand({ id: ADDED, node: lost });
    }
    this.#command({ kind: 'load', statements: statementsOfAdded(needs) });
  }

  #refresh(service: string): void {
    if (this.#facts.lost !== undefined) this.#facts.refreshed.add(service);
    this.#command({ kind: 'refresh', service });
  }

  #grantTicket(): void {
    this.#facts.hasTicket = true;
    if ([...this.#stack.services.values()].some(({ needsTicket }) => needsTicket))
      this.#command({ kind: 'ticket-grant' });
  }

  #command(command: StackCommand): void {
    this.#cluster.run(this.#facts.healthyNodes()[0] as string, command);
  }

  /** If no node fits, as when the service is down, the step concerns the first healthy one. */
  #nodeOf({ service, place }: Target): string {
    const running = this.#running();
    const hosts =
      [roleOf(service), service].map((id) => running.nodesOf(id)).find((nodes) => nodes.length > 0) ?? [];
    const healthy = this.#facts.healthyNodes();
    const beside = healthy.filter((node) => node !== hosts[0]);
    const idle = beside.filter((node) => !hosts.includes(node));
    return ((place === 'at' ? hosts[0] : (idle.at(-1) ?? beside.at(-1))) ?? healthy[0]) as string;
  }

  #saw(happening: StackHappening): void {
    this.#judge.saw(happening);
    if (happening.kind === 'reset') this.#facts.powerLost(happening.node);
    // A live migration delivers a guest without the help of the target's agent.
    if (happening.kind === 'started' && this.#facts.broken.has(happening)) this.#facts.stuck.add(happening);
    if (happening.kind !== 'start-failed') this.#lastChangeMs = this.#cluster.nowMs();
  }

  /** Waits until the cluster is at rest, and returns the first description of each symptom. */
  #settle(occasion: string): Map<Symptom, string> {
    const cluster = this.#cluster;
    const startMs = cluster.nowMs();
    const isQuiet = () => {
      if (cluster.hasUnnoticedFault() || !this.#areNodesReady()) this.#lastChangeMs = cluster.nowMs();
      return cluster.nowMs() >= Math.max(startMs, this.#lastChangeMs) + QUIET_MS;
    };
    this.#until(() => isQuiet() && this.#judge.openComplaints().length === 0);
    this.#longestRecoveryMs = Math.max(this.#longestRecoveryMs, this.#lastChangeMs - startMs);
    const findings = cluster.findings().map((text) => ({ symptom: 'finding' as const, text }));
    const complaints = [...this.#judge.verdict(), ...findings];
    for (const { symptom, text } of complaints) cluster.note(`JUDGE ${symptom}: ${text}`);
    const bySymptom = Map.groupBy(complaints, ({ symptom }) => symptom);
    return new Map(
      [...bySymptom].map(([symptom, [first]]) => [symptom, `after ${occasion}, ${first?.text}`]),
    );
  }

  #areNodesReady(): boolean {
    const { off, lost } = this.#facts;
    return this.#cluster.nodes.every((node) => off.has(node) || node === lost || this.#cluster.isReady(node));
  }

  #until(condition: () => boolean): void {
    const endMs = this.#cluster.nowMs() + RECOVERY_MS;
    while (!condition() && this.#cluster.nowMs() < endMs) this.#cluster.wait(POLL_MS);
  }

  #running(): Instances {
    const nodes = this.#facts.healthyNodes();
    return new Instances(nodes.flatMap((node) => this.#cluster.runningOn(node).map((id) => ({ id, node }))));
  }

  #newJudge(): StepJudge {
    return new StepJudge(this.#stack, this.#facts, () => this.#running());
  }
}
