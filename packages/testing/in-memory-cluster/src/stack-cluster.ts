import { OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { CrmCluster, FENCING, NODES } from './crm-cluster.ts';
import type { InMemoryHost } from './in-memory-host.ts';
import type { TimelessInput } from './in-memory-world.ts';

const BROKEN = { rcCode: 2, agentFault: 'broken', exitReason: 'syntax error', notExecuted: true } as const;

/** A cluster whose agents know the promoted role, and can be broken on single nodes. */
export class StackCluster extends CrmCluster {
  /** The instances whose agent cannot run, in the form `n1 web`. */
  readonly brokenAgents = new Set<string>();
  readonly #promoted = new Set<string>();
  /** The runs in progress by host and id. The constructor of the base class already feeds inputs. */
  declare runs: Map<string, AgentRun> | undefined;

  constructor(text: string, nodes = NODES) {
    super(
      `${FENCING}\nproperty fencing-timeout=2s\nrsc_defaults resource-stickiness=1 start-retry-interval=10s`,
      nodes,
    );
    const runs = new Map<string, AgentRun>();
    this.runs = runs;
    this.onRun = (host, run) => {
      runs.set(`${host} ${run.runId}`, run);
      const key = `${host} ${run.operation} ${run.resource}`;
      if (this.brokenAgents.has(`${host} ${run.resource}`)) this.faults.set(key, BROKEN.rcCode);
      else if (this.faults.get(key) === BROKEN.rcCode) this.faults.delete(key);
    };
    this.load(text, 4000);
    this.takeOperations();
  }

  override feed(host: InMemoryHost, input: TimelessInput): void {
    const run = input.kind === 'agentResult' && this.runs?.get(`${host.name} ${input.result.runId}`);
    if (input.kind !== 'agentResult' || !run) {
      super.feed(host, input);
      return;
    }
    this.runs?.delete(`${host.name} ${run.runId}`);
    const instance = `${host.name} ${run.resource}`;
    const { result } = input;
    const isDone = result.rcCode === OCF.ok || result.rcCode === OCF.degraded;
    if (isDone && run.operation === 'promote') this.#promoted.add(instance);
    if (isDone && /^(start|demote|stop)$/.test(run.operation)) this.#promoted.delete(instance);
    const isPromoted = run.operation === 'monitor' && result.rcCode === 0 && this.#promoted.has(instance);
    const change = this.brokenAgents.has(instance) ? BROKEN : isPromoted ? { rcCode: 8 } : {};
    super.feed(host, { ...input, result: { ...result, ...change } });
  }

  /** Returns the hosts on which a service is active and promoted. */
  primaries(service: string): string[] {
    return this.where(service).filter((host) => this.#promoted.has(`${host} ${service}`));
  }

  crash(host: string, service: string): void {
    this.host(host).active.delete(service);
  }

  /** Cuts a host off together with its fence device, and waits until its fencing has failed. */
  loseUnfenced(host: string): void {
    this.fenceWorks = false;
    this.isolate(host);
    this.run(15_000);
  }

  /** Returns the operations that have interrupted a service since the last call. */
  takeInterruptions(): string[] {
    return this.takeOperations().filter((line) => / (stop|demote) /.test(line) && !line.endsWith(' power'));
  }
}

/** Returns the definition of a monitored primitive. */
export function monitored(id: string, rest = ''): string {
  return `primitive ${id} ocf:test:${id} op monitor interval=1s ${rest}`;
}

/** Returns a database in the form of the examples, which prefers its primary on n1, n2 and n3 in this order. */
export function replicatedDatabase(meta = 'notify=true'): string {
  return `${monitored('db', 'op monitor interval=900ms role=Promoted')}
clone dbs db meta promotable=true ${meta}
${NODES.map((node, at) => `location db-${node} dbs rule role=Promoted ${30 - 10 * at}: #uname eq ${node}`).join('\n')}
${monitored('address')}
colocation address-with-primary inf: address dbs:Promoted
order primary-first Mandatory: dbs:promote address:start`;
}
