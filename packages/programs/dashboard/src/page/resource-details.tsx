import type { ClusterView } from '../view/cluster-view.ts';
import type { ResourceDetails } from '../view/resource-details.ts';
import { partsOf, type Subject } from './available-actions.ts';
import { ConstraintGraph } from './constraint-graph.tsx';
import type { LiveCluster } from './live-cluster.ts';
import { Loaded, useReading } from './reading.tsx';
import { useShortened } from './shortened.tsx';
import { clockText, plainText } from './time.tsx';

export interface ResourceSectionsProps {
  readonly name: string;
  readonly view: ClusterView;
  readonly cluster: LiveCluster;
  readonly onChoose: (subject: Subject) => void;
}

/** Shows why a resource runs where it does, its constraints, parameters, operations and its recent output. */
export function ResourceSections({ name, view, cluster, onChoose }: ResourceSectionsProps) {
  const why = useReading(cluster, 'resource/why', name);
  const reading = useReading(cluster, 'resource/details', name);
  const open = (target: string) =>
    partsOf(target, view).length > 0 ? () => onChoose({ about: 'resource', name: target }) : undefined;
  return (
    <>
      <section aria-label="Placement">
        <h3>Placement</h3>
        <div class="why">
          <Loaded reading={why}>{(lines) => lines.map((line) => <p key={line}>{plainText(line)}</p>)}</Loaded>
        </div>
      </section>
      <section>
        <Loaded reading={reading}>
          {(details) => (
            <>
              <section aria-label="Constraints">
                <h3>Constraints</h3>
                {details.links.length === 0 ? (
                  <p class="quiet">None.</p>
                ) : (
                  <ConstraintGraph
                    name={name}
                    links={details.links}
                    opener={({ side, target }) => (side === 'place' ? undefined : open(target))}
                  />
                )}
                {details.constraints.length > 0 && (
                  <details>
                    <summary>As text</summary>
                    <pre>{details.constraints.join('\n')}</pre>
                  </details>
                )}
              </section>
              <Parameters name={name} parameters={details.parameters} />
              <Operations name={name} operations={details.operations} />
              <Results results={details.results} />
            </>
          )}
        </Loaded>
      </section>
    </>
  );
}

function Parameters({ name, parameters }: Pick<ResourceDetails, 'parameters'> & { readonly name: string }) {
  const [shown, more] = useShortened(parameters ?? [], 8);
  return (
    <section aria-label="Parameters">
      <h3>Parameters</h3>
      {parameters === null && <p class="quiet">Hidden, because it is unknown which of them are private.</p>}
      {parameters?.length === 0 && <p class="quiet">None are configured.</p>}
      <dl class="parameters">
        {shown.map(({ resource, name: parameter, value, isConditional }, at) => [
          <dt key={at}>
            {resource !== name && <span class="quiet">{resource} </span>}
            {parameter}
          </dt>,
          <dd key={`${at} value`}>
            <code>{value}</code>
            {isConditional && <span class="quiet"> where its rule applies</span>}
          </dd>,
        ])}
      </dl>
      {more}
    </section>
  );
}

function Operations({ name, operations }: Pick<ResourceDetails, 'operations'> & { readonly name: string }) {
  const [shown, more] = useShortened(operations, 8);
  return (
    <section aria-label="Operations">
      <h3>Operations</h3>
      {operations.length === 0 && <p class="quiet">None are configured.</p>}
      <dl>
        {shown.map(({ resource, name: operation, settings }, at) => [
          <dt key={at}>
            {resource !== name && <span class="quiet">{resource} </span>}
            {operation}
          </dt>,
          <dd key={`${at} settings`}>
            <code>{settings}</code>
          </dd>,
        ])}
      </dl>
      {more}
    </section>
  );
}

function Results({ results }: Pick<ResourceDetails, 'results'>) {
  const [shown, more] = useShortened(results ?? [], 6);
  return (
    <section aria-label="Recent results and output">
      <h3>Recent results and output</h3>
      {results === null && (
        <p class="quiet">The history is unavailable, or you do not have permission to read it.</p>
      )}
      {results?.length === 0 && <p class="quiet">None in the last 24 hours.</p>}
      <ol class="entries">
        {shown.map(({ id, atMs, text, failed, output }) => (
          <li key={id} class={failed ? 'fault' : ''}>
            <time>{clockText(atMs)}</time> {plainText(text)}
            {output !== undefined && <pre>{output}</pre>}
          </li>
        ))}
      </ol>
      {more}
    </section>
  );
}
