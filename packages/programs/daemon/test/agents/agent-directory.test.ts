import { expect, test } from 'vitest';
import { AgentDirectory } from '../../src/agents/agent-directory.ts';
import { ConnectedServices } from '../peers/connected-services.ts';

const INSTALLED: Readonly<Record<string, readonly string[]>> = {
  n1: ['ocf:a:one'],
  n2: ['ocf:a:two'],
  n3: [],
};

/** Returns one node's agent directory. `silent` peers do not respond, and `old` ones reject the protocol. */
function directory(node: string, { silent = [] as string[], old = [] as string[] } = {}) {
  const nodes = new ConnectedServices();
  for (const each of Object.keys(INSTALLED)) {
    if (old.includes(each)) nodes.of(each);
    else if (each !== node && !silent.includes(each)) directoryOn(nodes, each);
  }
  return { directory: directoryOn(nodes, node), asked: nodes.asked };
}

function directoryOn(nodes: ConnectedServices, node: string): AgentDirectory {
  const has = (agent: string): boolean => (INSTALLED[node] ?? []).includes(agent);
  return new AgentDirectory(nodes.of(node), {
    missing: (agents) => agents.filter((agent) => !has(agent)),
    describe: async (agents) =>
      agents.filter(has).map((agent) => ({ agent, metadata: `<${node}/>`, reads: [] })),
    unreadable: async (agents, { isFresh }) =>
      isFresh ? agents.filter(has).map((agent) => ({ agent, problem: 'broken', cannotRun: true })) : [],
    installed: () => INSTALLED[node] ?? [],
    others: () => Object.keys(INSTALLED).filter((each) => each !== node),
  });
}

test('an agent installed on another node is described by that node, and the result is cached', async () => {
  const { directory: n1, asked } = directory('n1');
  const request = { agents: ['ocf:a:one', 'ocf:a:two', 'systemd:x'], describe: true };
  const expected = {
    node: 'n1',
    missing: ['ocf:a:two', 'systemd:x'],
    descriptions: [
      { agent: 'ocf:a:one', metadata: '<n1/>', reads: [] },
      { agent: 'ocf:a:two', metadata: '<n2/>', reads: [] },
    ],
    unheard: [],
    unreadable: [],
  };
  expect(await n1.ofCluster(request)).toEqual(expected);
  expect(await n1.ofCluster(request)).toEqual(expected);
  expect(asked).toEqual(['n2', 'n3']);
});

test('nodes that do not respond or are too old are listed in the report', async () => {
  const { directory: n1 } = directory('n1', { silent: ['n2'], old: ['n3'] });
  const report = await n1.ofCluster({ agents: ['ocf:a:two'], describe: true });
  expect(report).toEqual({
    node: 'n1',
    missing: ['ocf:a:two'],
    descriptions: [],
    unheard: ['n2', 'n3'],
    unreadable: [],
    installed: ['ocf:a:one'],
  });
});

test('a check collects the unreadable agents of all nodes, and names those that cannot tell', async () => {
  const { directory: n1 } = directory('n1', { old: ['n3'] });
  const { unreadable, unheard } = await n1.ofCluster({ agents: ['ocf:a:one', 'ocf:a:two'], check: true });
  expect(unreadable?.map(({ agent, node }) => `${agent} ${node}`)).toEqual(['ocf:a:one n1', 'ocf:a:two n2']);
  expect(unheard).toEqual(['n3']);
});

test('no other node is queried unless descriptions are requested', async () => {
  const { directory: n1, asked } = directory('n1');
  expect(await n1.ofCluster({ agents: ['ocf:a:two'] })).toEqual({ node: 'n1', missing: ['ocf:a:two'] });
  expect(asked).toEqual([]);
});
