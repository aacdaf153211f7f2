import { monitored, replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { OCF, OP_STATUS } from '@holdfast/model';
import type { ActionOutcome, AgentRun } from '@holdfast/ports';
import type { ApiRequest } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

type Request = Extract<ApiRequest, { kind: 'resourceAction' }>;

const DONE = { rcCode: OCF.ok, opStatus: OP_STATUS.done };
const on = (node: string) => `location place web 100: ${node}`;
const withWeb = (rest = '') => new StackCluster(`${monitored('web', rest)}\n${on('n2')}`);

/** Requests an action, and returns a function that waits for its outcome. */
function begin(
  cluster: StackCluster,
  line: `${string} ${Request['action']} ${string}`,
  more: Partial<Request> = {},
): () => ActionOutcome {
  const [node, action, id] = line.split(' ') as [string, Request['action'], string];
  const resource = { id, class: 'ocf', provider: 'test', type: id };
  const request = { kind: 'resourceAction', action, resource, attributes: {}, timeoutMs: 60_000 } as const;
  const requestId = cluster.request(node, { ...request, ...more });
  return () => {
    cluster.run(60_000, () => cluster.answers.has(requestId));
    const response = cluster.answers.get(requestId);
    if (!response?.ok) throw new Error(`${line} got ${JSON.stringify(response)}`);
    return response.value as ActionOutcome;
  };
}

const act = (...args: Parameters<typeof begin>) => begin(...args)();

function watchRuns(cluster: StackCluster, listener: (host: string, run: AgentRun) => void): void {
  const { onRun } = cluster;
  cluster.onRun = (host, run) => {
    listener(host, run);
    onRun(host, run);
  };
}

describe.each(['reload', 'setup'] as const)('%s by hand', (action) => {
  test('runs only where the instance does, and its failure is none of the resource', () => {
    const cluster = withWeb();
    expect(act(cluster, `n1 ${action} web`)).toEqual({ refusal: 'notRunning' });
    cluster.faults.set(`n2 ${action} web`, OCF.notRunning);
    expect(act(cluster, `n2 ${action} web`)).toMatchObject({ rcCode: OCF.notRunning });
    cluster.run(3000);
    expect([cluster.takeOperations(), cluster.status().failures]).toEqual([[`n2 ${action} web`], []]);
  });

  test('is refused during a stop', () => {
    const cluster = withWeb();
    cluster.slow.set('n2 stop web', 2000);
    cluster.load(on('n3'), 500);
    expect(act(cluster, `n2 ${action} web`)).toEqual({ refusal: 'busy' });
  });

  test('is refused if the monitor ahead of it finds the instance stopped', () => {
    const cluster = withWeb();
    cluster.slow.set('n2 monitor web', 5000);
    cluster.run(1500);
    const outcome = begin(cluster, `n2 ${action} web`);
    cluster.crash('n2', 'web');
    expect(outcome()).toEqual({ refusal: 'notRunning' });
  });

  test('is refused on the source of a finished migration', () => {
    const cluster = withWeb('meta allow-migrate=true');
    cluster.slow.set('n3 migrate_from web', 3000);
    cluster.load(on('n3'), 1000);
    expect(act(cluster, `n2 ${action} web`)).toEqual({ refusal: 'notRunning' });
  });

  test('is cancelled by a stop, and one that waits behind it is refused', () => {
    const cluster = withWeb();
    cluster.slow.set(`n2 ${action} web`, 50_000);
    const outcomes = [begin(cluster, `n2 ${action} web`), begin(cluster, `n2 ${action} web`)];
    cluster.load(on('n3'), 1000);
    expect(cluster.where('web')).toEqual(['n3']);
    expect(outcomes.map((each) => each())).toMatchObject([
      { opStatus: OP_STATUS.cancelled },
      { refusal: 'busy' },
    ]);
  });

  test('gets the parameters of the start, and applies no others', () => {
    const cluster = withWeb('params port=80');
    cluster.load(monitored('web', 'params port=81 meta is-managed=false'));
    const given: unknown[] = [];
    watchRuns(cluster, (_, { operation, attributes }) => operation === action && given.push(attributes));
    act(cluster, `n2 ${action} web`, { attributes: { port: '81' }, arguments: { step: 'login' } });
    expect(given).toMatchObject([{ port: '80', step: 'login' }]);
    cluster.takeOperations();
    cluster.load(monitored('web', 'params port=81'));
    expect(cluster.takeOperations()).toEqual(['n2 stop web', 'n2 start web']);
  });

  test('works for an instance that was demoted', () => {
    const cluster = new StackCluster(replicatedDatabase());
    cluster.load('location move dbs role=Promoted 1000: n2', 4000);
    expect(act(cluster, `n1 ${action} db`)).toMatchObject(DONE);
  });

  test('works without quorum only if the others must fence the node first', () => {
    const cluster = withWeb();
    cluster.loseUnfenced('n2');
    expect(act(cluster, `n2 ${action} web`)).toMatchObject(DONE);

    const other = withWeb();
    other.load('property no-quorum-policy=stop no-quorum-delay=60s');
    other.loseUnfenced('n2');
    expect([other.where('web'), act(other, `n2 ${action} web`)]).toEqual([['n2'], { refusal: 'noLease' }]);
  });
});

describe('the preparation of a host for a new resource', () => {
  test('is refused for a resource that exists, even where it is stopped', () => {
    expect(act(withWeb(), 'n1 prepare web')).toEqual({ refusal: 'inUse' });
  });

  test('leaves no history, so that the resource is probed when it is added', () => {
    const cluster = withWeb();
    expect(act(cluster, 'n3 prepare pg')).toMatchObject(DONE);
    cluster.host('n3').active.add('pg');
    cluster.load(monitored('pg'));
    expect([cluster.takeOperations(), cluster.where('pg')]).toEqual([['n3 setup pg'], ['n3']]);
  });
});

describe('a start by hand', () => {
  const unmanaged = () => {
    const cluster = withWeb('meta target-role=Stopped');
    cluster.load(monitored('web', 'meta is-managed=false'));
    return cluster;
  };

  test('begins only once the log names its node, and the cluster then knows the instance', () => {
    const cluster = unmanaged();
    let owners: string[] = [];
    watchRuns(cluster, (_, { operation }) => {
      if (operation === 'start') owners = cluster.ownershipRecords();
    });
    expect(act(cluster, 'n3 start web')).toMatchObject(DONE);
    cluster.run(2000);
    expect([owners, cluster.resource('web')?.nodes]).toEqual([['web@n3'], ['n3']]);
    cluster.load(monitored('web'), 3000);
    expect(cluster.takeOperations()).toEqual(['n3 start web', 'n3 stop web', 'n2 start web']);
  });

  test('on two nodes at once runs on one at most', () => {
    const cluster = unmanaged();
    const outcomes = [begin(cluster, 'n2 start web'), begin(cluster, 'n3 start web')].map((each) => each());
    cluster.run(3000);
    expect(outcomes).toContainEqual({ refusal: 'ownedElsewhere' });
    expect(cluster.ownershipRecords()).toEqual(cluster.where('web').map((node) => `web@${node}`));
  });

  test('is refused while another node owns the instance, or without a lease, unless it is forced', () => {
    const cluster = withWeb();
    expect(act(cluster, 'n3 start web')).toEqual({ refusal: 'ownedElsewhere' });
    cluster.loseUnfenced('n3');
    expect(act(cluster, 'n3 start web')).toEqual({ refusal: 'noLease' });
    expect(act(cluster, 'n3 start web', { isForced: true })).toMatchObject(DONE);
  });

  test('is undone if the configuration stops the resource', () => {
    const cluster = withWeb('meta target-role=Stopped');
    expect(act(cluster, 'n3 start web')).toMatchObject(DONE);
    cluster.run(2000);
    expect([cluster.takeOperations(), cluster.ownershipRecords()]).toEqual([
      ['n3 start web', 'n3 stop web'],
      [],
    ]);
  });

  test('that fails counts no failure, and releases its record', () => {
    const cluster = withWeb('meta target-role=Stopped');
    cluster.faults.set('n3 start web', OCF.error);
    expect(act(cluster, 'n3 start web')).toMatchObject({ rcCode: OCF.error });
    cluster.run(2000);
    expect([cluster.status().failures, cluster.ownershipRecords()]).toEqual([[], []]);
  });
});

test('a promotion by hand is refused beside a primary, and recorded after its demotion', () => {
  const cluster = new StackCluster(replicatedDatabase());
  cluster.maintenance(true);
  expect(act(cluster, 'n2 promote db')).toEqual({ refusal: 'ownedElsewhere' });
  expect(act(cluster, 'n1 demote db')).toMatchObject(DONE);
  cluster.run(1000);
  expect(act(cluster, 'n2 promote db')).toMatchObject(DONE);
  cluster.run(1000);
  expect(cluster.ownershipRecords().filter((each) => /promoted/i.test(each))).toEqual([
    expect.stringMatching(/@n2$/),
  ]);
});

test.each([false, true])(
  'a start by hand does not make a primary count as a replica (forced: %s)',
  (isForced) => {
    const cluster = new StackCluster(replicatedDatabase());
    cluster.slow.set('n1 start db', 3000);
    const outcome = begin(cluster, 'n1 start db', { isForced });
    cluster.load('location other address 1: n3', 1000);
    expect(cluster.resource('db')?.role).toBe('Promoted');
    expect(outcome()).toMatchObject(isForced ? DONE : { refusal: 'active' });
  },
);

test('a stop by hand that fails costs no node, and the instance is monitored again', () => {
  const cluster = withWeb();
  cluster.faults.set('n2 stop web', OCF.error);
  expect(act(cluster, 'n2 stop web')).toMatchObject({ rcCode: OCF.error });
  cluster.faults.clear();
  cluster.run(3000);
  expect([cluster.takeOperations(), cluster.fenceRuns]).toEqual([['n2 stop web'], []]);
  cluster.crash('n2', 'web');
  cluster.run(5000);
  expect(cluster.where('web')).toHaveLength(1);
});

test('a reload in maintenance is refused unless a probe finds the service, because it may have been moved by hand', () => {
  const cluster = withWeb();
  cluster.load('property maintenance-mode=true', 2000);
  expect(act(cluster, 'n2 reload web')).toMatchObject(DONE);
  cluster.takeOperations();
  cluster.host('n2').active.delete('web');
  expect(act(cluster, 'n2 reload web')).toEqual({ refusal: 'notRunning' });
  cluster.run(2000);
  expect([cluster.takeOperations(), cluster.status().failures]).toEqual([[], []]);
});

test('a reload fails with its probe, which is no failure of the resource', () => {
  const cluster = withWeb();
  cluster.load('property maintenance-mode=true', 2000);
  cluster.takeOperations();
  cluster.faults.set('n2 monitor web', OCF.error);
  expect(act(cluster, 'n2 reload web')).toMatchObject({ rcCode: OCF.error });
  expect([cluster.takeOperations(), cluster.status().failures]).toEqual([[], []]);
});

test.each([
  ['ocf:heartbeat:nginx', ['monitor', 'reload']],
  ['ocf:holdfast:postgres', ['reload']],
  ['systemd:nginx', ['reload']],
])('a reload of %s runs %j, because a probe disturbs a unit or a database', (agent, expected) => {
  const cluster = new StackCluster(`primitive web ${agent} op monitor interval=1h\n${on('n2')}`);
  const [kind = '', provider = '', type] = agent.split(':');
  const resource = { id: 'web', class: kind, ...(type ? { provider, type } : { type: provider }) };
  const operations: string[] = [];
  watchRuns(cluster, (_, { operation, resource }) => resource === 'web' && operations.push(operation));
  expect(act(cluster, 'n2 reload web', { resource })).toMatchObject(DONE);
  expect(operations).toEqual(expected);
});
