import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { DlmAgent } from '../dlm/dlm-agent.ts';
import { DATABASE, DLM, type Extras, PROMOTED_DATABASE } from '../workload/extras.ts';
import { DYNAMIC_METADATA, DynamicResources, isDynamicResource } from './dynamic-resources.ts';
import type { EventQueue } from './event-queue.ts';
import type { SeededRandom } from './random.ts';
import { serviceOf } from './service-name.ts';

/** Fault probabilities of the simulated agents, per run. */
export interface AgentFaults {
  startFailure: number;
  stopFailure: number;
  monitorFailure: number;
  /** The agent never returns, so the run times out. */
  hang: number;
  /** The agent performs the action but exits with a meaningless code. */
  garbage: number;
  /** A stop reports success, but the service keeps running. */
  stopLie: number;
  /** A monitor reports success although the service is not running. */
  monitorLie: number;
  meanDelayMs: number;
}

export const HEALTHY_AGENTS: AgentFaults = {
  startFailure: 0,
  stopFailure: 0,
  monitorFailure: 0,
  hang: 0,
  garbage: 0,
  stopLie: 0,
  monitorLie: 0,
  meanDelayMs: 30,
};

const SHELL_SYNTAX_ERROR = 2;
const OCF_NOT_INSTALLED = 5;
const OCF_NOT_RUNNING = 7;
const OCF_PROMOTED = 8;
/** Exit codes that do not show whether the service is running. */
const GARBAGE = [2, 3, 4, 6, 10, 137, 189, 255];
/** Metadata of every simulated agent. Only the parameter `level` is reloadable. */
const METADATA =
  '<?xml version="1.0"?><resource-agent name="Dummy"><parameters><parameter name="state"/>' +
  '<parameter name="level" reloadable="1"/><parameter name="password" private="1"/></parameters>' +
  '<actions><action name="reload-agent" timeout="20"/></actions></resource-agent>';
const NOISE = `warning: nothing\u0000 ${METADATA.slice(0, 150)}<parameter name="<<<&&`;

function metadataOf(run: AgentRun): string {
  return isDynamicResource(run) ? DYNAMIC_METADATA : METADATA;
}

/** Operations that are reported to the checkers when they start. */
const COMMANDED: ReadonlySet<string> = new Set([
  'start',
  'stop',
  'migrate_to',
  'migrate_from',
  'promote',
  'demote',
]);
const STATUS_DONE = 0;
const STATUS_CANCELLED = 1;
const STATUS_TIMEOUT = 2;
const STATUS_NOT_INSTALLED = 7;
const SLOW_MS = 4000;

/** Receives the actual state changes of services, regardless of what their agents report. */
export interface ServiceObserver {
  started(host: string, resource: string): void;
  stopped(host: string, resource: string): void;
  /** Called after `stopped` if the cause was a stop operation, and not a crash or a power loss. */
  stoppedByAgent(host: string, resource: string): void;
  /** Called when an agent reports a false state. The cluster cannot learn the truth until the agent runs again. */
  lied(host: string, resource: string): void;
  /** Called when any operation reaches the host's executor. */
  began(run: AgentRun): void;
  /** Called when an operation in `COMMANDED` reaches the host's executor. */
  commanded(host: string, run: AgentRun): void;
  /** Called when a monitor finds an instance that an agent had falsely reported as stopped. */
  found(host: string, resource: string): void;
  /** Called when the start of a stopped service fails before its agent has done anything. */
  neverStarted(host: string, resource: string): void;
  /** Called when an agent gets other parameters than those that its instance was started with. */
  wrongParameters(host: string, problem: string): void;
  /** Called when an agent's result reaches the executor. */
  agentReturned(host: string, run: AgentRun, rcCode: number): void;
}

/** Behavior of particular agents on one host. Each method returns undefined to keep the common behavior. */
export interface AgentBehavior {
  /** Called with every run as the node issued it. Returns its duration in milliseconds. */
  begin(run: AgentRun): number | undefined;
  /** Called when a run takes effect, with the name of the service as `resource`. Returns the exit code. */
  execute(run: AgentRun): number | undefined;
  powerLost(): void;
}

interface HostServicesOptions {
  host: string;
  queue: EventQueue;
  random: SeededRandom;
  faults: AgentFaults;
  observer: ServiceObserver;
  /** Services that are between `migrate_to` and `migrate_from`, shared by all hosts. */
  migrating: Set<string>;
  extras: Extras;
  /** Live-migrates a service to another host. Returns false if that host is unreachable. */
  arrive: (resource: string, target: string) => boolean;
}

/** The services of one host. They outlive the daemon and stop when the host loses power. */
export class HostServices {
  faults: AgentFaults;
  /** Resources whose agent is not installed. */
  readonly uninstalled = new Set<string>();
  /** The types of the agents that have a syntax error. They end every action alike, `meta-data` included. */
  readonly brokenAgents = new Set<string>();
  /** The exit code of a promotion that succeeds. */
  promotionCode = 0;
  behavior: AgentBehavior | undefined;
  /** Returns how long a run takes, in milliseconds, unless `behavior` decides that. */
  durationOf: ((run: AgentRun) => number | undefined) | undefined;
  /** Runs the actions of the DLM controller's resource, to which `faults` do not apply. */
  dlm: DlmAgent | undefined;
  readonly #active = new Set<string>();
  /** Instances still running after a falsely successful stop, until a monitor finds them. */
  readonly #hidden = new Set<string>();
  /** When the current daemon last ran a recurring monitor of each resource. */
  readonly monitoredAtMs = new Map<string, number>();
  /** Resources that operators create and change while they are running. */
  readonly dynamicResources: DynamicResources;
  readonly #options: HostServicesOptions;
  /** Probability that an agent run takes seconds. */
  slow: number;
  /** Cancellation callbacks of the runs in flight, by run id. */
  readonly #running = new Map<number, () => void>();
  /** Incremented when the daemon dies, so that its runs in flight never report. */
  #daemonGeneration = 0;

  constructor(options: HostServicesOptions) {
    this.#options = options;
    this.faults = options.faults;
    this.slow = options.extras.slow;
    const { host, observer, queue } = options;
    this.dynamicResources = new DynamicResources(() => queue.nowMs, {
      started: (name) => observer.started(host, name),
      stopped: (name) => observer.stopped(host, name),
      wrongParameters: (problem) => observer.wrongParameters(host, problem),
    });
  }

  activeResources(): readonly string[] {
    return [...this.#active];
  }

  /** Returns the instances that the cluster cannot know about until a monitor finds them. */
  hiddenResources(): readonly string[] {
    return [...this.#hidden];
  }

  isActive(resource: string): boolean {
    return this.#active.has(resource);
  }

  run(issued: AgentRun, onResult: (result: AgentResult) => void): void {
    const service = serviceOf(issued.resource);
    const run = service === issued.resource ? issued : { ...issued, resource: service };
    const durationMs = this.behavior?.begin(issued) ?? this.durationOf?.(run);
    const { queue, random, host, observer } = this.#options;
    observer.began(run);
    if (COMMANDED.has(run.operation)) observer.commanded(host, run);
    if (run.operation === 'monitor' && run.intervalMs > 0) this.monitoredAtMs.set(run.resource, queue.nowMs);
    const generation = this.#daemonGeneration;
    const startMs = queue.nowMs;
    let finished = false;
    const finish = (rcCode: number, opStatus: number, more: Partial<AgentResult> = {}) => {
      if (generation !== this.#daemonGeneration || finished) return;
      finished = true;
      this.#running.delete(run.runId);
      if (run.operation === 'monitor' && rcCode === 0) this.#find(run.resource);
      // Do not tell the checkers about a cancelled monitor, because the node ignores its result.
      const isIgnored = run.operation === 'monitor' && opStatus === STATUS_CANCELLED;
      // The result of a broken agent says nothing about its service either.
      if (!isIgnored && more.agentFault !== 'broken') observer.agentReturned(host, run, rcCode);
      onResult({
        runId: run.runId,
        rcCode,
        opStatus,
        execTimeMs: Math.round(queue.nowMs - startMs),
        queueTimeMs: 0,
        ...more,
      });
    };
    const unusable = this.#resultOfUnusableAgent(run);
    if (unusable) {
      if (run.operation === 'start' && !this.isActive(run.resource))
        observer.neverStarted(host, run.resource);
      this.#later(generation, 1, () => finish(unusable.rcCode, unusable.opStatus, unusable));
      return;
    }
    if (run.operation === 'meta-data') {
      this.#printMetadata(run, (output) => finish(0, STATUS_DONE, { output }));
      return;
    }
    if (this.dlm && run.resource === DLM) {
      this.dlm.run(run, (rcCode) => finish(rcCode, STATUS_DONE));
      return;
    }
    if (this.#options.extras.lifelike)
      this.#running.set(run.runId, () => {
        // A cancelled action may or may not have taken effect. One that has ended before the signal does nothing more.
        if (random.chance(0.5) && !finished) this.#execute(run);
        finish(1, STATUS_CANCELLED);
      });
    if (random.chance(this.faults.hang)) {
      // A hanging start may still have brought the service up.
      if (run.operation === 'start' && random.chance(0.5))
        this.#later(generation, 5, () =>
          isDynamicResource(run) ? this.dynamicResources.execute(run) : this.#activate(run.resource),
        );
      queue.after(run.timeoutMs, () => finish(1, STATUS_TIMEOUT));
      return;
    }
    const meanMs = random.chance(this.slow) ? SLOW_MS : this.faults.meanDelayMs;
    const delayMs = Math.min(durationMs ?? 1 + random.exponential(meanMs), run.timeoutMs - 1);
    this.#later(generation, delayMs, () => {
      if (finished) return;
      const rcCode = this.#execute(run);
      finish(random.chance(this.faults.garbage) ? random.pick(GARBAGE) : rcCode, STATUS_DONE);
    });
  }

  cancel(runId: number): void {
    const end = this.#running.get(runId);
    if (end) this.#later(this.#daemonGeneration, 1 + this.#options.random.exponential(50), end);
  }

  /** Activates a service that was live-migrated from another host. */
  arrived(resource: string): void {
    this.#activate(resource);
  }

  /** Drops the runs in flight when the daemon dies. Services keep running. */
  daemonDied(): void {
    this.#daemonGeneration++;
    this.#running.clear();
    this.monitoredAtMs.clear();
    this.dynamicResources.daemonDied();
    this.dlm?.daemonDied();
  }

  powerLost(): void {
    this.daemonDied();
    this.dynamicResources.powerLost();
    this.behavior?.powerLost();
    this.dlm?.powerLost();
    for (const resource of [...this.#active]) this.#deactivate(resource);
  }

  /** Crashes a service. Returns false if it was not active. */
  crash(resource: string): boolean {
    if (!this.#active.has(resource)) return false;
    this.#deactivate(resource);
    return true;
  }

  /** Returns what the executor reports if the agent of a run is missing or broken. */
  #resultOfUnusableAgent({ resource, type, operation }: AgentRun) {
    const isJudged = operation !== 'meta-data' && operation !== 'notify';
    if (this.uninstalled.has(resource)) {
      const fault = { notExecuted: true, ...(isJudged && { agentFault: 'missing' as const }) };
      return { rcCode: OCF_NOT_INSTALLED, opStatus: STATUS_NOT_INSTALLED, ...fault };
    }
    if (!this.brokenAgents.has(type)) return undefined;
    const fault = { notExecuted: true, agentFault: 'broken' as const, exitReason: `${type}: Syntax error` };
    return { rcCode: SHELL_SYNTAX_ERROR, opStatus: STATUS_DONE, ...(isJudged && fault) };
  }

  #later(generation: number, delayMs: number, action: () => void): void {
    this.#options.queue.after(delayMs, () => {
      if (generation === this.#daemonGeneration) action();
    });
  }

  #printMetadata(run: AgentRun, print: (output: string) => void): void {
    const { random } = this.#options;
    this.#later(this.#daemonGeneration, 1 + random.exponential(this.faults.meanDelayMs), () => {
      const noise = random.chance(this.faults.garbage);
      print(noise ? NOISE.slice(0, random.integer(0, NOISE.length)) : metadataOf(run));
    });
  }

  #execute(run: AgentRun): number {
    const { random } = this.#options;
    if (isDynamicResource(run)) return this.#executeDynamic(run);
    const rcCode = this.behavior?.execute(run);
    if (rcCode !== undefined) return rcCode;
    switch (run.operation) {
      case 'start':
        if (random.chance(this.faults.startFailure)) return 1;
        this.#activate(run.resource);
        return 0;
      case 'stop':
        if (random.chance(this.faults.stopFailure)) return 1;
        if (this.isActive(run.resource) && run.resource !== DATABASE && random.chance(this.faults.stopLie))
          this.#hide(run.resource);
        else if (this.crash(run.resource))
          this.#options.observer.stoppedByAgent(this.#options.host, run.resource);
        if (run.resource === DATABASE) this.#deactivate(PROMOTED_DATABASE);
        return 0;
      case 'promote':
        if (!this.isActive(run.resource) || random.chance(this.faults.startFailure)) return 1;
        this.#activate(PROMOTED_DATABASE);
        return this.promotionCode;
      case 'reload':
      case 'setup':
        // Like that of Debian's nginx agent, a reload starts a service that is not running.
        this.#activate(run.resource);
        return 0;
      case 'demote':
        if (random.chance(this.faults.stopFailure)) return 1;
        this.#deactivate(PROMOTED_DATABASE);
        return 0;
      case 'migrate_to':
        return this.#migrateTo(run);
      case 'migrate_from':
        return this.#migrateFrom(run);
      case 'monitor':
        if (this.#active.has(run.resource) && random.chance(this.faults.monitorFailure)) return 1;
        if (!this.#active.has(run.resource) && random.chance(this.faults.monitorLie)) {
          this.#options.observer.lied(this.#options.host, run.resource);
          return 0;
        }
        if (!this.isActive(run.resource)) return OCF_NOT_RUNNING;
        return run.resource === DATABASE && this.isActive(PROMOTED_DATABASE) ? OCF_PROMOTED : 0;
      default:
        return 0;
    }
  }

  #executeDynamic(run: AgentRun): number {
    const { startFailure, stopFailure, monitorFailure } = this.faults;
    const chances: Record<string, number> = {
      start: startFailure,
      stop: stopFailure,
      monitor: monitorFailure,
    };
    return this.#options.random.chance(chances[run.operation] ?? 0) ? 1 : this.dynamicResources.execute(run);
  }

  /** Simulates `migrate_to`. Unless `lifelike` is set, the service runs nowhere until `migrate_from`. */
  #migrateTo({ resource, attributes }: AgentRun): number {
    const { random, migrating, extras } = this.#options;
    if (!this.#active.has(resource) || random.chance(this.faults.stopFailure)) return 1;
    if (extras.lifelike) {
      if (!this.#options.arrive(resource, attributes.CRM_meta_migrate_target ?? '')) return 1;
      this.#deactivate(resource);
      return 0;
    }
    migrating.add(resource);
    this.#deactivate(resource);
    return 0;
  }

  /** Simulates `migrate_from`, which succeeds only after a `migrate_to`. */
  #migrateFrom({ resource }: AgentRun): number {
    const { random, migrating, extras } = this.#options;
    if (extras.lifelike)
      return this.#active.has(resource) && !random.chance(this.faults.startFailure) ? 0 : 1;
    if (!migrating.delete(resource) || random.chance(this.faults.startFailure)) return 1;
    this.#activate(resource);
    return 0;
  }

  #hide(resource: string): void {
    if (this.#hidden.has(resource)) return;
    this.#hidden.add(resource);
    this.#options.observer.lied(this.#options.host, resource);
    this.#options.observer.stopped(this.#options.host, resource);
  }

  /** Reports that a monitor found a hidden instance. Does nothing if the monitor's success was false. */
  #find(resource: string): void {
    if (this.#hidden.delete(resource)) this.#options.observer.found(this.#options.host, resource);
  }

  #activate(resource: string): void {
    if (this.#hidden.delete(resource)) this.#options.observer.started(this.#options.host, resource);
    if (this.#active.has(resource)) return;
    this.#active.add(resource);
    this.#options.observer.started(this.#options.host, resource);
  }

  #deactivate(resource: string): void {
    if (!this.#active.delete(resource) || this.#hidden.delete(resource)) return;
    this.#options.observer.stopped(this.#options.host, resource);
  }
}
