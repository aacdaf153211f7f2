import type { ResourceView } from '../view/cluster-view.ts';
import type { DatabaseDetails, DatabaseReading } from '../view/database-details.ts';

/** What the page knows about the databases in a resource. `known` without any means that it has none. */
export type DatabaseKnowledge =
  | { readonly kind: 'loading' }
  | { readonly kind: 'unknown'; readonly problem: string }
  | { readonly kind: 'known'; readonly databases: readonly DatabaseDetails[]; readonly staleness?: string };

/** The latest answer, or the message of its failure, and when the request was sent by the browser's clock. */
export interface DatabaseAnswer {
  readonly reading: DatabaseReading | string;
  readonly askedAtMs: number;
}

/** An older answer is withdrawn, since a request that hangs would leave "safe to lose" on the screen. */
const MAX_AGE_MS = 15_000;
const DATABASE_AGENT = /^ocf:(holdfast:(postgres|mariadb|mysql|mongodb)|heartbeat:pgsql)$/;

/** Returns whether a resource is worth asking about. The status alone does not say what is a replicated database. */
export function mayBeDatabase(part: ResourceView): boolean {
  return hasDatabaseAgent(part) || Object.values(part.copies).some((mark) => mark === 'P' || mark === 'U');
}

export function hasDatabaseAgent({ agent, parents }: ResourceView): boolean {
  return parents.length > 0 && DATABASE_AGENT.test(agent);
}

export function knowledgeOf(
  parts: readonly ResourceView[],
  answer: DatabaseAnswer | undefined,
  nowMs: number,
): DatabaseKnowledge {
  if (!parts.some(mayBeDatabase)) return { kind: 'known', databases: [] };
  if (!answer) return { kind: 'loading' };
  const { reading, askedAtMs } = answer;
  if (typeof reading === 'string') return { kind: 'unknown', problem: reading };
  if (nowMs - askedAtMs > MAX_AGE_MS) return { kind: 'unknown', problem: 'There is no recent answer.' };
  if (reading.databases === null)
    return { kind: 'unknown', problem: 'It is unavailable, or you do not have permission to read it.' };
  const databases = reading.databases.filter(({ id }) => parts.some((part) => part.id === id));
  return { ...reading, kind: 'known', databases };
}
