import { useEffect, useState } from 'preact/hooks';
import { commandText } from '../actions/operator-action.ts';
import type { ResourceView } from '../view/cluster-view.ts';
import type { DatabaseDetails, DatabaseReading } from '../view/database-details.ts';
import { Command } from './command.tsx';
import {
  type DatabaseAnswer,
  type DatabaseKnowledge,
  hasDatabaseAgent,
  knowledgeOf,
  mayBeDatabase,
} from './database-knowledge.ts';
import type { LiveCluster } from './live-cluster.ts';
import { useNow } from './time.tsx';

/** The pause between two reads. The lag changes without any change of the status, so the panel has to poll. */
const POLL_MS = 4_000;

/** Hook that follows the databases among the parts of a resource. */
export function useDatabases(parts: readonly ResourceView[], cluster: LiveCluster): DatabaseKnowledge {
  const [answer, setAnswer] = useState<DatabaseAnswer>();
  const isWanted = parts.some(mayBeDatabase);
  useEffect(() => {
    if (!isWanted) return;
    let isCurrent = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const read = async () => {
      const askedAtMs = Date.now();
      const reading = await cluster
        .post<DatabaseReading>('database/details', {})
        .catch((error: Error) => error.message);
      if (!isCurrent) return;
      setAnswer({ reading, askedAtMs });
      timer = setTimeout(read, POLL_MS);
    };
    void read();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [isWanted]);
  return knowledgeOf(parts, answer, useNow(POLL_MS));
}

interface DatabasesProps {
  readonly parts: readonly ResourceView[];
  readonly knowledge: DatabaseKnowledge;
}

/** Shows the roles and the lag of each database in a resource, and which nodes are safe to lose. */
export function Databases({ parts, knowledge }: DatabasesProps) {
  if (knowledge.kind === 'known')
    return (
      <>
        {knowledge.databases.map((each) => (
          <Database key={each.id} database={each} staleness={knowledge.staleness} />
        ))}
      </>
    );
  // Any promotable resource is asked about, but most of them are no databases.
  if (!parts.some(hasDatabaseAgent)) return null;
  return (
    <section aria-label="Database" class="quiet">
      {knowledge.kind === 'loading'
        ? 'Loading …'
        : `The state of the database is unknown. ${knowledge.problem}`}
    </section>
  );
}

interface DatabaseProps {
  readonly database: DatabaseDetails;
  readonly staleness: string | undefined;
}

function Database({ database: { id, summary, instances, findings }, staleness }: DatabaseProps) {
  return (
    <section aria-label="Database" class="database">
      <h3>Database {id}</h3>
      {staleness !== undefined && <p class="caution">{staleness}</p>}
      {summary.text !== '' && <p class={summary.isBad ? 'refused' : ''}>{summary.text}</p>}
      <dl>
        {instances.map(({ node, role, facts, position }) => [
          <dt key={node}>{node}</dt>,
          <dd key={`${node} state`}>
            <b>{role}</b> {position !== undefined && <code class="quiet">{position}</code>}
            {facts.map((fact) => (
              <p key={fact}>{fact}</p>
            ))}
          </dd>,
        ])}
      </dl>
      {findings.map(({ text, isBad }) => (
        <p key={text} class={isBad ? 'refused' : ''}>
          {text}
        </p>
      ))}
      <Command text={commandText(['db', 'status', id])} />
    </section>
  );
}
