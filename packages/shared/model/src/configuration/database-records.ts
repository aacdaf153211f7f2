import { privateAttribute } from '../values/node-attribute.ts';
import type { Configuration } from './configuration.ts';
import { primitivesOf } from './primitives-of.ts';
import { resourceValues } from './resolved-resources.ts';
import type { Primitive } from './resource.ts';

const NAME = 'replication-of-';

/** Returns the name of a database's replication record (a cluster option), and of its replica report attributes. */
export function replicationRecordName(resource: string): string {
  return `${NAME}${resource}`;
}

/** Returns whether a cluster option is a replication record, which agents write and which configures nothing. */
export function isReplicationRecord(name: string): boolean {
  return name.startsWith(NAME);
}

/** Returns whether a private attribute holds a replica's report. Such attributes are visible to users. */
export function isReplicationReport(name: string): boolean {
  return name.startsWith(privateAttribute(NAME));
}

/** The parameters that name the data directory in the agents of replicated databases. */
const DATA_DIRECTORIES = ['pgdata', 'datadir', 'dbpath'];

/**
 * Returns `after` with the replication record of each renamed database moved to its new name. Without the record, or
 * with a stale one from an earlier use of that name, a replica that lacks commits could be promoted. A database counts
 * as renamed if one change removes it and adds a primitive with the same agent and data directory.
 */
export function withRecordsRenamed(before: Configuration, after: Configuration): Configuration {
  const records = new Set(after.options.map(({ id }) => id));
  const recorded = primitivesIn(before).filter(({ id }) => records.has(replicationRecordName(id)));
  if (recorded.length === 0) return after;
  const kept = new Set(primitivesIn(after).map(({ id }) => id));
  const known = new Set(primitivesIn(before).map(({ id }) => id));
  const added = primitivesIn(after).filter(({ id }) => !known.has(id));
  let { options } = after;
  for (const removed of recorded.filter(({ id }) => !kept.has(id))) {
    const identity = identityOf(before, removed);
    const successor = added.find((each) => identityOf(after, each) === identity);
    if (successor === undefined) continue;
    const [from, to] = [replicationRecordName(removed.id), replicationRecordName(successor.id)];
    options = options
      .filter(({ id }) => id !== to)
      .map((block) => {
        if (block.id !== from) return block;
        return {
          ...block,
          id: to,
          pairs: block.pairs.map((pair) => ({ ...pair, id: `${to}-value`, name: to })),
        };
      });
  }
  return options === after.options ? after : { ...after, options };
}

function primitivesIn({ resources }: Configuration): Primitive[] {
  return resources.flatMap(primitivesOf);
}

function identityOf(configuration: Configuration, primitive: Primitive): string {
  const agent = configuration.templates.find(({ id }) => id === primitive.template) ?? primitive;
  const parameter = resourceValues(configuration, 'params');
  const directories = DATA_DIRECTORIES.map((name) => parameter(primitive.id, name));
  return JSON.stringify([agent.class, agent.provider, agent.type, ...directories]);
}
