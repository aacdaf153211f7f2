import { describeAgent, installedAgents } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { type Resource, revisionedConfigurationFromJson } from '@holdfast/model';
import type { KnownNames } from './complete-words.ts';

/** Looks up names in a cluster or CIB file. Errors yield empty results, so that typing is not disturbed. */
export function knownNames(client: ControlClient): KnownNames {
  const orEmpty = <T>(found: Promise<readonly T[]>): Promise<readonly T[]> => found.catch(() => []);
  const resources = async (): Promise<readonly string[]> =>
    (await client.status()).resources.flatMap(({ id, parents }) => [id, ...parents]);
  return {
    resources: () => orEmpty(resources()),
    nodes: () => orEmpty(client.status().then(({ nodes }) => nodes.map(({ name }) => name))),
    objects: () => orEmpty(objects(client)),
    agents: () => orEmpty(installedAgents(client)),
    describe: (agent) => describeAgent(client, agent).catch(() => undefined),
    agentOf: (resource) => agentOf(client, resource).catch(() => undefined),
  };
}

async function agentOf(client: ControlClient, id: string): Promise<string | undefined> {
  const { resources } = await client.status();
  return resources.find((each) => each.id === id)?.agent;
}

async function objects(client: ControlClient): Promise<string[]> {
  const { configuration } = revisionedConfigurationFromJson(await client.localConfiguration());
  const { nodes, resources, templates, constraints, tags } = configuration;
  const others = [...templates, ...constraints, ...tags].map(({ id }) => id);
  return [...nodes.map(({ name }) => name), ...resources.flatMap(withInner), ...others];
}

function withInner(resource: Resource): string[] {
  switch (resource.kind) {
    case 'group':
      return [resource.id, ...resource.members.map(({ id }) => id)];
    case 'clone':
      return [resource.id, ...withInner(resource.child)];
    case 'bundle':
      return [resource.id, ...(resource.child ? [resource.child.id] : [])];
    default:
      return [resource.id];
  }
}
