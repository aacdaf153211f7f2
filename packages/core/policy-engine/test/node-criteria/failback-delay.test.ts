import type { ClusterInformation, Constraint, Resource } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { location } from '../constraints.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';

/** 2026-12-23 14:00 UTC. */
const NOW = 1_798_034_400;

/** Builds a cluster in which n1 rejoined `agoSeconds` ago and all resources run on n2. */
function rejoined(
  agoSeconds: number,
  init: { resources: readonly Resource[]; constraints: readonly Constraint[]; running?: readonly string[] },
): ClusterInformation {
  const ids = init.running ?? ['web'];
  const histories = (of: typeof started) => Object.fromEntries(ids.map((id) => [id, of(id)]));
  const made = cluster({
    ...init,
    nodes: [
      { name: 'n1', histories: histories(stopped) },
      { name: 'n2', histories: histories(started) },
    ],
  });
  const nodes = made.status.nodes.map((node) =>
    node.name === 'n1' ? { ...node, inCcm: String(NOW - agoSeconds) } : node,
  );
  return {
    ...made,
    header: { ...made.header, 'execution-date': String(NOW) },
    status: { ...made.status, nodes },
  };
}

const outcome = (input: ClusterInformation) => {
  const { decisions, explanation, graph } = computeTransition(input, { explain: true });
  const whyNot = explanation.flatMap(({ nodes }) => nodes.flatMap((each) => each.whyNot ?? []));
  const moves = decisions.map(({ verb, subject, toNode }) => `${verb} ${subject} ${toNode}`);
  return { moves, whyNot, recheckBy: Number(graph.header['recheck-by'] ?? 0) };
};

const WEB = primitive('web', { 'move-back-after': '10min' });
const constraints = [location('web', 'n1', '100')];

test('fails back once the preferred node has been healthy for move-back-after, and reports when', () => {
  const early = outcome(rejoined(240, { resources: [WEB], constraints }));
  expect(early.moves).toEqual([]);
  expect(early.whyNot).toEqual(['will move back to n1 at 14:06 (move-back-after=10min)']);
  expect(early.recheckBy).toBe(NOW + 360);
  expect(outcome(rejoined(600, { resources: [WEB], constraints })).moves).toEqual(['Move web n1']);
  expect(outcome(rejoined(240, { resources: [primitive('web')], constraints })).moves).toEqual([
    'Move web n1',
  ]);
});

test("reports the failback time in the cluster's time zone, with the date if it is not today", () => {
  const input = rejoined(0, { resources: [primitive('web', { 'move-back-after': '1d' })], constraints });
  expect(outcome({ ...input, utcOffsetSeconds: 3600 }).whyNot[0]).toContain('at 2026-12-24 15:00 ');
});

test('does not delay a failover, a manual move or a ban', () => {
  const input = rejoined(10, { resources: [WEB], constraints });
  const isOff = { inCcm: 'false', crmd: 'offline', join: 'down', expected: 'down' };
  const nodes = input.status.nodes.map((node) => (node.name === 'n2' ? { ...node, ...isOff } : node));
  expect(outcome({ ...input, status: { ...input.status, nodes } }).moves).toEqual(['Start web n1']);
  const byHand = { ...location('web', 'n1', 'INFINITY'), id: 'cli-prefer-web' };
  expect(outcome(rejoined(10, { resources: [WEB], constraints: [byHand] })).moves).toEqual(['Move web n1']);
  const banned = location('web', 'n2', '-INFINITY');
  expect(outcome(rejoined(10, { resources: [WEB], constraints: [banned] })).moves).toEqual(['Move web n1']);
});

test('also delays a move for an INFINITY preference or for load balancing', () => {
  expect(
    outcome(rejoined(10, { resources: [WEB], constraints: [location('web', 'n1', 'INFINITY')] })).moves,
  ).toEqual([]);
  const others = ['a', 'b'].map((id) => primitive(id, { 'move-back-after': '10min' }));
  const running = ['a', 'b'];
  expect(outcome(rejoined(10, { resources: others, constraints: [], running })).moves).toEqual([]);
  expect(outcome(rejoined(600, { resources: others, constraints: [], running })).moves).toHaveLength(1);
});

test('does not keep a resource on a node that an opt-in cluster no longer allows', () => {
  const input = rejoined(10, { resources: [WEB], constraints: [location('web', 'n1', '0')] });
  const options = attributes({ 'symmetric-cluster': 'false', 'stonith-enabled': 'false' });
  const configuration = { ...input.configuration, options };
  expect(outcome({ ...input, configuration }).moves).toEqual(['Move web n1']);
});

test('ignores a join time that lies years in the future', () => {
  expect(outcome(rejoined(-100_000_000, { resources: [WEB], constraints })).moves).toEqual(['Move web n1']);
  // A small skew is tolerated, because the clock of the next leader may be slightly behind.
  expect(outcome(rejoined(-5, { resources: [WEB], constraints })).moves).toEqual([]);
});

test('delays the failback of groups and clones like that of their members', () => {
  const group: Resource = {
    kind: 'group',
    id: 'site',
    meta: attributes({ 'move-back-after': '10min' }),
    params: [],
    members: [primitive('ip'), primitive('web')],
  };
  const input = { resources: [group], constraints: [location('site', 'n1', '100')], running: ['ip', 'web'] };
  expect(outcome(rejoined(10, input)).moves).toEqual([]);
  // The reason is reported for each member.
  const later = 'will move back to n1 at 14:10 (move-back-after=10min)';
  expect(outcome(rejoined(10, input)).whyNot).toEqual([later, later]);
  expect(outcome(rejoined(600, input)).moves).toEqual(['Move ip n1', 'Move web n1']);
  // Without a location preference, the group moves to n1 for load balancing.
  const beside = { resources: [primitive('other', { 'resource-stickiness': '1' }), group], constraints: [] };
  const running = ['ip', 'web', 'other'];
  expect(outcome(rejoined(10, { ...beside, running })).moves).toEqual([]);
  expect(outcome(rejoined(600, { ...beside, running })).moves).toEqual(['Move ip n1', 'Move web n1']);
  const clone: Resource = {
    kind: 'clone',
    id: 'webs',
    meta: attributes({ 'clone-max': '1' }),
    params: [],
    child: WEB,
  };
  const cloned = { resources: [clone], constraints: [location('webs', 'n1', '100')] };
  expect(outcome(rejoined(10, cloned)).moves).toEqual([]);
  expect(outcome(rejoined(600, cloned)).moves).toEqual(['Move web:0 n1']);
});

test('also delays the failback of the promoted role', () => {
  const clone: Resource = {
    kind: 'clone',
    id: 'dbs',
    meta: attributes({ promotable: 'true', 'move-back-after': '10min' }),
    params: [],
    child: primitive('db'),
  };
  const constraint = location('dbs', 'n1', '100', { role: 'Promoted' });
  const base = rejoined(10, { resources: [clone], constraints: [constraint], running: ['db'] });
  const withPromoted = (input: ClusterInformation): ClusterInformation => ({
    ...input,
    status: {
      ...input.status,
      nodes: input.status.nodes.map((node) => ({
        ...node,
        transientAttributes: attributes({ 'master-db': '10' }),
        resources: node.resources.map((each) => ({
          ...each,
          operations: node.name === 'n1' ? started('db') : [...started('db'), operation('db', 'promote', 3)],
        })),
      })),
    },
  });
  expect(outcome(withPromoted(base)).moves).toEqual([]);
  const late = withPromoted(
    rejoined(600, { resources: [clone], constraints: [constraint], running: ['db'] }),
  );
  expect(outcome(late).moves).toEqual(expect.arrayContaining([expect.stringMatching(/^Promote /)]));
});

test('counts the delay from the start of a colocated health check on the node', () => {
  const check: Resource = { kind: 'clone', id: 'checks', meta: [], params: [], child: primitive('check') };
  const beside: Constraint = {
    kind: 'colocation',
    id: 'c',
    sets: [],
    resource: 'web',
    withResource: 'checks',
    score: 'INFINITY',
  };
  const input = rejoined(6000, { resources: [check, WEB], constraints: [...constraints, beside] });
  const withCheck = (agoSeconds: number): ClusterInformation => ({
    ...input,
    status: {
      ...input.status,
      nodes: input.status.nodes.map((node) => {
        const ran = started('check').map((each) => ({ ...each, lastRcChange: NOW - agoSeconds }));
        const history = { id: 'check', class: 'ocf', provider: 'test', type: 'Dummy', operations: ran };
        return { ...node, resources: [history, ...node.resources] };
      }),
    },
  });
  expect(outcome(withCheck(60)).moves).toEqual([]);
  expect(outcome(withCheck(600)).moves).toEqual(['Move web n1']);
});
