import { useState } from 'preact/hooks';
import type { ClusterView, InstanceMark, ResourceView } from '../view/cluster-view.ts';
import { chooseRows, type ResourceRow } from './resource-rows.ts';

/** With more nodes than this, each row lists its nodes by name instead of having one column per node. */
const MAX_COLUMNS = 8;
const SEARCH_THRESHOLD = 12;

const INSTANCE_LABELS: Readonly<Record<InstanceMark, string>> = {
  P: 'promoted',
  U: 'unpromoted',
  S: 'running',
  '!': 'failed',
  '~': 'changing',
};

export interface ResourcesProps {
  readonly view: ClusterView;
  readonly onChoose: (name: string) => void;
}

/** Shows a table of resources by node. */
export function Resources({ view, onChoose }: ResourcesProps) {
  const [search, setSearch] = useState('');
  const [isExpanded, setExpanded] = useState(false);
  const { resources, members } = view;
  const { rows, folded } = chooseRows(resources, search, isExpanded);
  const columns = members.length <= MAX_COLUMNS ? members.map(({ name }) => name) : [];
  return (
    <section aria-label="Resources" class={columns.length > 0 ? 'resources' : 'resources named'}>
      <div class="heading">
        <h2>Resources</h2>
        {resources.length > SEARCH_THRESHOLD && (
          <input
            type="search"
            placeholder="Search"
            title="Search by name, state or node"
            aria-label="Search resources"
            value={search}
            onInput={({ currentTarget }) => setSearch(currentTarget.value)}
          />
        )}
      </div>
      {resources.length === 0 && (
        <p class="quiet">{view.ageMs === null ? 'Unknown on this node.' : 'No resources.'}</p>
      )}
      {rows.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Name</th>
              <th scope="col">State</th>
              {columns.map((name) => (
                <th key={name} scope="col" class="place">
                  {name}
                </th>
              ))}
              <th scope="col" class="where">
                Nodes
              </th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <Row key={`${row.depth} ${row.id}`} row={row} columns={columns} onChoose={onChoose} />
            ))}
          </tbody>
        </table>
      )}
      {folded > 0 && (
        <p class="folded">
          {folded} {rows.length > 0 ? 'more ' : ''}
          {folded === 1 ? 'resource is' : 'resources are'} running normally.{' '}
          <button type="button" class="small" onClick={() => setExpanded(true)}>
            Show all
          </button>
        </p>
      )}
      {search !== '' && rows.length === 0 && <p class="quiet">No resources match the search.</p>}
    </section>
  );
}

interface RowProps {
  readonly row: ResourceRow;
  readonly columns: readonly string[];
  readonly onChoose: (name: string) => void;
}

function Row({ row: { id, depth, resource }, columns, onChoose }: RowProps) {
  const name = (
    <th scope="row" class={`depth${Math.min(depth, 3)}`}>
      <button type="button" class="name" onClick={() => onChoose(id)}>
        {id}
      </button>
    </th>
  );
  if (!resource)
    return (
      <tr class="container">
        {name}
        <td colSpan={columns.length + 2} />
      </tr>
    );
  return (
    <tr class={resource.level}>
      {name}
      <td class="state">{resource.state}</td>
      {columns.map((column) => (
        <td key={column} class="place">
          <InstanceBadge mark={resource.copies[column]} />
        </td>
      ))}
      <td class="where">{nodeListOf(resource)}</td>
    </tr>
  );
}

function InstanceBadge({ mark }: { readonly mark: InstanceMark | undefined }) {
  if (mark === undefined) return null;
  // A started instance is only a dot, so that other states stand out.
  if (mark === 'S')
    return <span class="copy dot" role="img" aria-label={INSTANCE_LABELS.S} title={INSTANCE_LABELS.S} />;
  return <span class={`copy ${INSTANCE_LABELS[mark]}`}>{INSTANCE_LABELS[mark]}</span>;
}

/** Lists a resource's nodes, such as `n1, n2 (promoted)`, for when there is no room for columns. */
function nodeListOf({ copies }: ResourceView): string {
  const labels = Object.entries(copies).map(([node, mark]) =>
    mark === 'S' || mark === 'U' ? node : `${node} (${INSTANCE_LABELS[mark]})`,
  );
  return labels.length > 6
    ? `${labels.slice(0, 5).join(', ')} and ${labels.length - 5} more`
    : labels.join(', ');
}
