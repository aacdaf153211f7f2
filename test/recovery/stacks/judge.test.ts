import { describe, expect, it } from 'vitest';
import { Circumstances, type Instance, Instances } from './circumstances.ts';
import { CONFIGURATIONS } from './configurations.ts';
import { StepJudge } from './judge.ts';
import { colocatedAfter, primitive } from './plan.ts';
import { readStack } from './services.ts';
import { STACK_CELLS, type StackCell, stackSample } from './table.ts';

/** Parses `app@n1 store@n2`. */
function instancesOf(text: string): Instance[] {
  return [...text.matchAll(/(\S+)@(\S+)/g)].map(([, id = '', node = '']) => ({ id, node }));
}

interface Story {
  readonly configuration: keyof typeof CONFIGURATIONS | readonly string[];
  readonly nodes?: readonly string[];
  readonly before: string;
  readonly crashed?: string;
  readonly stopped?: string;
  readonly started?: string;
  readonly held?: string;
  readonly stuck?: string;
  readonly unstartable?: string;
  readonly standby?: string;
  readonly hasTicket?: boolean;
}

/** Returns the symptoms of a step in which the cluster stops and then starts the given instances. */
function symptomsOf(story: Story): string[] {
  const { nodes = ['n1', 'n2', 'n3'], crashed = '', stopped = '', started = '' } = story;
  const facts = new Circumstances(nodes);
  for (const key of ['held', 'stuck', 'unstartable'] as const)
    for (const each of instancesOf(story[key] ?? '')) facts[key].add(each);
  facts.lost = [...facts.held][0]?.node;
  facts.hasTicket = story.hasTicket ?? true;
  if (story.standby) facts.standby.add(story.standby);
  const running = new Instances(instancesOf(story.before));
  const { configuration } = story;
  const statements =
    typeof configuration === 'string'
      ? CONFIGURATIONS[configuration].statements(nodes)
      : configuration.join('\n');
  const stack = readStack(statements, nodes.length);
  const judge = new StepJudge(stack, facts, () => new Instances(running));
  judge.failed(instancesOf(crashed));
  for (const each of instancesOf(crashed)) running.delete(each);
  for (const each of instancesOf(stopped)) {
    judge.saw({ kind: 'stopping', ...each });
    running.delete(each);
  }
  for (const each of instancesOf(started)) {
    running.add(each);
    judge.saw({ kind: 'started', ...each });
  }
  return [...new Set(judge.verdict().map(({ symptom }) => symptom))];
}

describe('beside a lost node', () => {
  it('a replica is promoted unless that node holds the role', () => {
    const story = { configuration: 'postgres', before: 'db@n1 db@n2' } as const;
    expect(symptomsOf({ ...story, held: 'db@n3' })).toEqual(['down']);
    expect(symptomsOf({ ...story, held: 'db@n3 db#promoted@n3' })).toEqual([]);
    expect(symptomsOf({ ...story, held: 'db@n3 db#promoted@n3', started: 'db#promoted@n1' })).toEqual([
      'twice',
    ]);
  });

  it('a dependent of what it holds keeps running, but does not start', () => {
    const story = { configuration: 'mandatory-order', before: 'app@n1', held: 'store@n3' } as const;
    expect(symptomsOf(story)).toEqual([]);
    expect(symptomsOf({ ...story, stopped: 'app@n1' })).toEqual(['sacrificed']);
    expect(symptomsOf({ ...story, crashed: 'app@n1' })).toEqual([]);
    expect(symptomsOf({ ...story, crashed: 'app@n1', started: 'app@n1' })).toEqual(['disordered']);
    expect(symptomsOf({ ...story, configuration: 'optional-order', crashed: 'app@n1' })).toEqual(['down']);
  });

  it('a provider of what it holds is restarted, but not moved', () => {
    const story = { configuration: 'mandatory-order', before: 'store@n1', held: 'app@n3' } as const;
    expect(symptomsOf({ ...story, crashed: 'store@n1' })).toEqual(['down']);
    expect(symptomsOf({ ...story, standby: 'n1' })).toEqual([]);
    expect(symptomsOf({ ...story, standby: 'n1', stopped: 'store@n1', started: 'store@n2' })).toEqual([
      'disordered',
    ]);
  });
});

describe('a group', () => {
  const story = { configuration: 'group', nodes: ['n1', 'n2'], before: 'store@n1 app@n1' } as const;

  it('must return to the node that can run all of it', () => {
    const moved = { ...story, crashed: 'store@n1', stopped: 'app@n1', started: 'store@n2' };
    expect(symptomsOf({ ...moved, unstartable: 'app@n2' })).toEqual(['down']);
    expect(symptomsOf({ ...moved, unstartable: 'app@n2', standby: 'n1' })).toEqual([]);
  });

  it('leaves a node in standby, unless a broken agent keeps it there', () => {
    expect(symptomsOf({ ...story, standby: 'n1' })).toEqual(['misplaced']);
    expect(symptomsOf({ ...story, standby: 'n1', stuck: 'store@n1' })).toEqual([]);
    expect(symptomsOf({ ...story, standby: 'n1', stuck: 'store@n1', stopped: 'app@n1' })).toEqual([
      'sacrificed',
    ]);
  });

  it('is not restarted without a cause', () => {
    expect(symptomsOf({ ...story, stopped: 'app@n1', started: 'app@n1' })).toEqual(['stopped']);
  });
});

it('a service makes room only for one that runs in its place and has no other', () => {
  const story = {
    configuration: 'anti-colocation',
    nodes: ['n1', 'n2'],
    before: 'app@n1 store@n2',
    crashed: 'store@n2',
    stopped: 'app@n1',
  } as const;
  expect(symptomsOf({ ...story, started: 'store@n1', unstartable: 'store@n2' })).toEqual([]);
  expect(symptomsOf({ ...story, started: 'store@n1' })).toEqual(['sacrificed']);
});

it('a service also makes room for one that has moved for the sake of its dependent', () => {
  const story = {
    configuration: [
      ...['store', 'app', 'mail'].map((id) => primitive(id)),
      ...colocatedAfter('app', 'store'),
      'colocation apart -inf: mail store\nlocation only mail -inf: n2',
    ],
    nodes: ['n1', 'n2'],
    before: 'mail@n1 store@n2',
    stopped: 'mail@n1 store@n2',
    started: 'store@n1 app@n1',
  } as const;
  expect(symptomsOf({ ...story, unstartable: 'app@n2' })).toEqual([]);
  expect(symptomsOf(story)).toEqual(['sacrificed']);
});

it.each([
  ['true', ['misplaced'], []],
  ['false', [], ['disordered']],
])(
  'with interleave=%s, a lost instance decides whether the clone below it leaves',
  (interleave, stays, leaves) => {
    const story = {
      configuration: [
        ...['store', 'app'].map((id) => primitive(id)),
        `clone stores store\nclone apps app meta interleave=${interleave}\norder later Mandatory: stores apps`,
      ],
      before: 'store@n1 store@n2 app@n2',
      held: 'store@n3 app@n3',
      standby: 'n1',
    };
    expect(symptomsOf(story)).toEqual(stays);
    expect(symptomsOf({ ...story, stopped: 'store@n1' })).toEqual(leaves);
  },
);

it('a primary moves without a fault only to a dependent of its clone that names no role', () => {
  const story = {
    configuration: [
      primitive('db'),
      'clone dbs db meta promotable=true',
      primitive('app'),
      'colocation with inf: app dbs',
    ],
    before: 'db@n1 db@n2 db@n3 db#promoted@n1 app@n2',
    stopped: 'db#promoted@n1',
  };
  expect(symptomsOf({ ...story, started: 'db#promoted@n2' })).toEqual([]);
  expect(symptomsOf({ ...story, started: 'db#promoted@n3' })).toEqual(['stopped']);
});

it('a provider moves for a dependent that cannot start beside it, but not for one that lacks room', () => {
  const storyWith = (room: number) => ({
    configuration: [
      `node n1 utilization memory=${room}\nnode n2 utilization memory=2`,
      ...['store', 'app'].map((id) => primitive(id, 'utilization memory=1')),
      ...colocatedAfter('app', 'store'),
    ],
    nodes: ['n1', 'n2'],
    before: 'store@n1',
  });
  expect(symptomsOf(storyWith(1))).toEqual([]);
  expect(symptomsOf({ ...storyWith(2), unstartable: 'app@n1' })).toEqual(['down']);
});

it('a group member that has died excludes its rival only while it cannot be stopped', () => {
  const story = {
    configuration: [
      ...['fs', 'db', 'batch'].map((id) => primitive(id)),
      'group shop fs db',
      'colocation apart -inf: shop batch',
    ],
    nodes: ['n1'],
    unstartable: 'fs@n1',
  };
  expect(symptomsOf({ ...story, before: '' })).toEqual(['down']);
  expect(symptomsOf({ ...story, before: '', stuck: 'db@n1' })).toEqual([]);
});

it('a broken agent does not excuse an expired ticket', () => {
  const story = {
    configuration: 'ticket',
    before: 'store@n1 app@n1',
    stuck: 'store@n1',
    stopped: 'app@n1',
  } as const;
  expect(symptomsOf({ ...story, hasTicket: false })).toEqual(['ticketless']);
});

it('the sample has every configuration and every event under every fault', () => {
  const pairsIn = (cells: readonly StackCell[]) =>
    new Set(
      cells.flatMap(({ configuration, fault, event }) => [`${configuration} ${fault}`, `${event} ${fault}`]),
    );
  expect(pairsIn(stackSample())).toEqual(pairsIn(STACK_CELLS));
});
