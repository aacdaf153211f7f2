import { parseStatements, setNodeSwitch } from '@holdfast/formats';
import type { AgentRun } from '@holdfast/ports';
import {
  Activity,
  DATABASE,
  PROMOTED_DATABASE,
  type Scenario,
  SeededRandom,
  useRealisticTimes,
} from '@holdfast/simulator';
import {
  ACTIVITIES,
  type ActivityCell,
  type ActivityConfiguration,
  activityNameOf,
  BYSTANDERS,
  CONFIGURATIONS,
  isLone,
  setupOf,
} from '../recovery/activity/table.ts';
import { RECOVERY_MS, type Symptom, type Verdict } from '../recovery/cell-run.ts';
import { SETUPS } from '../recovery/table.ts';
import { deviceAddressOf, scenarioOf } from './setup-scenario.ts';
import { SimulatedOperator } from './simulated-operator.ts';

const [OCF_ERROR, OCF_BAD_ARGUMENTS, OCF_NOT_RUNNING] = [1, 2, 7];
/** Longer than a monitor's interval and its run. */
const NOTICED_MS = 8000;
/** Longer than the lease, the tolerance and a first attempt to fence together. */
const LOSS_MS = 15_000;
/** More than twice the `failure-timeout` of the configuration that has one. */
const UNSTARTABLE_MS = 45_000;
/** A recovery with notifications has about this many agent runs. */
const RUNS = 24;

/** Runs one cell of the table's part with activity in the simulator. */
export class ActivityRun {
  readonly world: Scenario['world'];
  readonly #cell: ActivityCell;
  readonly #configuration: ActivityConfiguration;
  readonly #scenario: Scenario;
  readonly #operator: SimulatedOperator;
  readonly #seed: number;
  /** The exit codes of the operations that fail, by `OPERATION RESOURCE`. */
  readonly #failing = new Map<string, number>();
  readonly #symptoms = new Map<Symptom, string>();
  /** The node that may not run anything any more. */
  #excluded: string | undefined;
  #onRun: (run: AgentRun) => void = () => undefined;

  constructor(cell: ActivityCell, { seed = 1, traceLines = 0 } = {}) {
    this.#cell = cell;
    this.#configuration = CONFIGURATIONS[cell.configuration];
    // Each cell has times and moments of its own.
    this.#seed = [...activityNameOf(cell)].reduce(
      (sum, each) => Math.imul(sum, 31) + each.charCodeAt(0),
      seed,
    );
    const isGroup = cell.configuration === 'group';
    const exclusive = ['app', 'other', 'spare', ...(isGroup ? ['store'] : [])];
    const services = { exclusive, dependencies: new Map([['app', [this.#configuration.provider]]]) };
    this.#scenario = scenarioOf(SETUPS[setupOf(cell)], { seed, traceLines, services });
    const { world } = this.#scenario;
    this.world = world;
    this.#operator = new SimulatedOperator(world, (isDone, forMs) =>
      world.queue.runUntil(world.queue.nowMs + forMs, isDone),
    );
    useRealisticTimes(world, this.#seed);
    for (const [node, own] of world.services) {
      if (this.#configuration.lacksScores) world.scores.prefer(node, -1);
      own.behavior = {
        begin: (run) => void this.#onRun(run),
        execute: ({ operation, resource }) =>
          operation === 'demote' && !own.isActive(resource)
            ? OCF_NOT_RUNNING
            : this.#failing.get(`${operation} ${resource}`),
        powerLost: () => undefined,
      };
    }
  }

  run(): Verdict {
    const scenario = this.#scenario;
    this.#load('n1', [...this.#configuration.statements, ...BYSTANDERS].join('\n'));
    scenario.run(RECOVERY_MS, () => this.#missing().length === 0);
    scenario.run(NOTICED_MS);
    const [home] = this.#holders('app');
    if (home === undefined) throw new Error('the services did not start');
    if (isLone(this.#cell)) this.#leaveAlone(home);
    this.#beginActivity();
    this.#inject(home);
    const startMs = scenario.nowMs;
    scenario.run(NOTICED_MS);
    scenario.run(RECOVERY_MS - NOTICED_MS, () => this.#missing().length === 0);
    const longestRecoveryMs = scenario.nowMs - startMs;
    const [finding] = this.world.checkers.findings;
    const [missing] = this.#missing();
    if (finding) this.#symptoms.set('finding', `${finding.checker}: ${finding.message}`);
    else if (missing) this.#symptoms.set('down', `${missing} is down although healthy nodes can run it`);
    return { symptoms: this.#symptoms, neededOperator: false, longestRecoveryMs };
  }

  #leaveAlone(home: string): void {
    const { world } = this;
    const peer = this.#beside(home);
    if (this.#cell.fault === 'lone-after-move') {
      this.#failing.set('migrate_to app', OCF_ERROR);
      this.#load(home, `location move app 5000: ${peer}`);
      this.#scenario.run(LOSS_MS);
      if (this.#holders('app').join() !== home) throw new Error('the guest did not stay on its node');
    }
    world.fencing.dead.add(deviceAddressOf(peer));
    this.#powerOff(peer);
    this.#scenario.run(LOSS_MS);
  }

  #beginActivity(): void {
    const { activity: name, pace } = this.#cell;
    const [kind, subject] = ACTIVITIES[name];
    const resource = subject === 'own' ? this.#configuration.provider : subject;
    const activity = new Activity(this.world, this.#seed);
    if (pace === 'steady') {
      activity.keepUp(kind, resource, () => true);
      return;
    }
    let runsLeft = pace === 'early' ? 1 : new SeededRandom(this.#seed).integer(2, RUNS);
    this.#onRun = ({ operation }) => {
      if (operation !== 'monitor' && --runsLeft === 0)
        this.world.queue.after(1, () => activity.perform(kind, resource));
    };
  }

  #inject(home: string): void {
    const { provider } = this.#configuration;
    this.world.note(`fault: ${this.#cell.fault} on ${home}`);
    switch (this.#cell.fault) {
      case 'crash':
        this.#kill(home, ...(provider === DATABASE ? [PROMOTED_DATABASE] : []), provider);
        return;
      case 'power-loss':
        this.#powerOff(home);
        return;
      case 'standby':
        this.#excluded = home;
        this.#operator.edit(this.#beside(home), (draft) => setNodeSwitch(draft, home, 'standby', true));
        return;
      case 'lone-crash':
        this.#kill(home, 'app');
        this.#failFor('start app', OCF_ERROR, UNSTARTABLE_MS);
        return;
      case 'lone-hiccup':
        this.#failFor(`monitor ${provider}`, OCF_BAD_ARGUMENTS, NOTICED_MS);
        this.#scenario.run(NOTICED_MS);
        this.#kill(home, 'app');
        return;
      case 'lone-after-move':
        this.#kill(home, 'app');
    }
  }

  #failFor(operation: string, rcCode: number, forMs: number): void {
    this.#failing.set(operation, rcCode);
    this.#scenario.run(forMs);
    this.#failing.delete(operation);
  }

  #kill(node: string, ...ids: readonly string[]): void {
    for (const id of ids) this.world.services.get(node)?.crash(id);
  }

  #powerOff(node: string): void {
    this.world.broken.add(node);
    this.world.powerOff(node, 'switched off');
  }

  #load(via: string, statements: string): void {
    this.#operator.edit(via, (draft) => draft.update(parseStatements(statements)));
  }

  /** Returns the services that run on no node that may run them. A lone node cannot take over `other`. */
  #missing(): string[] {
    const { provider } = this.#configuration;
    const wanted = [provider === DATABASE ? PROMOTED_DATABASE : provider, 'app'];
    return [...wanted, ...(isLone(this.#cell) ? [] : ['other'])].filter((id) =>
      this.#holders(id).every((node) => node === this.#excluded),
    );
  }

  #holders(id: string): string[] {
    return [...this.world.services].flatMap(([node, services]) => (services.isActive(id) ? node : []));
  }

  #beside(node: string): string {
    return node === 'n1' ? 'n2' : 'n1';
  }
}
