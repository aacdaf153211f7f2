import { ConfigurationDraft, parseStatements, readConfiguration } from '@holdfast/formats';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { ApiRequest } from '@holdfast/protocol';
import { DELAYS, HealthTruthChecker, MONITOR_MS, type ServiceTruth } from './checkers/l7-health-truth.ts';
import type { SeedOptions, SeedResult } from './run-seed.ts';
import { Scenario } from './scenario.ts';
import type { ClusterDesign } from './workload/cluster-design.ts';
import { DATABASE, NO_EXTRAS, PROMOTED_DATABASE } from './workload/extras.ts';
import { HEALTHY_FENCING } from './world/fence-device.ts';
import { SeededRandom } from './world/random.ts';
import type { World } from './world/world.ts';

const STREAM = 0x6f757467;
const EPISODES_PER_RUN = 3;
/** How long each fault lasts. Every incident that it causes has opened by then. */
const FAULT_MS = DELAYS.warningMs + 30_000;
const RECOVERY_MS = 120_000;
const MONITOR = `op monitor interval=${MONITOR_MS / 1000}s`;
const SINGLES = ['data', 'web', 'vip', 'vm'];
const CLONES = ['cache', DATABASE];
const EXTRAS = Array.from({ length: 8 }, (_, at) => `extra${at}`);
const SERVICES = `
  ${['data', 'web', 'vip', 'cache'].map((id) => `primitive ${id} ocf:pacemaker:Dummy ${MONITOR}`).join('\n')}
  primitive vm ocf:pacemaker:Dummy ${MONITOR} meta allow-migrate=true
  primitive db ocf:pacemaker:Stateful ${MONITOR} op monitor interval=4s role=Promoted
  group site data web
  clone caches cache meta interleave=true
  clone db-clone db meta promotable=true interleave=true
  colocation vip-with-db inf: vip db-clone:Promoted
  order vip-after-db Mandatory: db-clone:promote vip:start
  op_defaults timeout=300s`.replaceAll('\n  ', '\n');

/** Runs outages, slow actions and normal changes, and compares the health and the incidents with the services (L7). */
export function runOutages(options: Pick<SeedOptions, 'seed' | 'computePolicy' | 'traceLines'>): SeedResult {
  const { seed, computePolicy, traceLines = 0 } = options;
  const random = new SeededRandom(seed ^ STREAM);
  const shape = random.pick(['pair', 'witness', 'plain', 'plain'] as const);
  const { resources, constraints, operationDefaults } = readConfiguration(SERVICES);
  const reshape = (drawn: ClusterDesign): ClusterDesign => ({
    ...drawn,
    ...(random.chance(0.5) ? {} : { toleranceMs: 0 }),
    resources: [...resources, ...drawn.resources.filter(({ id }) => id === 'power')],
    constraints,
    operationDefaults,
    exclusive: SINGLES,
    dependencies: new Map(),
  });
  const design = { shape, fencing: true, hosts: 3 };
  const extras = { ...NO_EXTRAS, database: true, lifelike: true };
  const scenario = new Scenario({ seed, computePolicy, traceLines, design, extras, reshape });
  new OutageSeries(scenario, random).run();
  return scenario.result(seed);
}

/** Injects one fault at a time, repairs it, and counts the incidents that it has opened. */
class OutageSeries implements ServiceTruth {
  readonly services = [...SINGLES, ...CLONES];
  readonly #scenario: Scenario;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #checker: HealthTruthChecker;
  /** The action that takes `FAULT_MS` the next time that it runs. */
  #held: { operation: string; service: string } | undefined;
  /** The instances, as `HOST SERVICE`, that serve nobody any more although their stop or demotion has not finished. */
  readonly #leaving = new Set<string>();
  /** The instances, as `HOST SERVICE`, whose start fails. */
  readonly #broken = new Set<string>();
  readonly #crashed: string[] = [];
  /** Whether a pause of the leader would be neither a second failure nor in the way of a request. */
  #isLeaderChangeSafe = false;

  constructor(scenario: Scenario, random: SeededRandom) {
    this.#scenario = scenario;
    this.#world = scenario.world;
    this.#random = random;
    this.#checker = new HealthTruthChecker(scenario.world, this);
    for (const [host, services] of scenario.world.services)
      services.behavior = {
        begin: (run) => this.#begin(host, run),
        execute: ({ operation, resource }) => {
          if (operation !== 'monitor') this.#leaving.delete(`${host} ${resource}`);
          return operation === 'start' && this.#broken.has(`${host} ${resource}`) ? 1 : undefined;
        },
        powerLost: () => undefined,
      };
  }

  serves(id: string): boolean {
    const hosts = this.#hostsOf(id === DATABASE ? PROMOTED_DATABASE : id);
    return hosts.some((host) => !this.#leaving.has(`${host} ${id}`));
  }

  lacksInstance(id: string): boolean {
    const isLacking = (host: string) =>
      this.#broken.has(`${host} ${id}`) && !this.#hostsOf(id).includes(host);
    return CLONES.includes(id) && this.#dataHosts().some(isLacking);
  }

  run(): void {
    const { checkers } = this.#world;
    this.#wait(5000);
    for (let count = 0; count < EPISODES_PER_RUN && checkers.findings.length === 0; count++) {
      const [name, episode] = this.#random.pick(Object.entries(this.#episodes()));
      this.#world.note(`episode: ${name}`);
      const before = this.#checker.opened.length;
      this.#isLeaderChangeSafe = !name.startsWith('power loss');
      this.#mayChangeLeader();
      const expected = episode();
      this.#isLeaderChangeSafe = false;
      this.#wait(5000);
      this.#recover();
      const codes = this.#checker.opened.slice(before).map(({ code }) => code);
      if (checkers.findings.length === 0 && codes.join() !== expected.join())
        checkers.report('L7-health-truth', `${name} opened [${codes}] instead of [${expected}]`);
    }
  }

  /** Each episode returns the codes of the incidents that it must open. */
  #episodes(): Record<string, () => string[]> {
    const held = (operation: string, services: readonly string[]) => () => {
      const service = this.#random.pick(services);
      this.#held = { operation, service };
      this.#move(service);
      this.#wait(FAULT_MS + 5000);
      return operation === 'migrate_to' ? [] : ['RESOURCE_DOWN'];
    };
    return {
      'slow start': held('start', ['data', 'web']),
      'slow stop': held('stop', ['data', 'web']),
      'slow promotion': held('promote', [DATABASE]),
      'slow demotion': held('demote', [DATABASE]),
      'slow migration': held('migrate_to', ['vm']),
      'normal move': () => {
        this.#move(this.#random.pick(['web', 'vm', DATABASE]));
        return [];
      },
      'many new resources': () => this.#load(),
      'crash with a quick restart': () => this.#crash(this.#random.pick(this.services), [], []),
      'broken service': () =>
        this.#crash(this.#random.pick(['data', 'web', 'vm']), this.#dataHosts(), ['RESOURCE_DOWN']),
      'broken instance': () => {
        const service = this.#random.pick(CLONES);
        return this.#crash(service, [this.#random.pick(this.#dataHosts())], ['RESOURCE_DEGRADED']);
      },
      'power loss': () => this.#losePower(false),
      'power loss with a broken fence device': () => this.#losePower(true),
    };
  }

  /** Schedules a pause of the leader that is tolerated, but long enough for an election. */
  #mayChangeLeader(): void {
    const { design, queue } = this.#world;
    if (!design.toleranceMs || this.#random.chance(0.5)) return;
    queue.after(this.#random.integer(500, 6000) * this.#random.pick([1, 8]), () => {
      if (!this.#isLeaderChangeSafe) return;
      const host = this.#world.host(this.#leader());
      this.#world.note(`${this.#leader()} is paused`);
      this.#world.observeQuorum();
      host.pause();
      queue.after(2500, () => host.resume());
    });
  }

  #begin(host: string, { operation, resource }: AgentRun): number | undefined {
    if (resource.startsWith('extra') && operation === 'start') return 2000;
    if (this.#held?.operation !== operation || this.#held.service !== resource) return undefined;
    this.#held = undefined;
    this.#world.note(`${host} holds the ${operation} of ${resource}`);
    if (operation === 'stop' || operation === 'demote') this.#leaving.add(`${host} ${resource}`);
    return FAULT_MS;
  }

  #move(service: string): void {
    const [host] = this.#hostsOf(service === DATABASE ? PROMOTED_DATABASE : service);
    const subject = service === DATABASE ? 'db-clone role=Promoted' : service === 'vm' ? 'vm' : 'site';
    this.#edit((draft) => draft.update(parseStatements(`location away ${subject} -inf: ${host}`)));
    this.#wait(5000);
  }

  #load(): string[] {
    const primitives = EXTRAS.map((id) => `primitive ${id} ocf:pacemaker:Dummy`);
    this.#edit((draft) =>
      draft.update(parseStatements([...primitives, `group extras ${EXTRAS.join(' ')}`].join('\n'))),
    );
    this.#wait(DELAYS.warningMs);
    return [];
  }

  #crash(service: string, brokenOn: readonly string[], expected: string[]): string[] {
    // A third crash is a crash loop, whose incident rightly outlasts the outage.
    if (this.#crashed.filter((each) => each === service).length === 2) return [];
    this.#crashed.push(service);
    for (const host of brokenOn) this.#broken.add(`${host} ${service}`);
    const active = this.#hostsOf(service);
    const host = this.#random.pick(brokenOn.length === 1 ? brokenOn : active);
    this.#world.note(`${service} crashes on ${host}`);
    this.#world.services.get(host)?.crash(service);
    this.#wait(expected.length === 0 ? 2 * MONITOR_MS : FAULT_MS);
    return expected;
  }

  #losePower(isDeviceBroken: boolean): string[] {
    const world = this.#world;
    const host = this.#random.pick(this.#dataHosts());
    if (isDeviceBroken) world.fencing.faults = { ...HEALTHY_FENCING, failure: 1 };
    world.broken.add(host);
    world.powerOff(host, 'power loss');
    this.#wait(FAULT_MS);
    world.fencing.faults = HEALTHY_FENCING;
    world.broken.delete(host);
    world.boot(host);
    if (!isDeviceBroken) return ['NODE_DOWN'];
    return [world.design.shape === 'pair' ? 'NO_QUORUM' : 'FENCING_FAILED'];
  }

  /** Repairs everything, and waits until the services run and every incident is resolved. */
  #recover(): void {
    const hasEveryLease = () =>
      this.#world.design.hostNames.every((host) => this.#world.host(host).node?.inspect().authority);
    this.#wait(RECOVERY_MS, hasEveryLease);
    this.#broken.clear();
    this.#request({ kind: 'cleanup', origin: 'operator' });
    this.#edit((draft) => {
      draft.delete(['away', 'extras', ...EXTRAS].filter((id) => draft.find(id)));
    });
    this.#wait(DELAYS.outageMs);
    const isOver = () => this.#checker.open.length === 0 && this.services.every((id) => this.serves(id));
    this.#wait(RECOVERY_MS, isOver);
    if (this.#world.checkers.findings.length > 0) return;
    const open = this.#checker.open.map(({ code }) => code);
    this.#world.checkers.expect(isOver(), 'L7-health-truth', `no recovery after the repair; open: [${open}]`);
  }

  #wait(forMs: number, isDone: () => boolean = () => false): void {
    for (let passedMs = 0; passedMs < forMs && !isDone(); passedMs += 1000) {
      this.#scenario.run(1000);
      if (this.#world.checkers.findings.length > 0) return;
      this.#checker.observe();
    }
  }

  #edit(change: (draft: ConfigurationDraft) => void): void {
    const state = this.#world.host(this.#leader()).node?.configuration();
    if (!state) return;
    const draft = new ConfigurationDraft(state.configuration);
    change(draft);
    const difference = diffConfigurations(
      state.configuration,
      draft.configuration(),
      (key) => state.revisions.get(key) ?? 0,
    );
    if (difference.operations.length > 0)
      this.#request({ kind: 'change', change: changeToJson(difference), origin: 'operator' });
  }

  #request(request: ApiRequest): void {
    this.#world.request(this.#leader(), request, (response) => {
      if (!response.ok) this.#world.checkers.report('L7-health-truth', `refused: ${response.error.message}`);
    });
  }

  #leader(): string {
    const { hostNames } = this.#world.design;
    return hostNames.find((name) => this.#world.host(name).node?.inspect().role === 'leader') ?? 'n1';
  }

  #dataHosts(): string[] {
    const { hostNames, roles } = this.#world.design;
    return hostNames.filter((name) => !roles.get(name)?.witness);
  }

  #hostsOf(service: string): string[] {
    return this.#dataHosts().filter((host) => this.#world.services.get(host)?.isActive(service));
  }
}
