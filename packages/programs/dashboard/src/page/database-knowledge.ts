import type { ResourceView } from '../view/cluster-view.ts';
import type { DatabaseDetails, DatabaseReading } from '../view/database-details.ts';
import type { Reading } from './data-freshness.ts';

/** What the page knows about the databases in a resource. `known` without any means that it has none. */
export type DatabaseKnowledge =
  | { readonly kind: 'loading' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'known'; readonly databases: readonly DatabaseDetails[]; readonly staleness?: string };

const DATABASE_AGENT = /^ocf:(holdfast:(postgres|mariadb|mysql|mongodb)|heartbeat:pgsql)$/;

/** Returns whether a resource is worth asking about. The status alone does not say what is a replicated database. */
export function mayBeDatabase(part: ResourceView): boolean {
  return hasDatabaseAgent(part) || Object.values(part.copies).some((mark) => mark === 'P' || mark === 'U');
}

export function hasDatabaseAgent({ agent, parents }: ResourceView): boolean {
  return parents.length > 0 && DATABASE_AGENT.test(agent);
}

/** A slow or failed read changes nothing here, because each action checks the database again in its preview. */
export function knowledgeOf(
  parts: readonly ResourceView[],
  { last, problem }: Reading<DatabaseReading>,
): DatabaseKnowledge {
  if (!parts.some(mayBeDatabase)) return { kind: 'known', databases: [] };
  if (!last) return { kind: problem === undefined ? 'loading' : 'unknown' };
  const databases = last.value.databases?.filter(({ id }) => parts.some((part) => part.id === id));
  return databases ? { ...last.value, kind: 'known', databases } : { kind: 'unknown' };
}
