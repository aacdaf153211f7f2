// @module-tag system

import { ConfigurationDraft, readStatements, setClusterMaintenance } from '@holdfast/formats';
import {
  bootCluster,
  fenceDevice,
  forecastLoss,
  InMemoryWorld,
  primitive,
} from '@holdfast/in-memory-cluster';
import { changeToJson, diffConfigurations, EMPTY_CONFIGURATION } from '@holdfast/model';
import {
  type DrainAnswer,
  type DrainRequest,
  findingsToText,
  UNREADY_ATTRIBUTE,
  warningsOf,
} from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

/** Returns a cluster in which `web` runs, and the node that runs it. */
function running(names = ['n1', 'n2', 'n3'], isFenced = true) {
  const world = new InMemoryWorld();
  world.forecaster = forecastLoss;
  bootCluster(world, names);
  world.configure('n1', { resources: [...(isFenced ? [fenceDevice()] : []), primitive('web')] });
  expect(world.run(9000, () => world.where('web').length === 1)).toBe(true);
  const [host = ''] = world.where('web');
  return { world, host, other: names.find((name) => name !== host) ?? '' };
}

function send(world: InMemoryWorld, node: string, step: DrainRequest['step'], id = node) {
  const request = world.request(node, { kind: 'drain', step, id, timeoutMs: 120_000, origin: 'test' });
  world.run(25_000, () => world.answers.has(request));
  const answer = world.answers.get(request);
  return answer?.ok ? (answer.value as DrainAnswer) : undefined;
}

/** Repeats a step as the client does, and returns the last answer. */
function repeat(
  world: InMemoryWorld,
  node: string,
  step: DrainRequest['step'],
  wanted: DrainAnswer['state'],
) {
  let answer = send(world, node, step);
  for (let poll = 0; poll < 30 && answer?.state !== wanted; poll++) {
    world.run(500);
    answer = send(world, node, step);
  }
  return answer;
}

function codes(world: InMemoryWorld): string[] {
  const status = world.leader()?.node?.status();
  return status ? warningsOf(status).map(({ code }) => code) : ['NO_LEADER'];
}

describe('a drain', () => {
  test('moves the resources first, and keeps the lock until the host has rebooted', () => {
    const { world, host, other } = running();
    expect(repeat(world, host, 'acquire', 'running')?.state).toBe('running');
    expect(world.where('web')).toHaveLength(1);
    expect(world.where('web')).not.toContain(host);
    expect(send(world, host, 'acquire', 'second')?.state).toBe('refused');
    expect(send(world, host, 'rebooting')?.state).toBe('rebooting');
    world.run(70_000);
    expect(send(world, other, 'acquire')).toEqual({ state: 'queued', node: host });
    world.kill(host, true);
    world.run(5000);
    if (!world.host(host).node) world.boot(host);
    expect(repeat(world, other, 'acquire', 'running')?.state).toBe('running');
    expect(send(world, host, 'poll')?.state).toBe('completed');
  });

  test.each([true, false])('works with two nodes (fencing: %s)', (isFenced) => {
    const { world, host } = running(['n1', 'n2'], isFenced);
    expect(repeat(world, host, 'acquire', 'running')).toMatchObject({ state: 'running' });
    expect(repeat(world, host, 'exited', 'completed')).toMatchObject({ state: 'completed' });
  });

  test('is refused on a single node', () => {
    expect(send(running(['n1']).world, 'n1', 'acquire')?.state).toBe('refused');
  });

  test('waits while a service can run nowhere else, and names it', () => {
    const { world, host, other } = running(['n1', 'n2']);
    const ban = { kind: 'location', id: 'ban', resource: 'web', node: other, score: '-INFINITY' } as const;
    world.configure('n1', {
      resources: [fenceDevice(), primitive('web')],
      constraints: [{ ...ban, rules: [], sets: [] }],
    });
    world.run(1000);
    expect(repeat(world, host, 'acquire', 'moving')?.reason).toContain(`web would not run without ${host}`);
    expect(world.where('web')).toEqual([host]);
  });

  test.each([
    ['unready', 'waiting'],
    ['ahead', 'moving'],
  ] as const)('to a node that is %s is %s', (state, expected) => {
    const { world, host, other } = running(['n1', 'n2']);
    const value = findingsToText([{ resource: 'web', state, reason: 'a file differs' }]) ?? null;
    const attribute = { node: other, name: UNREADY_ATTRIBUTE, value, lifetime: 'reboot' } as const;
    world.request(other, { kind: 'attribute', ...attribute, origin: 'test' });
    world.run(3000);
    expect(repeat(world, host, 'acquire', 'moving')?.state).toBe(expected);
  });

  test('that has timed out cannot be cleared while its command runs', () => {
    const { world, host, other } = running();
    repeat(world, host, 'acquire', 'running');
    while (send(world, host, 'poll')?.state === 'running') world.run(2000);
    expect(send(world, other, 'clear')).toMatchObject({ state: 'refused', node: host });
    expect(send(world, host, 'exited')?.state).toBe('failed');
    expect(send(world, other, 'clear')?.state).toBe('none');
  });

  test('that waits for a reboot can be cleared only on its own node', () => {
    const { world, host, other } = running();
    repeat(world, host, 'acquire', 'running');
    send(world, host, 'rebooting');
    expect(send(world, other, 'clear')?.state).toBe('rebooting');
    expect(send(world, host, 'clear', 'clear')?.state).toBe('none');
  });

  test('whose client vanishes stops all others until it is cleared', () => {
    const { world, host, other } = running();
    repeat(world, host, 'acquire', 'running');
    expect(send(world, other, 'clear')?.state).toBe('running');
    expect(world.run(65_000, () => codes(world).includes('DRAIN_FAILED'))).toBe(true);
    expect(send(world, other, 'acquire')).toMatchObject({ state: 'failed', node: host });
    expect(send(world, other, 'clear')?.state).toBe('none');
    expect(repeat(world, other, 'acquire', 'running')?.state).toBe('running');
  });
});

describe('a drain gives the node back', () => {
  const lock = (world: InMemoryWorld) => codes(world).filter((code) => /DRAIN|NO_LEADER/.test(code));
  const DUMMY = 'ocf:test:Dummy op monitor interval=1s';

  test.each([
    ['a primitive', '', 'web', false],
    ['a member of a group', `primitive last ${DUMMY}\ngroup site web last`, 'last', false],
    ['a primitive, under a new leader', '', 'web', true],
  ])('if %s starts nowhere else', (_name, statements, broken, changesLeader) => {
    const { world, host } = running();
    const before = { ...EMPTY_CONFIGURATION, resources: [primitive('web')] };
    const draft = new ConfigurationDraft(before);
    draft.update(readStatements(statements));
    const change = changeToJson(diffConfigurations(before, draft.configuration()));
    world.request('n1', { kind: 'change', change, origin: 'test' });
    world.run(3000);
    for (const name of world.hosts.keys()) if (name !== host) world.faults.set(`${name} start ${broken}`, 1);
    if (changesLeader) world.slow.set(`${host} stop web`, 6000);
    expect(repeat(world, host, 'acquire', 'moving')?.state).toBe('moving');
    if (changesLeader) {
      const { name } = world.leader() ?? { name: '' };
      world.rebootMs = 500;
      world.kill(name, false);
      world.boot(name);
    }
    const answer = repeat(world, host, 'acquire', 'refused');
    expect(answer?.reason).toContain(`${broken} cannot run on another node`);
    world.run(3000);
    expect([world.where('web'), world.where(broken), lock(world)]).toEqual([[host], [host], []]);
    expect(send(world, host, 'acquire')?.state).toBe('refused');
  });

  test('if the moved instance of a clone starts nowhere else', () => {
    const { world } = running();
    const draft = new ConfigurationDraft(EMPTY_CONFIGURATION);
    draft.update(readStatements(`primitive cache ${DUMMY}\nclone caches cache meta clone-max=2`));
    const change = changeToJson(diffConfigurations(EMPTY_CONFIGURATION, draft.configuration()));
    world.request('n1', { kind: 'change', change, origin: 'test' });
    world.run(3000);
    const hosts = world.where('cache');
    const [host = ''] = hosts;
    for (const name of world.hosts.keys())
      if (!hosts.includes(name)) world.faults.set(`${name} start cache`, 1);
    expect(repeat(world, host, 'acquire', 'refused')?.reason).toContain('cache cannot run on another node');
    world.run(3000);
    expect([world.where('cache'), lock(world)]).toEqual([hosts, []]);
  });

  test('if no other instance can be promoted', () => {
    const { world } = running();
    const draft = new ConfigurationDraft(EMPTY_CONFIGURATION);
    const roles = ['n1', 'n2', 'n3'].map((name) => `location on-${name} dbs role=Promoted 10: ${name}`);
    draft.update(
      readStatements([`primitive db ${DUMMY}`, 'clone dbs db meta promotable=true', ...roles].join('\n')),
    );
    world.configure('n1', draft.configuration());
    for (const node of world.hosts.keys())
      world.request('n1', {
        kind: 'attribute',
        node,
        name: 'master-db',
        value: '5',
        lifetime: 'forever',
        origin: 'test',
      });
    const primary = () =>
      world
        .leader()
        ?.node?.status()
        ?.resources.flatMap(({ copies = [] }) => copies)
        .find(({ role }) => role === 'Promoted')?.node;
    expect(world.run(9000, () => primary() !== undefined)).toBe(true);
    const host = primary() ?? '';
    for (const name of world.hosts.keys()) if (name !== host) world.faults.set(`${name} promote db`, 1);
    expect(repeat(world, host, 'acquire', 'refused')?.reason).toContain('db cannot');
    expect(lock(world)).toEqual([]);
  });

  test('if another node cancels it, and its client cannot begin again', () => {
    const { world, host, other } = running();
    repeat(world, host, 'acquire', 'moving');
    expect(send(world, other, 'clear')).toMatchObject({ state: 'none', cancelled: [host] });
    expect(repeat(world, host, 'acquire', 'running')?.state).toBe('refused');
    expect(lock(world)).toEqual([]);
  });

  test('if it is cancelled while it waits', () => {
    const { world, host, other } = running(['n1', 'n2']);
    world.faults.set(`${host} start more`, 6).set(`${other} start more`, 6);
    world.configure('n1', { resources: [primitive('more')] });
    world.run(2000);
    expect(send(world, host, 'acquire')?.state).toBe('waiting');
    expect(send(world, other, 'clear')?.cancelled).toEqual([host]);
    expect(send(world, host, 'acquire')?.state).toBe('refused');
  });

  test.each([
    ['acquire', 'clear'],
    ['clear', 'acquire'],
  ] as const)('or runs its command, but not both, if %s and %s cross', (...steps) => {
    const { world, host } = running();
    repeat(world, host, 'acquire', 'moving');
    world.run(3000);
    const requests = steps.map((step) =>
      world.request(host, { kind: 'drain', step, id: host, origin: 'test' }),
    );
    world.run(1000);
    const states = requests.map((each) => (world.answers.get(each) as { value: DrainAnswer }).value.state);
    expect(states).toEqual(steps[0] === 'acquire' ? ['running', 'running'] : ['none', 'refused']);
  });
});

test('a timed maintenance is ended by the next leader', () => {
  const { world } = running();
  world.run(1000);
  const wallMs = 1_900_000_000_000 + world.nowMs;
  const draft = new ConfigurationDraft(EMPTY_CONFIGURATION);
  setClusterMaintenance(draft, true, new Date(wallMs + 30_000).toISOString());
  world.configure('n1', { options: draft.configuration().options });
  world.run(2000);
  world.kill(world.leader()?.name ?? '', false);
  world.run(15_000);
  expect(codes(world)).toEqual(expect.arrayContaining(['CLUSTER_MAINTENANCE', 'MAINTENANCE_ENDS']));
  world.run(20_000);
  expect(codes(world).filter((code) => /MAINTENANCE|NO_LEADER/.test(code))).toEqual([]);
});
