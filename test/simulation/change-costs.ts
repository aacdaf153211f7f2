import { forecastLoss } from '@holdfast/in-memory-cluster';
import { ClusterNode, type NodeInput } from '@holdfast/node';
import type { ApiRequest, Envelope, PeerMessage } from '@holdfast/protocol';
import type { Scenario } from '@holdfast/simulator';
import { nodesWith } from './large-cluster.ts';

/** The cost of some work, summed over all nodes. */
export interface Cost {
  /** The bytes of messages and gossip, counted once for each receiver. Heartbeats and leases are left out. */
  readonly bytes: number;
  /** The CPU time of the node cores. */
  readonly cpuMs: number;
}

/** Twice the interval at which the leader repeats its status, so that idle windows cost the same. */
const WINDOW_MS = 10_000;
const PERIODIC: ReadonlySet<unknown> = new Set(['heartbeat', 'heartbeat-reply', 'lease', 'leaseAsk']);

/** A change. `begin` may be called again once all other changes have run, in order. */
interface Change {
  /** Brings about the state that the change needs. Its cost does not count. */
  readonly prepare?: (scenario: Scenario) => void;
  readonly begin: (scenario: Scenario) => void;
}

const lastNode = ({ world }: Scenario) => world.design.hostNames.at(-1) as string;

const CHANGES: Readonly<Record<string, Change>> = {
  'a resource fails and is restarted': {
    begin: (scenario) => {
      const services = [...scenario.world.services.values()];
      const node = scenario.world.design.hostNames.find((name) =>
        scenario.world.services.get(name)?.crash('address'),
      );
      request(scenario, { kind: 'fail', resource: 'address', node: node ?? '', origin: 'test' });
      until(scenario, 'the restart', () => services.some((each) => each.isActive('address')));
    },
  },
  'the configuration changes': {
    begin: (scenario) => {
      const pairs = [{ id: 'note-text', name: 'note', value: String(scenario.nowMs) }];
      const entity = { kind: 'resource-defaults', value: { id: 'note', rules: [], pairs } };
      request(scenario, {
        kind: 'change',
        change: { operations: [{ kind: 'put', entity }] },
        origin: 'test',
      });
    },
  },
  'a non-voting node is lost': {
    begin: (scenario) => {
      const { world } = scenario;
      const before = world.fencing.executed;
      world.broken.add(lastNode(scenario));
      world.powerOff(lastNode(scenario), 'test');
      until(scenario, 'the fencing', () => world.fencing.executed > before);
    },
  },
  'a node joins': {
    prepare: (scenario) => {
      request(scenario, { kind: 'removeMember', node: lastNode(scenario), origin: 'test' });
      scenario.world.host(lastNode(scenario)).replaceDisk();
      scenario.world.broken.clear();
      scenario.run(WINDOW_MS / 2);
    },
    begin: (scenario) => {
      scenario.join(lastNode(scenario), 'n1');
      until(
        scenario,
        'the join',
        () => scenario.world.host(lastNode(scenario)).node?.inspect().authority === true,
      );
    },
  },
};

/** Makes each kind of change in a settled cluster, with forecasts on, and returns its cost above the idle cost. */
export function measureChanges(scenario: Scenario): Map<string, Cost> {
  scenario.world.computeForecast = forecastLoss;
  const costs = new Map<string, Cost>();
  // The first forecast starts only with a change.
  CHANGES['the configuration changes']?.begin(scenario);
  scenario.run(WINDOW_MS);
  for (const [name, { prepare, begin }] of Object.entries(CHANGES)) {
    prepare?.(scenario);
    const busy = measureWindow(scenario, begin);
    const idle = measureWindow(scenario);
    costs.set(name, { bytes: busy.bytes - idle.bytes, cpuMs: busy.cpuMs - idle.cpuMs });
  }
  scenario.world.computeForecast = undefined;
  return costs;
}

/** Runs the cluster for `WINDOW_MS`, starting with `begin`. */
function measureWindow(scenario: Scenario, begin?: (scenario: Scenario) => void): Cost {
  const cost = { bytes: 0, cpuMs: 0 };
  const endMs = scenario.nowMs + WINDOW_MS;
  const { step } = ClusterNode.prototype;
  ClusterNode.prototype.step = function (this: ClusterNode, input) {
    cost.bytes += bytesOf(input);
    const startMs = cpuTimeMs();
    const outputs = step.call(this, input);
    cost.cpuMs += cpuTimeMs() - startMs;
    return outputs;
  };
  try {
    begin?.(scenario);
    scenario.run(endMs - scenario.nowMs);
  } finally {
    ClusterNode.prototype.step = step;
  }
  const [finding] = scenario.world.checkers.findings;
  if (finding) throw new Error(`${finding.checker}: ${finding.message}`);
  return cost;
}

/** Unlike the elapsed time, this does not depend on what else the host is doing. */
function cpuTimeMs(): number {
  // The kernel updates the time of a running thread only at a tick, or when that of the whole process is read.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

function bytesOf(input: NodeInput): number {
  if (input.kind === 'gossip') return JSON.stringify(input.payload).length;
  if (input.kind !== 'message') return 0;
  const parts = (input.message as Envelope).parts.filter((part) => !isPeriodic(part));
  return parts.length === 0 ? 0 : JSON.stringify({ ...(input.message as Envelope), parts }).length;
}

function isPeriodic(part: PeerMessage): boolean {
  const hasType = part.kind === 'membership' || part.kind === 'consensus';
  return PERIODIC.has(hasType ? (part.body as { readonly type: string }).type : part.kind);
}

function request(scenario: Scenario, what: ApiRequest): void {
  let isDone = false;
  scenario.world.request(nodesWith(scenario, 'leader')[0] ?? '', what, (response) => {
    if (!response.ok) throw new Error(response.error.message);
    isDone = true;
  });
  until(scenario, `the request ${what.kind}`, () => isDone);
}

function until(scenario: Scenario, what: string, isDone: () => boolean): void {
  scenario.run(WINDOW_MS / 2, isDone);
  if (!isDone()) throw new Error(`${what} did not finish`);
}
