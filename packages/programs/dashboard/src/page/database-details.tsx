import { commandText } from '../actions/operator-action.ts';
import type { ResourceView } from '../view/cluster-view.ts';
import type { DatabaseDetails, DatabaseReading } from '../view/database-details.ts';
import { Command } from './command.tsx';
import type { Reading } from './data-freshness.ts';
import { hasDatabaseAgent, knowledgeOf } from './database-knowledge.ts';
import { Loaded } from './reading.tsx';
import { plainText } from './time.tsx';

interface DatabasesProps {
  readonly parts: readonly ResourceView[];
  readonly reading: Reading<DatabaseReading>;
}

/** Shows the roles and the lag of each database in a resource, and which nodes are safe to lose. */
export function Databases({ parts, reading }: DatabasesProps) {
  const knowledge = knowledgeOf(parts, reading);
  const isKnown = knowledge.kind === 'known';
  // Any promotable resource is asked about, but most of them are no databases.
  if (isKnown ? knowledge.databases.length === 0 : !parts.some(hasDatabaseAgent)) return null;
  return (
    <section aria-label="Database" class="database">
      <Loaded reading={reading}>
        {({ staleness }) =>
          isKnown ? (
            knowledge.databases.map((each) => (
              // An old answer must not go on saying which nodes are safe to lose.
              <Database
                key={each.id}
                database={reading.problem ? { ...each, findings: [] } : each}
                staleness={staleness}
              />
            ))
          ) : (
            <p class="quiet">
              The state of the database is unavailable, or you do not have permission to read it.
            </p>
          )
        }
      </Loaded>
    </section>
  );
}

interface DatabaseProps {
  readonly database: DatabaseDetails;
  readonly staleness: string | undefined;
}

function Database({ database: { id, summary, instances, findings }, staleness }: DatabaseProps) {
  return (
    <>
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
          {plainText(text)}
        </p>
      ))}
      <Command text={commandText(['db', 'status', id])} />
    </>
  );
}
