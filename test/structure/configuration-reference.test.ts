import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterInformation, SETTINGS, validateConfiguration } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { settle } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import { SET_ATTRIBUTES } from '../../packages/shared/model/src/validate/check-constraint.ts';
import { SECTIONS } from './attribute-reference.ts';
import { newCluster, snippetsOf } from './manual-examples.ts';
import { ROOT } from './source-files.ts';

const PAGES = ['resources', 'meta-attributes', 'operation-attributes', 'constraints', 'rules', 'utilization'];

const entriesOf = (...sections: string[]) =>
  sections.flatMap((name) => Object.entries(SECTIONS[name]?.[1] ?? {}));
const effective = (kind: 'meta' | 'op') =>
  [...SETTINGS[kind]].flatMap(([name, entry]) => (!entry || entry.only ? name : []));

describe('the descriptions of attributes', () => {
  it.each([
    ['meta attribute', ['state', 'placement', 'failures', 'fencing', 'groups', 'clones'], effective('meta')],
    ['operation attribute', ['operations'], effective('op')],
    ['attribute of a set', ['sets'], [...SET_ATTRIBUTES.keys()]],
  ])('cover every %s that takes effect, and no other', (_kind, sections, names) => {
    const described = entriesOf(...sections).flatMap(([name, { oldName }]) => [name, oldName ?? []].flat());
    expect(described.sort()).toEqual(names.sort());
  });

  it('each have an example that sets the attribute, and that is in the manual', () => {
    const shown = PAGES.flatMap((page) => snippetsOf(`reference/${page}.md`));
    for (const [name, { example }] of entriesOf(...Object.keys(SECTIONS))) {
      expect(example).toContain(` ${name}=`);
      expect(shown).toContain(`${example}\n`);
    }
  });
});

it.each(PAGES)('no example in docs/reference/%s.md causes a warning', (page) => {
  const snippets = snippetsOf(`reference/${page}.md`);
  for (const [index, snippet] of snippets.entries()) {
    const cluster = newCluster(snippets.slice(0, index + 1));
    const warnings = [
      ...validateConfiguration(cluster.configuration).warnings.map(({ problem }) => problem),
      ...computeTransition(cluster).state.warnings,
    ];
    // The examples leave out monitors.
    expect
      .soft(
        warnings.filter((each) => !/has no .*monitor/.test(each)),
        snippet,
      )
      .toEqual([]);
  }
});

/** Returns a cluster with the first example of a page, the example that contains `text`, and further statements. */
function example(page: string, text: string, ...statements: string[]): ClusterInformation {
  const [first = '', ...others] = snippetsOf(`reference/${page}.md`);
  const chosen = others.filter((each) => each.includes(text)).slice(0, 1);
  expect(chosen).toHaveLength(1);
  return newCluster([first, ...chosen, ...statements]);
}

function nodesOf(cluster: ClusterInformation, id: string, time = '2030-01-01T00:00:00Z'): readonly string[] {
  return settle(cluster, Date.parse(time) / 1000).active.get(id)?.nodes ?? [];
}

const banned = (id: string) => `location ban-${id} ${id} rule -inf: defined #uname`;

describe('what the reference says about', () => {
  it.each([
    ['2030-03-04T08:59:59Z', 1],
    ['2030-03-04T09:00:00Z', 0],
    ['2030-03-04T16:59:59Z', 0],
    ['2030-03-04T17:00:00Z', 1],
    ['2030-03-03T12:00:00Z', 1],
  ])('office hours holds at %s', (time, instances) => {
    expect(nodesOf(example('rules', 'reports-off-hours'), 'reports', time)).toHaveLength(instances);
  });

  it('a time window holds', () => {
    const cluster = example('rules', 'n1-window', 'location home web 100: n1');
    expect(nodesOf(cluster, 'web', '2030-03-02T01:59:00Z')).not.toEqual(['n1']);
    expect(nodesOf(cluster, 'web', '2030-03-02T02:01:00Z')).toEqual(['n1']);
  });

  it('conditions on node attributes holds', () => {
    const preferring = (id: string, node: string) => `location home ${id} 10: ${node}`;
    expect(nodesOf(example('rules', 'web-in-rack-a', preferring('web', 'n3')), 'web')).not.toEqual(['n3']);
    expect(nodesOf(example('rules', 'web-by-memory', preferring('web', 'n2')), 'web')).toEqual(['n1']);
    const needy = example('rules', 'reports-need-memory', preferring('reports', 'n2'));
    expect(nodesOf(needy, 'reports')).not.toEqual(['n2']);
  });

  it('utilization holds', () => {
    const cluster = example('utilization', 'placement-strategy');
    expect([nodesOf(cluster, 'db'), nodesOf(cluster, 'search')]).toEqual([['n1'], ['n2']]);
    const smaller = example('utilization', 'placement-strategy', 'node n2 attributes standby=on');
    expect([nodesOf(smaller, 'db'), nodesOf(smaller, 'search')]).toEqual([['n1'], []]);
  });

  it.each([
    ['colocation x inf: a b', 'a', 'bc'],
    ['colocation x inf: a b', 'b', 'c'],
    ['colocation x inf: a b c', 'b', 'a'],
    ['colocation x inf: a b c ordering=listed', 'b', 'c'],
    ['colocation x inf: ( a b ) c', 'a', 'bc'],
    ['colocation x inf: ( a b ) c', 'c', ''],
    ['colocation x inf: a ( b c )', 'b', 'c'],
    ['order x Mandatory: a b c', 'b', 'a'],
    ['order x Mandatory: ( a b ) c', 'a', 'b'],
    ['order x Mandatory: a ( b c )', 'b', 'ac'],
    ['order x Mandatory: [ a b ] c', 'a', 'bc'],
  ])('"%s" holds: without %s, "%s" run', (constraint, lost, expected) => {
    const ids = ['a', 'b', 'c'];
    const cluster = newCluster([...ids.map((id) => `primitive ${id} Dummy`), constraint, banned(lost)]);
    expect(ids.filter((id) => nodesOf(cluster, id).length > 0).join('')).toBe(expected);
  });
});

describe('docs/reference/agent-exit-codes.md', () => {
  const page = readFileSync(join(ROOT, 'docs/reference/agent-exit-codes.md'), 'utf8');
  const rows = [...page.matchAll(/^\| (\d+) \|(.*)\|$/gm)].map(([, code, cells = '']) => ({
    code: Number(code),
    reactions: cells
      .split('|')
      .slice(2)
      .map((cell) => /\w+/.exec(cell)?.[0]),
  }));
  /** The digest of an empty list of parameters. Without it, a running resource would be restarted. */
  const DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
  const WEB = ['primitive web Dummy op monitor interval=10s', 'location home web 100: n1'];

  /** Names the reaction to an exit code of an operation, which becomes the only record of a resource on a node. */
  function reaction(
    statements: string[],
    node: string,
    operation: { name: string; intervalMs: number; expected: number },
    code: number,
  ) {
    const cluster = newCluster(statements);
    const { name, intervalMs, expected } = operation;
    const id = statements[0]?.split(' ')[1] ?? '';
    const key = `${id}_${name}_${intervalMs}`;
    const record = {
      id: key,
      operationKey: key,
      operation: name,
      intervalMs,
      callId: 1,
      rcCode: code,
      opStatus: 0,
      opDigest: DIGEST,
      transitionKey: `1:1:${expected}:test`,
    };
    const history = { id, class: 'ocf', provider: 'heartbeat', type: 'Dummy', operations: [record] };
    const nodes = cluster.status.nodes.map((each) =>
      each.name === node ? { ...each, resources: [history] } : each,
    );
    const { decisions } = computeTransition({ ...cluster, status: { nodes, tickets: [] } });
    if (decisions.some(({ verb }) => verb.startsWith('Fence'))) return 'Fence';
    const own = decisions.find(
      ({ subject, fromNode, toNode }) =>
        subject.startsWith(id) && (id === 'web' || [fromNode, toNode].includes(node)),
    );
    if (own === undefined) return 'None';
    const stays = (own.toNode ?? own.fromNode) === node;
    if (own.verb === 'Start') return stays ? 'Start' : 'Avoid';
    if (own.verb === 'Recover') return stays ? 'Restart' : 'Move';
    return own.verb;
  }

  it('has both tables', () => {
    expect(rows.map(({ reactions }) => reactions.length).join('')).toBe('2222222221111');
  });

  it.each(rows.filter(({ reactions }) => reactions.length === 2))(
    'has the reactions to code $code',
    ({ code, reactions }) => {
      expect([
        reaction(WEB, 'n1', { name: 'monitor', intervalMs: 10_000, expected: 0 }, code),
        reaction(WEB, 'n1', { name: 'monitor', intervalMs: 0, expected: 7 }, code),
      ]).toEqual(reactions);
    },
  );

  it.each(rows.filter(({ reactions }) => reactions.length === 1))(
    'has the reaction to code $code of a promoted instance',
    ({ code, reactions }) => {
      const statements = [
        'primitive db Dummy op monitor interval=10s role=Promoted',
        'clone dbs db meta promotable=true',
      ];
      expect([
        reaction(statements, 'n3', { name: 'monitor', intervalMs: 10_000, expected: 8 }, code),
      ]).toEqual(reactions);
    },
  );

  it.each([1, 2, 3, 4, 5, 6, 7])('is right that a stop with code %i gets the node fenced', (code) => {
    expect(reaction(WEB, 'n1', { name: 'stop', intervalMs: 0, expected: 0 }, code)).toBe('Fence');
  });
});
