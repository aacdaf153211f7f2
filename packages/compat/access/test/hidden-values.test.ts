import { readConfiguration } from '@holdfast/formats';
import {
  type ChangeOperation,
  type Configuration,
  configurationToJson,
  entitiesOf,
  revisionedConfigurationFromJson,
} from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import type { Permission } from '../src/access-rules.ts';
import { type AccessQuery, evaluateAccess } from '../src/index.ts';

const STORED = readConfiguration(`
node n1 attributes rack=2 login=admin:InlineNode
# Ann looks after it.
primitive web ocf:test:app params ip=192.0.2.1 vault=InlinePrivate command="app -pInlineArgument" \\
  meta target-role=Started op monitor interval=10s op_params passwd=InlineOperation
primitive power stonith:fence_x params token=InlineFence
bundle box podman image=nginx:1.27 options="-e X=InlineOption"
alert chat webhook attributes token=InlineToken to "https://chat/InlineHook"
property witness-object-secret=InlineWitness
`);
const READ: Permission = { id: 'read', kind: 'read', xpath: '/cib' };
const DENY: Permission = { id: 'deny', kind: 'deny', xpath: "//nvpair[@name='rack']" };
const write = (xpath: string): Permission => ({ id: xpath, kind: 'write', xpath });
const SWITCH = [READ, write("//primitive[@id='web']/meta_attributes")];

const ask = (permissions: readonly Permission[], query: AccessQuery) =>
  evaluateAccess(STORED, { user: 'alice', permissions, privateNames: ['vault'] }, query);

function visibleTo(permissions: readonly Permission[]): Configuration {
  const { value } = ask(permissions, { kind: 'configuration', counter: 1, revisions: [] }) as {
    value: string;
  };
  return value === null ? STORED : revisionedConfigurationFromJson(JSON.parse(value)).configuration;
}

/** Returns the operations that store what a user sees, after a replacement in it. */
function edit(permissions: readonly Permission[], from: string, to: string): ChangeOperation[] {
  const edited = JSON.parse(JSON.stringify(visibleTo(permissions)).replace(from, to));
  return entitiesOf(edited).map((entity) => ({ kind: 'put', entity }));
}

describe('a user who may not write a value', () => {
  const operation = { id: 'o', operation: 'start', operationKey: 'web_start_0', intervalMs: 0 };
  const record = { ...operation, callId: 1, rcCode: 0, opStatus: 0, opDigest: 'InlineDigest' };
  const node = {
    id: 'n1',
    name: 'n1',
    transientAttributes: [{ rules: [], pairs: [{ name: 'dsn', value: 'InlineAttribute' }] }],
    resources: [{ id: 'web', class: 'ocf', type: 'app', operations: [record] }],
  };
  const now = { header: {}, configuration: STORED, status: { nodes: [node], tickets: [] } };
  const transition = { id: '1.1', input: now, answer: ['InlineGraph'], reportsVersion: 1, atMs: 0 };

  test.each<AccessQuery>([
    { kind: 'configuration', counter: 1, revisions: [] },
    { kind: 'state', state: { isCurrent: true, information: now } },
    { kind: 'preview', value: { now, after: now } },
    { kind: 'transition', value: transition },
    { kind: 'version', value: { base: configurationToJson(STORED), changes: [] } },
  ])('gets only its harmless part in a $kind', (query) => {
    for (const permissions of [[READ], [READ, DENY], SWITCH]) {
      const answer = JSON.stringify(ask(permissions, query));
      expect(answer.match(/Inline\w+/g)).toBeNull();
      for (const shown of ['192.0.2.1', 'app ******', 'nginx:1.27']) expect(answer).toContain(shown);
    }
  });

  test('can change what is next to it, which keeps the value and the comments', () => {
    const verdict = ask(SWITCH, { kind: 'change', operations: edit(SWITCH, 'Started', 'Stopped') });
    const stored = JSON.stringify(verdict);
    expect(stored.match(/Inline\w+/g)?.sort()).toEqual(
      JSON.stringify(STORED)
        .match(/Inline\w+/g)
        ?.sort(),
    );
    expect(stored).toMatch(/Ann looks after it/);
    expect(stored).toMatch(/^(?!.*\*{6}).*Stopped/);
  });

  test.each(['change', 'trial'] as const)('cannot test a guess with a %s', (kind) => {
    const [right, wrong] = ['app -pInlineArgument', 'app -pWrong'].map((guess) =>
      ask(SWITCH, { kind, operations: edit(SWITCH, 'app ******', guess) }),
    );
    expect(right).toEqual(wrong);
    expect(right?.kind).toBe('refused');
  });

  test('gets no preview of a changed parameter, because hidden digests would conceal the restart', () => {
    const trial = (from: string, to: string) =>
      ask([READ], { kind: 'trial', operations: edit([READ], from, to) });
    expect([trial('Started', 'Stopped').kind, trial('192.0.2.1', '192.0.2.2').kind]).toEqual([
      'answer',
      'refused',
    ]);
  });
});

test('a user reads exactly the hidden values that the user may write', () => {
  const shown = JSON.stringify(visibleTo([READ, write("//primitive[@id='power']")]));
  expect(shown.match(/Inline\w+/g)).toEqual(['InlineFence']);
  expect(visibleTo([write('/cib/configuration'), READ])).toBe(STORED);
});
