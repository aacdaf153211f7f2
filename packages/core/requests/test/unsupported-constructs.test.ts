// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Bundle, Configuration, Primitive } from '@holdfast/model';
import { policyAnswer } from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import type { StatusReport } from '@holdfast/protocol';
import { expect, test, vi } from 'vitest';
import { unsupportedError } from '../src/unsupported-error.ts';

// The spy lets a test store a configuration that an earlier version accepted.
vi.mock('../src/unsupported-error.ts', { spy: true });

const guest = (id: string): AttributeBlock => ({
  id,
  rules: [],
  pairs: [{ id: `${id}-pair`, name: 'remote-node', value: 'guest1' }],
});
const far: Primitive = { ...primitive('far'), provider: 'pacemaker', type: 'remote' };
const bundle: Bundle = {
  kind: 'bundle',
  id: 'box',
  meta: [],
  params: [],
  storage: [],
  container: { runtime: 'podman', attributes: { image: 'db' } },
  network: { attributes: { 'control-port': '3121' }, portMappings: [] },
  child: primitive('inner'),
};
const { class: _class, provider: _provider, type: _type, ...derived } = primitive('derived');

const CONSTRUCTS: Record<string, Partial<Configuration>> = {
  'a remote connection': { resources: [far] },
  'a remote template': {
    templates: [{ ...far, kind: 'template' }],
    resources: [{ ...derived, template: 'far' }],
  },
  'a guest node': { resources: [{ ...primitive('vm'), meta: [guest('g')] }] },
  'a guest node by reference': {
    resources: [{ ...primitive('vm'), params: [guest('g')], meta: [{ idRef: 'g', rules: [], pairs: [] }] }],
  },
  'a guest node of a group': {
    resources: [{ kind: 'group', id: 'all', meta: [guest('g')], params: [], members: [primitive('vm')] }],
  },
  'a guest node in the defaults': { resourceDefaults: [guest('g')] },
  'a remote node statement': {
    nodes: [{ id: 'r1', name: 'r1', type: 'remote', attributes: [], utilization: [] }],
  },
  'a primitive inside a bundle': { resources: [bundle] },
};

function configure(world: InMemoryWorld, configuration: Partial<Configuration>) {
  const id = world.configure('n1', configuration);
  world.run(3000);
  return world.answers.get(id);
}

test.each(Object.entries(CONSTRUCTS))(
  '%s is refused, and is ignored if it is already stored',
  (_name, construct) => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const refused = JSON.stringify(configure(world, construct));
    expect(refused).toMatch(/CONFIG_UNSUPPORTED.*non-voting node/);

    vi.mocked(unsupportedError).mockReturnValueOnce(undefined);
    expect(configure(world, construct)).toMatchObject({ ok: true });
    const agents = new Set<string>();
    world.onRun = (_host, { type }) => agents.add(type);
    const home = {
      kind: 'location',
      id: 'home',
      resource: 'web',
      node: 'n3',
      score: '100',
      sets: [],
      rules: [],
    } as const;
    const resources = [...(construct.resources ?? []), fenceDevice(), primitive('web')];
    expect(configure(world, { ...construct, resources, constraints: [home] })).toMatchObject({ ok: true });
    expect(world.where('web')).toEqual(['n3']);
    world.kill('n3', true);
    world.run(8000);
    expect(world.where('web')).toHaveLength(1);
    expect(world.fenceRuns.map((line) => line.split(' ').at(-1))).toEqual(['n3']);
    expect(agents).not.toContain('remote');
    expect(world.trail.filter((line) => /start (far|derived|guest1|box|inner)/.test(line))).toEqual([]);
    const id = world.request('n1', { kind: 'status' });
    world.run(100);
    const { warnings } = (world.answers.get(id) as { value: StatusReport }).value;
    expect(warnings.join()).toMatch(/ignores part of its configuration.*not supported/);
  },
);

test('the leader does not fence a name that is not a member', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.policy = (input) => {
    const stranger = { id: 'stranger', name: 'stranger' };
    const lost = { ...stranger, inCcm: 'false', crmd: 'offline', join: 'member', expected: 'member' };
    const nodes = [...input.configuration.nodes, { ...stranger, attributes: [], utilization: [] }];
    const states = [
      ...input.status.nodes,
      { ...lost, transientAttributes: [], resources: [], hasHistory: true },
    ];
    return policyAnswer(
      computeTransition({
        ...input,
        configuration: { ...input.configuration, nodes },
        status: { ...input.status, nodes: states },
      }),
    );
  };
  configure(world, { resources: [fenceDevice(), primitive('web')] });
  expect(world.fenceRuns).toEqual([]);
  expect(world.leader()?.logs.join()).toContain('cannot fence stranger: not a cluster node');
});
