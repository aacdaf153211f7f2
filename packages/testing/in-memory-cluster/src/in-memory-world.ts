import {
  type ClusterInformation,
  type Configuration,
  changeToJson,
  EMPTY_CONFIGURATION,
  entitiesOf,
  HoldfastError,
} from '@holdfast/model';
import {
  ClusterNode,
  decodePeerEnvelope,
  type FirstRecord,
  type NodeInput,
  type NodeOutput,
  type PolicyAnswer,
  policyAnswer,
} from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import type { AgentRun, FenceRun } from '@holdfast/ports';
import {
  type ApiRequest,
  type ApiResponse,
  type Envelope,
  encodeEnvelope,
  FEATURE_LEVEL,
  type LostService,
} from '@holdfast/protocol';
import { REQUEST_HANDLERS } from '@holdfast/requests';
import { InMemoryHost, overJson } from './in-memory-host.ts';

type WithoutTime<T> = T extends unknown ? Omit<T, 'nowMs' | 'wallMs'> : never;
export type TimelessInput = WithoutTime<NodeInput>;

const CLUSTER = 'cccccccc-0000-4000-8000-000000000001';

interface Event {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

/** An in-memory cluster with a virtual clock for unit tests. The full simulator is a separate package. */
export class InMemoryWorld {
  /** Metadata that every agent prints. */
  metadata = '<resource-agent name="Dummy"><parameters/><actions/></resource-agent>';
  nowMs = 0;
  readonly hosts = new Map<string, InMemoryHost>();
  readonly cuts = new Set<string>();
  readonly answers = new Map<number, ApiResponse>();
  /** Log of service events, in the form `12345 n1 start web`. */
  readonly trail: string[] = [];
  /** Injected agent exit codes, keyed like `n1 start web`. */
  readonly faults = new Map<string, number>();
  /** The policy engine, which a test can replace. */
  policy: (input: ClusterInformation) => PolicyAnswer = (input) => policyAnswer(computeTransition(input));
  /** Time that the policy engine takes, in milliseconds. */
  policyMs = 1;
  /** The inputs that nodes gave to their policy engines in advance, in order. */
  readonly prepared: { readonly node: string; readonly input: ClusterInformation }[] = [];
  /** Computes the services that a node's loss would stop. If undefined, no forecast is made. */
  forecaster: ((input: ClusterInformation, lost: string | null) => readonly LostService[]) | undefined;
  /**
   * Whether agents identify a service by the parameter `at`, as with a virtual IP. Services are then named `TYPE AT`,
   * and an agent called without `at` exits with "not configured".
   */
  byParameter = false;
  /** Durations of slow operations in milliseconds, keyed like `n1 start web`. */
  readonly slow = new Map<string, number>();
  /** Operations whose next run times out, in the form `n1 monitor web`. */
  readonly late = new Set<string>();
  readonly #cancelled = new Set<number>();
  fenceWorks = true;
  /** The processor cores of each host from its next boot on, if not two. */
  readonly cores = new Map<string, number>();
  /** Whether fence agent runs and probes are left to `onOutput`. */
  hasOwnDevice = false;
  /** The error message of a fence agent that fails. */
  fenceProblem: string | undefined;
  /** Hosts that can reach the fence device; undefined means all. */
  fenceReach: ReadonlySet<string> | undefined;
  /** Milliseconds from a fence command to the power cut, and from then to the agent's result. */
  fenceMs = { power: 20, answer: 0 };
  /** Duration of a fence device check or of a failed fence run, in milliseconds. */
  deviceCheckMs = 20;
  /** Log of the fence agent runs that have a target, in the form `12345 n1 reboot n2`. */
  readonly fenceRuns: string[] = [];
  /** The nodes that cancelled a fence agent run. */
  readonly fenceCancels: string[] = [];
  /** Milliseconds after which a fenced host boots again; undefined means never. */
  rebootMs: number | undefined;
  /** Probability that a message is lost. */
  loss = 0;
  random: () => number = () => 0.5;
  /** Called when a service becomes active. */
  onActive: (service: string) => void = () => undefined;
  /** Called before each resource agent run. */
  onRun: (host: string, run: AgentRun) => void = () => undefined;
  /** Called with each node output that this class does not handle. */
  onOutput: (host: InMemoryHost, output: NodeOutput) => void = () => undefined;
  /** Called before each fence agent run. */
  onFence: (host: string, run: FenceRun) => void = () => undefined;
  /** Highest feature level that each host supports. Takes effect at the next daemon start. */
  readonly featureLevels = new Map<string, number>();
  /** Hooks that can alter a message when it is sent or received. Decoding to undefined drops it. */
  encode: (from: InMemoryHost, envelope: Envelope) => Envelope = (_from, envelope) => envelope;
  decode: (to: InMemoryHost, envelope: Envelope) => Envelope | undefined = (_to, envelope) => envelope;
  /** Milliseconds by which each host's wall clock is ahead. */
  readonly wallOffsets = new Map<string, number>();
  steps = 0;
  #events: Event[] = [];
  #order = 0;
  #nextRequest = 1;

  host(name: string): InMemoryHost {
    const host = this.hosts.get(name);
    if (!host) throw new Error(`no host ${name}`);
    return host;
  }

  /** Adds a host whose store already identifies it as a cluster node. */
  addHost(
    name: string,
    origin: FirstRecord['origin'],
    known: readonly string[],
    ownPeerId = `peer-${name}`,
  ): InMemoryHost {
    const host = new InMemoryHost(name);
    const members = known.map((each) => ({ name: each, peerId: `peer-${each}`, addresses: [`${each}:1`] }));
    const first: FirstRecord = {
      origin,
      clusterUuid: CLUSTER,
      clusterName: 'small',
      name,
      peerId: ownPeerId,
      members,
    };
    host.records.set('member', first);
    this.hosts.set(name, host);
    return host;
  }

  boot(name: string, ownPeerId = `peer-${name}`): void {
    const host = this.host(name);
    host.generation++;
    host.exit = undefined;
    host.isOff = false;
    host.node = new ClusterNode(
      {
        name,
        clusterUuid: CLUSTER,
        clusterName: 'small',
        peerId: ownPeerId,
        addresses: [`${name}:1`],
        heartbeatIntervalMs: 200,
        detectionTimeoutMs: host.detectionTimeoutMs,
        randomSeed: host.generation * 7919 + name.charCodeAt(name.length - 1),
        cores: this.cores.get(name) ?? 2,
        bootId: `${name}-boot-${host.boots}`,
        incarnationId: `${name}-life-${host.generation}`,
        featureLevel: this.featureLevels.get(name) ?? FEATURE_LEVEL,
      },
      REQUEST_HANDLERS,
    );
    const stored = {
      records: new Map(structuredClone([...host.records])),
      entries: structuredClone(host.entries),
    };
    this.feed(host, { kind: 'start', stored });
  }

  /** Kills the daemon. Services keep running unless `power` is true, which also cuts the power. */
  kill(name: string, power: boolean): void {
    const host = this.host(name);
    host.node = null;
    host.generation++;
    host.paused = false;
    host.held.length = 0;
    if (power) {
      host.boots++;
      host.isOff = true;
      // A reboot disarms the watchdog.
      host.watchdogRound++;
      for (const service of host.active) this.trail.push(`${this.nowMs} ${name} lost ${service}`);
      host.active.clear();
    }
  }

  cut(a: string, b: string): void {
    this.cuts.add(`${a}>${b}`).add(`${b}>${a}`);
  }

  /** Cuts one host off from all others. */
  isolate(name: string): void {
    for (const other of this.hosts.keys()) if (other !== name) this.cut(name, other);
  }

  pause(name: string): void {
    this.host(name).paused = true;
  }

  resume(name: string): void {
    const host = this.host(name);
    if (!host.paused) return;
    host.paused = false;
    for (const deliver of host.held.splice(0)) deliver();
  }

  /** Stops a host as a hypervisor does: its clocks and its watchdog stand still, and it receives no message. */
  freeze(name: string): void {
    this.pause(name);
    this.host(name).frozenAtMs = this.nowMs;
    this.host(name).watchdogRound++;
  }

  thaw(name: string): void {
    const host = this.host(name);
    host.lagMs += this.nowMs - (host.frozenAtMs ?? this.nowMs);
    host.frozenAtMs = undefined;
    this.#watchdog(host, 'pet', 0);
    this.resume(name);
    this.feed(host, { kind: 'tick' });
  }

  /** Schedules a callback after a delay in virtual time. */
  after(delayMs: number, run: () => void): void {
    this.#at(this.nowMs + delayMs, run);
  }

  request(name: string, request: ApiRequest): number {
    const requestId = this.#nextRequest++;
    this.feed(this.host(name), { kind: 'request', requestId, request });
    return requestId;
  }

  /** Submits a change that puts every entity of the configuration. Returns the request id. */
  configure(name: string, configuration: Partial<Configuration>): number {
    const whole = { ...EMPTY_CONFIGURATION, ...configuration };
    const operations = entitiesOf(whole).map((entity) => ({ kind: 'put' as const, entity }));
    return this.request(name, { kind: 'change', change: changeToJson({ operations }), origin: 'test' });
  }

  run(forMs: number, until: () => boolean = () => false): boolean {
    const endMs = this.nowMs + forMs;
    while (!until()) {
      const next = this.#events[0];
      if (!next || next.atMs > endMs) {
        this.nowMs = endMs;
        return until();
      }
      this.#events.shift();
      this.nowMs = next.atMs;
      next.run();
    }
    return true;
  }

  leader(): InMemoryHost | undefined {
    return [...this.hosts.values()].find((host) => host.node?.inspect().role === 'leader');
  }

  /** Returns the hosts on which a service is active. */
  where(service: string): string[] {
    return [...this.hosts.values()].filter((host) => host.active.has(service)).map(({ name }) => name);
  }

  feed(host: InMemoryHost, input: TimelessInput): void {
    const { node } = host;
    if (!node || (host.frozenAtMs !== undefined && input.kind === 'message')) return;
    if (host.paused) {
      if (host.held.length < 1000) host.held.push(() => this.feed(host, input));
      return;
    }
    this.steps++;
    const nowMs = this.nowMs - host.lagMs;
    const wallMs = 1_900_000_000_000 + nowMs + (this.wallOffsets.get(host.name) ?? 0);
    const stamped = { ...input, nowMs, wallMs } as NodeInput;
    const { generation } = host;
    for (const output of this.#step(host, stamped))
      if (host.generation === generation) this.#execute(host, output);
    if (host.generation !== generation) return;
    const dueMs = node.nextDeadlineMs();
    if (Number.isFinite(dueMs)) {
      this.#at(Math.max(dueMs + host.lagMs, this.nowMs), () => {
        if (host.generation === generation && node.nextDeadlineMs() + host.lagMs <= this.nowMs)
          this.feed(host, { kind: 'tick' });
      });
    }
  }

  /** Steps the node. As in the daemon, a `HoldfastError` makes the process exit. */
  #step(host: InMemoryHost, input: NodeInput): readonly NodeOutput[] {
    try {
      return host.node?.step(input) ?? [];
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      return [{ kind: 'exit', clean: false, reason: error.code }];
    }
  }

  #at(atMs: number, run: () => void): void {
    const event = { atMs, order: this.#order++, run };
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = this.#events[middle] as Event;
      if (other.atMs < atMs || (other.atMs === atMs && other.order < event.order)) low = middle + 1;
      else high = middle;
    }
    this.#events.splice(low, 0, event);
  }

  #later(host: InMemoryHost, delayMs: number, input: () => TimelessInput | undefined): void {
    const { generation } = host;
    this.#at(this.nowMs + delayMs, () => {
      const made = host.generation === generation ? input() : undefined;
      if (made) this.feed(host, made);
    });
  }

  #execute(host: InMemoryHost, output: NodeOutput): void {
    if (this.hasOwnDevice && (output.kind === 'runFence' || output.kind === 'probePeer')) {
      this.onOutput(host, output);
      return;
    }
    switch (output.kind) {
      case 'persist':
        host.write(output.batch);
        this.#later(host, 1, () => ({ kind: 'persisted', token: output.token }));
        return;
      case 'send': {
        const target = this.hosts.get(output.to);
        if (!target || this.cuts.has(`${host.name}>${output.to}`) || this.random() < this.loss) return;
        const envelope = this.encode(host, output.message as Envelope);
        const message = this.decode(target, decodePeerEnvelope(encodeEnvelope(envelope), CLUSTER));
        if (!message) return;
        this.#later(target, 1, () => ({ kind: 'message', from: host.name, link: output.link ?? 0, message }));
        return;
      }
      case 'gossip':
        for (const target of this.hosts.values()) {
          if (target === host || this.cuts.has(`${host.name}>${target.name}`)) continue;
          const { topic } = output;
          const payload = overJson(output.payload);
          this.#later(target, 5, () => ({ kind: 'gossip', from: host.name, topic, payload }));
        }
        return;
      case 'runAgent':
        this.#runAgent(host, output.run);
        return;
      case 'cancelAgent':
        this.#cancelled.add(output.runId);
        return;
      case 'runFence': {
        const { run } = output;
        const { target, runId, action } = run;
        this.onFence(host.name, run);
        const reached = this.fenceReach?.has(host.name) ?? true;
        const okCode = action === 'status' && this.hosts.get(target ?? '')?.isOff ? 2 : 0;
        const rcCode = this.fenceWorks && reached ? okCode : 1;
        if (target && action !== 'status')
          this.fenceRuns.push(`${this.nowMs} ${host.name} ${action} ${target}`);
        const { power, answer } =
          target && action !== 'status' && rcCode === 0
            ? this.fenceMs
            : { power: this.deviceCheckMs, answer: 0 };
        if (rcCode === 0 && action === 'reboot' && target) this.after(power, () => this.#reset(target));
        const reason = rcCode === 0 ? undefined : this.fenceProblem;
        const timing = { timedOut: false, execTimeMs: power + answer };
        const result = { runId, rcCode, ...timing, output: '', ...(reason !== undefined && { reason }) };
        this.#later(host, power + answer, () => ({ kind: 'fenceResult', result }));
        return;
      }
      case 'probePeer':
        this.#later(host, 1, () => ({ kind: 'peerProbed', token: output.token, finding: 'present' }));
        return;
      case 'cancelFence':
        this.fenceCancels.push(host.name);
        return;
      case 'watchdog':
        if (output.action !== 'pet') host.watchdogRequests.push(output.weakest ?? output.action);
        this.#watchdog(host, output.action, output.timeoutMs ?? 0);
        return;
      case 'compute':
        this.#later(host, this.policyMs, () => ({
          kind: 'computed',
          token: output.token,
          result: this.policy(output.input),
        }));
        return;
      case 'prepare':
        this.prepared.push({ node: host.name, input: output.input });
        return;
      case 'computeForecast': {
        const idle = this.forecaster?.(output.input, output.lost);
        if (idle) this.#later(host, 1, () => ({ kind: 'forecastComputed', token: output.token, idle }));
        return;
      }
      case 'answer':
        this.answers.set(output.requestId, output.response);
        return;
      case 'log':
        host.logs.push(`${this.nowMs} ${host.name} ${output.record.event} ${output.record.message}`);
        if (output.record.event === 'transition') host.causes.push(output.record.fields.causes);
        return;
      case 'peers':
        host.peers = output.peers;
        return;
      case 'exit':
        host.exit = { clean: output.clean, reason: output.error?.code ?? output.reason };
        host.node = null;
        host.generation++;
        return;
      default:
        this.onOutput(host, output);
    }
  }

  #watchdog(host: InMemoryHost, action: 'arm' | 'pet' | 'disarm', timeoutMs: number): void {
    if (action === 'arm') {
      // As with a real device, a process cannot arm the watchdog again before disarming it.
      if (host.watchdogOwner === host.generation)
        throw new Error(`the watchdog of ${host.name} is armed already`);
      host.watchdogOwner = host.generation;
      host.watchdogMs = timeoutMs;
    }
    if (action === 'disarm') {
      host.watchdogOwner = 0;
      host.watchdogMs = 0;
    }
    const armedTimeoutMs = action === 'arm' ? timeoutMs : null;
    if (action !== 'pet') this.#later(host, 1, () => ({ kind: 'watchdog', armedTimeoutMs }));
    const round = ++host.watchdogRound;
    if (host.watchdogMs === 0) return;
    this.after(host.watchdogMs, () => {
      if (host.watchdogRound === round) this.kill(host.name, true);
    });
  }

  /** Powers a host off as a fence device would, and boots it after `rebootMs` if that is set. */
  #reset(name: string): void {
    this.kill(name, true);
    const host = this.host(name);
    const { generation } = host;
    if (this.rebootMs === undefined) return;
    this.after(this.rebootMs, () => {
      if (host.generation === generation && !host.node) this.boot(name);
    });
  }

  /** Simulates a slow, cancellable agent run that takes effect when it finishes. */
  #runSlowly(host: InMemoryHost, run: AgentRun, untilMs: number): void {
    this.#later(host, 10, () => {
      const isCancelled = this.#cancelled.delete(run.runId);
      if (!isCancelled && this.nowMs < untilMs) {
        this.#runSlowly(host, run, untilMs);
        return undefined;
      }
      if (!isCancelled) this.#takeEffect(host, run);
      const isAbsent = run.operation === 'monitor' && !host.active.has(this.#serviceOf(run));
      const fault = this.faults.get(`${host.name} ${run.operation} ${run.resource}`);
      const isSilent = run.operation === 'probe-address' && fault === 7;
      const result = {
        runId: run.runId,
        rcCode: isCancelled ? 1 : isAbsent || isSilent ? 7 : fault === 8 ? 8 : 0,
        opStatus: isCancelled ? 1 : 0,
        execTimeMs: 10,
        queueTimeMs: 0,
      };
      return { kind: 'agentResult', result };
    });
  }

  #serviceOf({ resource, type, attributes }: AgentRun): string {
    const instance = attributes.CRM_meta_globally_unique === 'true' ? `-${attributes.CRM_meta_clone}` : '';
    return this.byParameter ? `${type} ${attributes.at}${instance}` : resource;
  }

  #takeEffect(host: InMemoryHost, run: AgentRun): void {
    const { operation, attributes } = run;
    const resource = this.#serviceOf(run);
    // A virtual machine is on the target once `migrate_to` finishes. An address is added there by `migrate_from`.
    const isAddress = run.type === 'vip';
    const isTransfer = operation === 'migrate_to' && !isAddress;
    if (operation === 'stop' || isTransfer) host.active.delete(resource);
    const isStart = operation === 'start' || (operation === 'migrate_from' && isAddress);
    const target = attributes.CRM_meta_migrate_target ?? '';
    const place = isStart ? host : isTransfer ? this.host(target) : undefined;
    if (!place) return;
    place.active.add(resource);
    this.onActive(resource);
  }

  #runAgent(host: InMemoryHost, run: AgentRun): void {
    this.onRun(host.name, run);
    if (run.operation === 'meta-data') {
      const result = { runId: run.runId, rcCode: 0, opStatus: 0, execTimeMs: 1, queueTimeMs: 0 };
      this.#later(host, 1, () => ({ kind: 'agentResult', result: { ...result, output: this.metadata } }));
      return;
    }
    if (this.late.delete(`${host.name} ${run.operation} ${run.resource}`)) {
      const result = { runId: run.runId, rcCode: 1, opStatus: 2, execTimeMs: run.timeoutMs, queueTimeMs: 0 };
      this.#later(host, 100, () => ({ kind: 'agentResult', result }));
      return;
    }
    const slowMs = this.slow.get(`${host.name} ${run.operation} ${run.resource}`);
    if (slowMs !== undefined) {
      this.#runSlowly(host, run, this.nowMs + slowMs);
      return;
    }
    this.#later(host, run.operation === 'monitor' ? 5 : 20, () => {
      const unconfigured = this.byParameter && run.attributes.at === undefined ? 6 : undefined;
      const fault = this.faults.get(`${host.name} ${run.operation} ${run.resource}`) ?? unconfigured;
      let rcCode = fault ?? 0;
      const keepsFault = this.byParameter && fault !== undefined;
      if (run.operation === 'monitor' && !host.active.has(this.#serviceOf(run)) && !keepsFault)
        rcCode = fault === 5 ? 5 : 7;
      if (fault === undefined) this.#takeEffect(host, run);
      if (run.operation !== 'monitor')
        this.trail.push(`${this.nowMs} ${host.name} ${run.operation} ${run.resource}`);
      return {
        kind: 'agentResult',
        result: { runId: run.runId, rcCode, opStatus: 0, execTimeMs: 20, queueTimeMs: 0 },
      };
    });
  }
}
