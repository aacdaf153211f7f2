import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Agent, metadataXml } from '@holdfast/agent-sdk';
import { checkAgents, type DescribedAgent, knownAgents } from '@holdfast/formats';
import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { type Configuration, primitivesOf, validateConfiguration } from '@holdfast/model';
import { computeTransition, type Decision } from '@holdfast/policy-engine';
import { settle } from '@holdfast/what-if';
import { describe, expect, it } from 'vitest';
import { showStatus } from '../../packages/libraries/admin/src/status/show-status.ts';
import { load, NODES, newCluster, onlineNode, snippetsOf } from './manual-examples.ts';
import { manualPages, ROOT } from './source-files.ts';

/** Describes the agent `ocf:holdfast:NAME` from its definition. Rejects if there is no such agent. */
async function describeAgent(name: string): Promise<DescribedAgent> {
  const path = join(ROOT, 'resource-agents/ocf', name, `${name}.ts`);
  const exported = Object.values((await import(path)) as Record<string, Agent | undefined>);
  const definition = exported.find((each) => each?.name === name && each.parameters !== undefined);
  if (!definition) throw new Error(`${path} does not define the agent ${name}`);
  return { agent: `ocf:holdfast:${name}`, metadata: metadataXml(definition), reads: [] };
}

/** Returns the validation errors of a configuration, including wrong parameters of Holdfast's own agents. */
async function errorsOf(configuration: Configuration): Promise<string[]> {
  const own = configuration.resources.flatMap(primitivesOf).filter(({ provider }) => provider === 'holdfast');
  const agents = knownAgents(await Promise.all(own.map(({ type = '' }) => describeAgent(type))));
  // `checkAgents` skips an agent whose metadata cannot be parsed.
  expect([...agents.values()]).not.toContain(undefined);
  return [...validateConfiguration(configuration).errors, ...checkAgents(configuration, agents)]
    .filter(({ level }) => level === 'error')
    .map(({ problem }) => problem);
}

describe('crm snippets in the manual', () => {
  const pages = manualPages().filter((page) => snippetsOf(page).length > 0);

  it('are found in the configuration guide', () => {
    expect(pages).toContain('configuration.md');
  });

  it.each(pages)('%s: each snippet is valid together with the earlier ones', async (page) => {
    const snippets = snippetsOf(page);
    for (const [index, snippet] of snippets.entries())
      expect(await errorsOf(load(snippets.slice(0, index + 1))), snippet).toEqual([]);
  });
});

/** Returns the runnable decisions of the first transition for the guide's configuration and further statements. */
function decide(...statements: string[]): Decision[] {
  const { decisions } = computeTransition(newCluster([...snippetsOf('configuration.md'), ...statements]));
  return decisions.filter(({ blocked }) => !blocked);
}

/** Returns the sorted nodes on which a primitive, or the instances of a cloned primitive, will run. */
function nodesOf(decisions: readonly Decision[], id: string): string[] {
  return decisions
    .filter(({ subject }) => subject.split(':')[0] === id)
    .flatMap(({ toNode }) => toNode ?? [])
    .sort();
}

describe('placement that docs/configuration.md describes', () => {
  it('the status after the first steps is the one that the guide shows', () => {
    const snippets = snippetsOf('configuration.md');
    const steps = snippets.slice(0, snippets.findIndex((each) => each.startsWith('group')) + 1);
    const world = new InMemoryWorld();
    bootCluster(world, NODES);
    world.configure('n1', { ...newCluster(steps).configuration, nodes: [] });
    world.run(20_000);
    const status = world.host('n1').node?.status();
    const [, shown] =
      /^```text\n(.*?)\n```/ms.exec(readFileSync(join(ROOT, 'docs/configuration.md'), 'utf8')) ?? [];
    expect(status && showStatus(status, {}).join('\n')).toBe(shown);
  });

  it('the group runs on its preferred node', () => {
    const decisions = decide();
    expect(nodesOf(decisions, 'web-ip')).toEqual(['n2']);
    expect(nodesOf(decisions, 'web-server')).toEqual(['n2']);
  });

  it('the group stays together on another node when its preferred node is unavailable', () => {
    const decisions = decide('node n2 attributes standby=on');
    expect([['n1'], ['n3']]).toContainEqual(nodesOf(decisions, 'web-ip'));
    expect(nodesOf(decisions, 'web-server')).toEqual(nodesOf(decisions, 'web-ip'));
  });

  it('anti-colocated resources run on different nodes, even if both prefer the same one', () => {
    const decisions = decide('location reports-prefers-n2 reports 50: n2');
    expect(nodesOf(decisions, 'web-server')).toEqual(['n2']);
    expect(nodesOf(decisions, 'reports')).toEqual(['n3']);
  });

  it.each([
    ['true', ['Move reports', 'Move web']],
    ['false', ['Stop reports']],
  ])('a resource with critical=%s that is left only the node of its target: %j', (critical, expected) => {
    const statements = [
      'property stonith-enabled=false',
      'primitive web ocf:pacemaker:Dummy',
      `primitive reports ocf:pacemaker:Dummy meta critical=${critical}`,
      'location web-prefers-n1 web 100: n1',
      'colocation reports-apart-from-web -inf: reports web',
    ];
    const status = { nodes: NODES.map(onlineNode), tickets: [] };
    const running = settle({ header: { 'have-quorum': 'true' }, configuration: load(statements), status }, 0);
    const bans = ['n2', 'n3'].map((node) => `location not-${node} reports -inf: ${node}`);
    const { decisions } = settle(
      { ...running.information, configuration: load([...statements, ...bans]) },
      0,
    );
    expect(decisions.map(({ verb, subject }) => `${verb} ${subject}`).sort()).toEqual(expected);
  });

  it('a clone has one instance on each node', () => {
    const decisions = decide();
    expect(nodesOf(decisions, 'cache')).toEqual(NODES);
    expect(nodesOf(decisions, 'pg')).toEqual(NODES);
  });

  it('the instance with the best promotion score is promoted, and the virtual IP follows it', () => {
    const decisions = decide();
    const promotions = decisions.filter(({ verb }) => verb === 'Promote');
    expect(promotions.map(({ toNode }) => toNode)).toEqual(['n3']);
    expect(nodesOf(decisions, 'db-ip')).toEqual(['n3']);
  });
});
