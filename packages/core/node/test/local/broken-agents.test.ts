import { assess } from '@holdfast/health';
import {
  CrmCluster,
  FENCING,
  type InMemoryHost,
  NODES,
  type TimelessInput,
} from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const ERROR = '/agents/App exited with 2: 9: Syntax error: end of file unexpected';
const dummy = (id: string) => `primitive ${id} ocf:test:Dummy op monitor interval=1s`;
const app = (rest = '') => `primitive app ocf:test:App op monitor interval=1s ${rest}`;
const site = (rest?: string) =>
  `${dummy('disk')}\n${app(rest)}\n${dummy('vip')}\ngroup site disk app vip\nlocation near site 100: n3`;

/** A cluster in which the agent of `app` cannot run on the broken nodes. */
class WithBrokenAgent extends CrmCluster {
  readonly broken = new Set<string>();
  /** The runs that were begun with the broken agent. The constructor of the cluster already feeds inputs. */
  declare failing: Set<string> | undefined;

  #promoted: string | undefined;

  constructor(text = site()) {
    super(FENCING);
    const failing = new Set<string>();
    this.failing = failing;
    this.onRun = (host, { type, operation, resource, runId }) => {
      if (type !== 'App') return;
      const key = `${host} ${operation} ${resource}`;
      if (operation === 'promote') this.#promoted = host;
      if (this.broken.has(host)) {
        this.faults.set(key, 2);
        failing.add(`${host} ${runId}`);
      } else if (operation === 'monitor' && host === this.#promoted) this.faults.set(key, 8);
      else this.faults.delete(key);
    };
    this.load(text);
    this.takeOperations();
  }

  override feed(host: InMemoryHost, input: TimelessInput): void {
    if (input.kind !== 'agentResult' || !this.failing?.delete(`${host.name} ${input.result.runId}`))
      super.feed(host, input);
    else {
      const fault = { rcCode: 2, agentFault: 'broken', exitReason: ERROR, notExecuted: true } as const;
      super.feed(host, { ...input, result: { ...input.result, ...fault } });
    }
  }

  breakOn(...nodes: string[]): this {
    for (const node of nodes) this.broken.add(node);
    return this;
  }

  repair(): void {
    this.broken.clear();
    this.run(7000);
  }

  stateOf(id: string): string | undefined {
    return assess(this.status()).wanted.find(({ report }) => report.id === id)?.state;
  }

  get warnings(): string[] {
    return warningsOf(this.status()).flatMap(({ code, fact }) =>
      code === 'AGENT_BROKEN' ? (fact ?? '') : [],
    );
  }

  expectRecovered(): void {
    expect([this.stateOf('app'), this.warnings, this.status().failures]).toEqual(['running', [], []]);
    expect(this.fenceRuns).toEqual([]);
  }
}

describe('an agent that can no longer run', () => {
  test.each(['', 'on-fail=fence op stop on-fail=fence', 'meta migration-threshold=1'])(
    'leaves its service and its group running, and resumes after the repair (%s)',
    (options) => {
      const cluster = new WithBrokenAgent(site(options)).breakOn(...NODES);
      cluster.run(20_000);
      expect(['disk', 'app', 'vip'].map((id) => cluster.stateOf(id))).toEqual([
        'running',
        'unknown',
        'running',
      ]);
      expect(cluster.warnings).toEqual([`The agent of app cannot run on n3: ${ERROR}.`]);
      cluster.repair();
      cluster.expectRecovered();
      expect(cluster.takeOperations()).toEqual([]);
    },
  );

  test('keeps what the service depends on from stopping, and the move happens after the repair', () => {
    const cluster = new WithBrokenAgent().breakOn('n3');
    cluster.run(2000);
    cluster.load('node n3 attributes standby=on', 8000);
    expect([cluster.where('disk'), cluster.where('app')]).toEqual([['n3'], ['n3']]);
    cluster.repair();
    cluster.expectRecovered();
    expect(cluster.where('vip')).toEqual([expect.stringMatching(/n1|n2/)]);
  });

  test('gets no node fenced if a stop is the first to find it', () => {
    const cluster = new WithBrokenAgent('primitive app ocf:test:App\nlocation near app 100: n3').breakOn(
      'n3',
    );
    cluster.load('location near app 100: n2', 8000);
    expect([cluster.where('app'), cluster.takeOperations()]).toEqual([['n3'], ['n3 stop app']]);
    cluster.repair();
    cluster.expectRecovered();
    expect(cluster.where('app')).toEqual(['n2']);
  });

  test('interrupts nothing when the daemon restarts', () => {
    const cluster = new WithBrokenAgent().breakOn(...NODES);
    for (const node of NODES) {
      cluster.kill(node, false);
      cluster.boot(node);
      cluster.run(8000);
    }
    expect(cluster.warnings).toEqual([`The agent of app cannot run on n1, n2, n3: ${ERROR}.`]);
    cluster.repair();
    cluster.expectRecovered();
    expect(cluster.takeOperations().filter((line) => !line.endsWith('power'))).toEqual([]);
  });

  test('leaves a primary promoted, with its address, also when the daemon restarts', () => {
    const cluster = new WithBrokenAgent(`${app('op monitor interval=900ms role=Promoted')}
clone apps app meta promotable=true
location first apps rule role=Promoted 100: #uname eq n3
location second apps rule role=Promoted 50: #uname eq n2
${dummy('vip')}
colocation with-primary inf: vip apps:Promoted
order after-primary Mandatory: apps:promote vip:start`).breakOn('n3');
    cluster.run(3000);
    cluster.kill('n3', false);
    cluster.boot('n3');
    cluster.run(8000);
    cluster.repair();
    cluster.expectRecovered();
    expect(cluster.takeOperations().filter((line) => !line.endsWith('power'))).toEqual([]);
  });

  test('restarts a service that has died meanwhile, after the repair', () => {
    const cluster = new WithBrokenAgent().breakOn('n3');
    cluster.run(2000);
    cluster.host('n3').active.delete('app');
    cluster.run(2000);
    cluster.repair();
    expect([cluster.where('app'), cluster.status().failures]).toMatchObject([['n3'], [{ failCount: 1 }]]);
  });

  test('does not hold up a failover to a node where it works, nor other resources', () => {
    const cluster = new WithBrokenAgent(
      `${site('op start on-fail=fence')}\nlocation next site 50: n2\n${dummy('other')}`,
    );
    cluster.breakOn('n3', 'n2').run(2000);
    cluster.host(cluster.where('other')[0] ?? '').active.delete('other');
    cluster.run(2000);
    expect(cluster.where('other')).toHaveLength(1);
    cluster.kill('n3', true);
    cluster.run(6000);
    expect([cluster.where('app'), cluster.where('vip')]).toEqual([['n1'], ['n1']]);
    expect(cluster.fenceRuns).toEqual([expect.stringMatching(/ n3$/)]);
  });

  test('starts a new resource once it is repaired', () => {
    const cluster = new WithBrokenAgent(dummy('other')).breakOn(...NODES);
    cluster.load(app(), 8000);
    expect([cluster.where('app'), cluster.warnings.length]).toEqual([[], 1]);
    cluster.repair();
    cluster.expectRecovered();
  });

  test('blocks only the instance of a clone on its node', () => {
    const cluster = new WithBrokenAgent(`${app()}\nclone apps app`).breakOn('n3');
    cluster.run(2000);
    cluster.host('n2').active.delete('app');
    cluster.run(3000);
    expect(cluster.takeOperations()).toEqual(['n2 stop app', 'n2 start app']);
  });
});
