import { ConfigurationDraft, parseStatements, setNodeAttribute, setTargetRole } from '@holdfast/formats';
import { isSettled, isUnheard, type SettledScope } from '@holdfast/health';
import { type ClusterInformation, changeToJson, diffConfigurations } from '@holdfast/model';
import {
  type ApiRequest,
  type ApiResponse,
  type ChangeAnswer,
  DEFAULT_TIMING,
  type PreviewAnswer,
  type StatusReport,
  type TransitionPreview,
} from '@holdfast/protocol';
import type { SeedOptions, SeedResult } from './run-seed.ts';
import { Scenario } from './scenario.ts';
import { type ClusterDesign, service } from './workload/cluster-design.ts';
import { SeededRandom } from './world/random.ts';
import { serviceOf } from './world/service-name.ts';
import type { World } from './world/world.ts';

export interface PreviewSeedOptions extends Pick<SeedOptions, 'seed' | 'computePolicy' | 'traceLines'> {
  /** Computes a preview from the leader's inputs, as the check of a change does. */
  readonly computePreview: (now: ClusterInformation, after: ClusterInformation) => TransitionPreview;
}

/** The hosts on which each service is active, as `SERVICE@HOST`. */
type Placement = Set<string>;

const SERVICES = ['one', 'two', 'three'];
const CLONED = 'edge';
const OPERATOR = { user: 'root', host: 'n1', command: 'crm_attribute' };
const ROUNDS = 8;
/** A request or a wait that takes longer is a finding. Milliseconds. */
const TIMEOUT_MS = 60_000;
/** Outlasts a disturbance and its probes. Milliseconds. */
const QUIET_MS = 12_000;
const POLL_MS = 20;
/** Separates this file's random sequence from that of the scenario. */
const STREAM = 0x70726576;

/**
 * Previews requests, makes them and waits for them, beside elections and restarts of daemons. Compares each preview,
 * wait and status with what the services really do (L15).
 */
export function runPreviews(options: PreviewSeedOptions): SeedResult {
  const { seed, computePolicy, traceLines = 0 } = options;
  const scenario = new Scenario({
    seed,
    computePolicy,
    traceLines,
    isCalm: true,
    design: { shape: 'plain', hosts: seed % 2 === 0 ? 3 : 5, fencing: true },
    reshape: withRankedServices,
  });
  const operator = new PreviewingOperator(scenario, new SeededRandom(seed ^ STREAM), options.computePreview);
  for (let round = 0; round < ROUNDS && scenario.world.checkers.findings.length === 0; round++)
    operator.act();
  return scenario.result(seed);
}

/** Each service ranks all hosts, so that a placement does not depend on the order of events. */
function withRankedServices(drawn: ClusterDesign): ClusterDesign {
  const { hostNames } = drawn;
  const ranks = SERVICES.flatMap((id, first) =>
    hostNames.map(
      (host, at) => `location ${id}-${host} ${id} ${100 * (1 + ((at + first) % hostNames.length))}: ${host}`,
    ),
  );
  const draft = new ConfigurationDraft();
  draft.update(parseStatements(ranks.join('\n')));
  const devices = drawn.resources.filter((each) => each.kind === 'primitive' && each.class === 'stonith');
  const clone = {
    kind: 'clone',
    id: 'edges',
    child: service(CLONED, 10),
    meta: [],
    params: [],
  } as const;
  return {
    ...drawn,
    resources: [...SERVICES.map((id) => service(id, 10)), clone, ...devices],
    constraints: draft.configuration().constraints,
    exclusive: SERVICES,
    dependencies: new Map(),
    timing: DEFAULT_TIMING,
  };
}

class PreviewingOperator {
  readonly #scenario: Scenario;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #computePreview: PreviewSeedOptions['computePreview'];
  readonly #hosts: readonly string[];
  /** The services that have been started or stopped since the last wait. */
  readonly #touched = new Set<string>();

  constructor(
    scenario: Scenario,
    random: SeededRandom,
    computePreview: PreviewSeedOptions['computePreview'],
  ) {
    this.#scenario = scenario;
    this.#world = scenario.world;
    this.#random = random;
    this.#computePreview = computePreview;
    this.#hosts = scenario.world.design.hostNames;
    for (const services of this.#world.services.values())
      services.behavior = {
        begin: ({ operation, resource }) => {
          if (operation === 'start' || operation === 'stop') this.#touched.add(serviceOf(resource));
          return random.pick([5, 50, 400]);
        },
        execute: () => undefined,
        powerLost: () => undefined,
      };
    scenario.run(QUIET_MS);
  }

  /** Makes one request. A disturbance comes before its preview, after its commit, or not at all. */
  act(): void {
    const moment = this.#random.pick(['before', 'before', 'after', 'never']);
    if (moment === 'before') this.#watchStatus(this.#disturb());
    const { request, predicted } =
      this.#random.unit() < 0.25 ? this.#transientStandby() : this.#previewedChange();
    const { index } = (this.#send(request) ?? {}) as Partial<ChangeAnswer>;
    if (moment === 'after') this.#scenario.run(this.#disturb() / 4);
    const resource =
      index !== undefined && this.#random.unit() < 0.5 ? this.#random.pick(SERVICES) : undefined;
    this.#wait({ index, resource });
    this.#touched.clear();
    this.#scenario.run(QUIET_MS);
    const late = [...this.#touched].filter((id) => resource === undefined || id === resource);
    this.#expect(late.length === 0, `a wait has ended before the cluster acted on ${late.join(', ')}`);
    const missed = [...(predicted?.symmetricDifference(this.#placement()) ?? [])];
    this.#expect(missed.length === 0, `the preview was wrong about ${missed.join(', ')}`);
  }

  /** Pauses or restarts a daemon within the tolerance, mostly the leader's. Returns a random time within its effects. */
  #disturb(): number {
    const world = this.#world;
    const leader = this.#hosts.find((name) => world.host(name).node?.inspect().role === 'leader');
    const name = leader !== undefined && this.#random.unit() < 0.7 ? leader : this.#random.pick(this.#hosts);
    const host = world.host(name);
    const forMs = 1.5 * DEFAULT_TIMING.detectionTimeoutMs;
    const isPause = this.#random.unit() < 0.5;
    world.note(`fault: ${isPause ? 'pause' : 'restart'} of ${name}`);
    if (isPause) host.pause();
    else host.terminateDaemon('killed', false);
    world.observeQuorum();
    world.queue.after(forMs, () => (isPause ? host.resume() : host.node || world.startDaemon(name)));
    return 2 * forMs * this.#random.unit();
  }

  /** Checks for a while that no status calls a service stopped, as nothing has been asked to stop. */
  #watchStatus(forMs: number): void {
    const active = new Set([...this.#placement()].map((each) => each.split('@')[0]));
    for (const untilMs = this.#scenario.nowMs + forMs; this.#scenario.nowMs < untilMs && this.#isGoingOn;) {
      for (const status of this.#hosts.flatMap((name) => this.#statusOf(name) ?? [])) {
        const wrong = status.resources.find(({ id, role }) => role === 'Stopped' && active.has(id));
        const isCurrent = status.quorate && !isUnheard(status);
        this.#expect(!wrong || !isCurrent, `${status.answeredBy} calls ${wrong?.id} stopped, but it runs`);
      }
      this.#scenario.run(POLL_MS / 4);
    }
  }

  #previewedChange(): { readonly request: ApiRequest; readonly predicted?: Placement } {
    const before = this.#hosts.flatMap((name) => this.#world.host(name).node?.configuration() ?? [])[0]!
      .configuration;
    const draft = new ConfigurationDraft(before);
    const [id, host] = [this.#random.pick(SERVICES), this.#random.pick(this.#hosts)];
    const isOn = this.#random.unit() < 0.5;
    const edit = this.#random.pick(['standby', 'role', 'move']);
    if (edit === 'standby') setNodeAttribute(draft, host, 'standby', isOn ? 'on' : 'off');
    else if (edit === 'role') setTargetRole(draft, id, isOn ? 'Started' : 'Stopped');
    else draft.update(parseStatements(`location ${id}-moved ${id} ${isOn ? 5000 : -5000}: ${host}`));
    this.#world.note(`operator: ${edit} ${isOn ? 'on' : 'off'} for ${id} and ${host}`);
    const change = changeToJson(diffConfigurations(before, draft.configuration()));
    const predicted = this.#placement();
    const answer = this.#send({ kind: 'preview', change }) as PreviewAnswer | undefined;
    const request = { kind: 'change', change, origin: 'operator' } as const;
    if (!answer || answer.unreported) return { request };
    const { now, after } = answer;
    const configuration = { ...now.configuration, ...after?.configuration };
    for (const { kind, subject, from, to } of this.#computePreview(now, { ...now, ...after, configuration })
      .steps) {
      if (subject === 'power' || kind === 'no-place') continue;
      predicted.delete(`${subject}@${from}`);
      if (to !== undefined) predicted.add(`${subject}@${to}`);
    }
    return { request, predicted };
  }

  /** A transient attribute is not in the log, so its wait has no index. */
  #transientStandby(): { readonly request: ApiRequest; readonly predicted?: undefined } {
    const [node, value] = [this.#random.pick(this.#hosts), this.#random.pick(['on', null])];
    this.#world.note(`operator: transient standby=${value} for ${node}`);
    return {
      request: {
        kind: 'attribute',
        node,
        name: 'standby',
        value,
        lifetime: 'reboot',
        origin: 'operator',
        by: OPERATOR,
      },
    };
  }

  /** Waits as the command line does: on any node, and with a confirmation by the leader. */
  #wait(scope: SettledScope): void {
    const untilMs = this.#scenario.nowMs + TIMEOUT_MS;
    const host = this.#random.pick(this.#hosts);
    const isOver = (status: unknown) => status !== undefined && isSettled(status as StatusReport, scope);
    while (this.#isGoingOn) {
      if (isOver(this.#statusOf(host)) && isOver(this.#ask(host, { kind: 'status', ofLeader: true }))) break;
      this.#expect(this.#scenario.nowMs < untilMs, 'a wait has not ended');
      this.#scenario.run(POLL_MS);
    }
    this.#world.note(`operator: the wait for ${scope.resource ?? 'all'} on ${host} has ended`);
  }

  /** Repeats a request through random nodes until it succeeds. All requests here may be repeated. */
  #send(request: ApiRequest): unknown {
    for (const untilMs = this.#scenario.nowMs + TIMEOUT_MS; this.#isGoingOn; this.#scenario.run(POLL_MS)) {
      const value = this.#ask(this.#random.pick(this.#hosts), request);
      if (value !== undefined) return value;
      this.#expect(this.#scenario.nowMs < untilMs, `no node accepts the ${request.kind}`);
    }
    return undefined;
  }

  #ask(name: string, request: ApiRequest): unknown {
    const host = this.#world.host(name);
    const { generation } = host;
    let response: ApiResponse | undefined;
    const isSent =
      !host.paused &&
      this.#world.request(name, request, (each) => {
        response = each;
      });
    if (isSent)
      this.#scenario.run(TIMEOUT_MS, () => response !== undefined || host.generation !== generation);
    return response?.ok ? response.value : undefined;
  }

  #statusOf(name: string): StatusReport | undefined {
    const { node, paused } = this.#world.host(name);
    return paused ? undefined : node?.status();
  }

  #placement(): Placement {
    const onHost = (host: string) => this.#world.services.get(host)?.activeResources() ?? [];
    return new Set(this.#hosts.flatMap((host) => onHost(host).map((id) => `${id}@${host}`)));
  }

  get #isGoingOn(): boolean {
    return this.#world.checkers.findings.length === 0;
  }

  #expect(isTrue: boolean, problem: string): void {
    if (this.#isGoingOn) this.#world.checkers.expect(isTrue, 'L15-previews', problem);
  }
}
