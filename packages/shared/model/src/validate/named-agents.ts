import type { Configuration } from '../configuration/configuration.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import type { Primitive, Template } from '../configuration/resource.ts';
import { objectsIn } from '../values/objects-in.ts';

/** Maps each agent in use (`CLASS:PROVIDER:TYPE` or `CLASS:TYPE`) to the first template or resource that uses it. */
export function namedAgents(configuration: Configuration): ReadonlyMap<string, string> {
  const agents = new Map<string, string>();
  const add = ({ id, class: agentClass, provider, type }: Primitive | Template): void => {
    if (!agentClass || !type) return;
    const name = [agentClass, ...(provider ? [provider] : []), type].join(':');
    if (!agents.has(name)) agents.set(name, id);
  };
  for (const template of configuration.templates) add(template);
  for (const resource of configuration.resources) for (const each of primitivesOf(resource)) add(each);
  return agents;
}

/** Returns the agents that any part of a configuration or of a change names. The data need not be valid. */
export function agentsIn(data: unknown): string[] {
  const names = objectsIn(data).flatMap(({ class: agentClass, provider, type }) =>
    typeof agentClass === 'string' && typeof type === 'string'
      ? [agentClass, ...(typeof provider === 'string' ? [provider] : []), type].join(':')
      : [],
  );
  return [...new Set(names)];
}
