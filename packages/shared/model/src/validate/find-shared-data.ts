import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { ConfigurationFacts } from '../configuration/configuration-facts.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import { type Admission, admissionOf, exclusions, type Owner } from './exclusions.ts';
import type { Finding } from './finding.ts';

const MYSQL = ['datadir', '/var/lib/mysql'] as const;
const PGSQL = ['pgdata', '/var/lib/pgsql/data'] as const;

/** The agents of database servers, each with the parameter that names its data directory, and the default of that. */
const DATA_AGENTS: ReadonlyMap<string, readonly [parameter: string, fallback?: string]> = new Map([
  ['holdfast:postgres', ['pgdata']],
  ['holdfast:database', ['pgdata']],
  ['holdfast:mariadb', MYSQL],
  ['holdfast:mysql', MYSQL],
  ['holdfast:mongodb', ['dbpath', '/var/lib/mongodb']],
  ['heartbeat:pgsql', PGSQL],
  ['heartbeat:pgsqlms', PGSQL],
  ['heartbeat:mysql', MYSQL],
  ['heartbeat:mariadb', MYSQL],
  ['heartbeat:galera', MYSQL],
] as [string, readonly [string, string?]][]);

/** The types of those agents. */
export const DATA_AGENT_TYPES: readonly string[] = [
  ...new Set([...DATA_AGENTS.keys()].map((each) => each.replace(/.*:/, ''))),
];

/** Configurations are immutable, and every status needs the result. */
const CACHE = new WeakMap<Configuration, ReadonlyMap<string, readonly Owner[]>>();

/** Returns the parameter that names the data directory of an agent, given as `PROVIDER:TYPE`. */
export function dataParameterOf(agent: string): string | undefined {
  return DATA_AGENTS.get(agent)?.[0];
}

/** Returns the database resources of a configuration by their data directories. */
export function dataDirectoriesOf(configuration: Configuration): ReadonlyMap<string, readonly Owner[]> {
  const known = CACHE.get(configuration);
  if (known) return known;
  const { templates, resources } = configuration;
  const facts = new ConfigurationFacts(configuration);
  const found = new Map<string, Owner[]>();
  // A path in a bundle lies in its container.
  for (const resource of resources.filter(({ kind }) => kind !== 'bundle'))
    for (const primitive of primitivesOf(resource)) {
      const agent = templates.find(({ id }) => id === primitive.template) ?? primitive;
      const [name, fallback] = DATA_AGENTS.get(`${agent.provider}:${agent.type}`) ?? [];
      if (name === undefined) continue;
      const [params, ...conditional] = facts.resolved.possibleParams(primitive.id);
      const written = params?.get(name);
      if (conditional.some((each) => each.get(name) !== written)) continue;
      // An option file of its own may name another directory than the default.
      const path = written || (params?.has('config') ? undefined : fallback);
      if (path === undefined) continue;
      const directory = path
        .trim()
        .replace(/\/(\.?\/)+/g, '/')
        .replace(/(?<=.)\/\.?$/, '');
      found.set(directory, [...(found.get(directory) ?? []), { primitive, resource }]);
    }
  CACHE.set(configuration, found);
  return found;
}

/**
 * Finds resources that may manage the same data directory on one node. Each would take the other's server for its own,
 * and demote or stop it. Stopping one of them does not help, because its probe still finds that server.
 * It is only a warning if the constraints do not tell whether the two can meet.
 * @param nodes the nodes that can run resources
 */
export function findSharedData(configuration: Configuration, nodes: readonly string[]): Finding[] {
  return [...dataDirectoriesOf(configuration)].flatMap(([directory, owners]) => {
    if (owners.length < 2) return [];
    const exclude = exclusions(configuration);
    const placed = owners.map((each) => ({
      ...each,
      admissions: nodes.map((node) => admissionOf(configuration, each.resource, node)),
    }));
    return placed.flatMap((later, at): Finding[] => {
      const meeting = (isMet: (admission?: Admission) => boolean) =>
        placed
          .slice(0, at)
          .find(
            (each) =>
              each.admissions.some((own, node) => isMet(own) && isMet(later.admissions[node])) &&
              !exclude(each, later),
          );
      const certain = meeting((each) => each === 'allowed');
      const earlier = certain ?? meeting((each) => each !== 'banned');
      if (earlier === undefined) return [];
      const { id } = later.primitive;
      const both = [earlier.primitive.id, id].sort().join(' and ');
      const problem =
        `${both} have the same data directory (${directory}), and ${certain ? 'would' : 'may'} stop each other's server; ` +
        'delete one of them, or keep them on different nodes with locations that have resource-discovery=never';
      const entity = entityKey({ kind: 'resource', value: later.resource });
      return [{ level: certain ? 'error' : 'warning', entity, id, problem }];
    });
  });
}
