import { readConfiguration } from '@holdfast/formats';
import { isSecretName, type NodeState } from '@holdfast/model';
import type { StateAnswer } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import type { Permission } from '../src/access-rules.ts';
import { visibleState } from '../src/visible-state.ts';

const STORED = `
node n1
node n2
primitive web ocf:heartbeat:Dummy
primitive payroll ocf:heartbeat:Dummy
`;

const history = (id: string) => ({
  id,
  class: 'ocf',
  provider: 'heartbeat',
  type: 'Dummy',
  operations: [
    {
      id: `${id}_last_0`,
      operation: 'start',
      operationKey: `${id}_start_0`,
      intervalMs: 0,
      callId: 1,
      rcCode: 0,
      opStatus: 0,
      opDigest: 'd1gest',
    },
  ],
});
const node = (name: string, resources: readonly string[], attributes: readonly string[]): NodeState => ({
  id: name,
  name,
  transientAttributes: [
    { id: `status-${name}`, rules: [], pairs: attributes.map((each) => ({ name: each, value: '1' })) },
  ],
  resources: resources.map(history),
});
/** The leader's view still has `deleted`, which is being stopped. */
const state: StateAnswer = {
  isCurrent: true,
  information: {
    header: {},
    configuration: readConfiguration(
      `${STORED}primitive deleted ocf:heartbeat:Dummy params password=hunter2`,
    ),
    status: {
      nodes: [
        node('n1', ['web', 'payroll', 'deleted'], ['rack', 'master-payroll', 'private:pool-state-payroll']),
        node('n2', [], []),
      ],
      tickets: [],
    },
  },
};

function visible(...rules: readonly (readonly [Permission['kind'], string])[]) {
  const permissions = rules.map(([kind, xpath], at) => ({ id: `rule-${at}`, kind, xpath }));
  return visibleState(state, readConfiguration(STORED), permissions, isSecretName);
}

test('a denied resource leaves no definition, history or attribute, and no digest is shown', () => {
  const text = JSON.stringify(visible(['read', '/cib'], ['deny', "//primitive[@id='payroll']"]));
  expect(text).not.toMatch(/payroll|deleted|d1gest/);
  expect(text).toMatch(/rack.*web_start_0/);
});

test('the password of a deleted resource stays hidden while the resource stops', () => {
  const seen = visible(['read', '/cib'], ['deny', "//nvpair[@name='password']"]);
  expect(seen?.information.status.nodes).toHaveLength(2);
  expect(JSON.stringify(seen)).not.toContain('hunter2');
});

test('exactly the nodes with a readable state are listed', () => {
  const seen = visible(['read', '//resources'], ['read', "//node_state[@id='n1']"]);
  expect(seen?.information.configuration.nodes.map(({ name }) => name)).toEqual(['n1']);
  expect(seen?.information.status.nodes.map(({ name }) => name)).toEqual(['n1']);
});

test('a user without permissions sees nothing', () => {
  expect(visible()).toBeUndefined();
});

test('a user who may read only a part of a primitive gets that part, without the agent', () => {
  const text = `rsc_template base ocf:acme:secret params port=80
primitive web ocf:acme:secret params port=81 password=hunter2 op monitor interval=7s port=82`;
  const information = { ...state.information, configuration: readConfiguration(text) };
  const permissions = [{ id: 'rule', kind: 'read', xpath: "//nvpair[@name='port']" }] as const;
  const seen = JSON.stringify(
    visibleState({ ...state, information }, information.configuration, permissions, isSecretName),
  );
  for (const port of ['80', '81', '82']) expect(seen).toContain(`"value":"${port}"`);
  expect(seen).not.toMatch(/acme|secret|hunter2|"7s"/);
});
