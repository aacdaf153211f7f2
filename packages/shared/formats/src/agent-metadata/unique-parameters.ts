import {
  ADDRESS_AGENTS,
  type Configuration,
  dataParameterOf,
  entityKey,
  type Finding,
  primitivesOf,
  ResolvedResources,
} from '@holdfast/model';
import type { AgentMetadata, AgentParameter } from './agent-metadata.ts';
import type { KnownAgents } from './known-agent.ts';

/** Parameters of which no two resources of an agent may have all values in common. */
export type UniqueGroup = readonly Pick<AgentParameter, 'name' | 'default'>[];

export function uniqueGroupsOf({ parameters }: AgentMetadata): UniqueGroup[] {
  const unique = parameters.filter(({ uniqueGroup }) => uniqueGroup !== undefined);
  return [...Map.groupBy(unique, ({ uniqueGroup }) => uniqueGroup).values()];
}

/** Returns a resource's values of a group as one string, or undefined if it sets none of them. */
export function uniqueKeyOf(
  group: UniqueGroup,
  get: (name: string) => string | undefined,
): string | undefined {
  if (group.every(({ name }) => !get(name))) return undefined;
  return JSON.stringify(group.map((each) => [each.name, get(each.name) || each.default]));
}

/**
 * Warns of resources that share what their agent declares unique. It is no error, because many agents declare too much.
 * Validation judges addresses and data directories itself, and knows when they may be shared.
 */
export function findDuplicates(configuration: Configuration, known: KnownAgents): Finding[] {
  const resolved = ResolvedResources.of(configuration);
  const holders = new Map<string, string>();
  const findings: Finding[] = [];
  for (const value of configuration.resources)
    for (const { id } of primitivesOf(value)) {
      const primitive = resolved.get(id);
      if (primitive?.kind !== 'primitive' || primitive.class !== 'ocf') continue;
      const agent = `${primitive.provider}:${primitive.type}`;
      const metadata = known.get(`ocf:${agent}`)?.metadata;
      const judged = agent === 'holdfast:pool' ? 'ip' : (ADDRESS_AGENTS.get(agent) ?? dataParameterOf(agent));
      for (const group of metadata ? uniqueGroupsOf(metadata) : []) {
        const key = uniqueKeyOf(group, (name) => resolved.params(id).get(name));
        if (key === undefined || group.some(({ name }) => name === judged)) continue;
        const holder = holders.get(`${agent} ${key}`);
        const names = group.map(({ name }) => name).join(', ');
        const problem = `${holder} and ${id} have the same value for ${names}, which ocf:${agent} declares unique`;
        if (holder === undefined) holders.set(`${agent} ${key}`, id);
        else findings.push({ level: 'warning', entity: entityKey({ kind: 'resource', value }), id, problem });
      }
    }
  return findings;
}
