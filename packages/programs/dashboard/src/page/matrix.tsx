import { useMemo, useRef, useState } from 'preact/hooks';
import type { ClusterView } from '../view/cluster-view.ts';
import type { Subject } from './available-actions.ts';
import { matrixColumns } from './matrix-columns.ts';
import { matrixSections, troubledIn } from './matrix-rows.ts';
import { Legend, MatrixTable } from './matrix-table.tsx';

export interface MatrixProps {
  readonly view: ClusterView;
  readonly onChoose: (subject: Subject) => void;
}

/** Shows the resources by node, with a filter. */
export function Matrix({ view: { resources, members, ageMs }, onChoose }: MatrixProps) {
  const [search, setSearch] = useState('');
  const [onlyProblems, setOnlyProblems] = useState(false);
  const [toggled, setToggled] = useState<ReadonlyMap<string, boolean>>(new Map());
  const { troubled, isOutdated, resort, holdProps } = useSteadyOrder(resources);
  const sections = useMemo(
    () => matrixSections(resources, { search, onlyProblems, troubled, toggled }),
    [resources, search, onlyProblems, troubled, toggled],
  );
  const toggle = (ids: readonly string[], isOpen: boolean) =>
    setToggled((old) => new Map([...old, ...ids.map((id) => [id, isOpen] as const)]));
  const [showsAllNodes, setShowsAllNodes] = useState(false);
  const chosen = useMemo(() => matrixColumns({ members, resources }, search), [members, resources, search]);
  const columns = showsAllNodes ? members : chosen;
  // A large table is not rendered again for each keep-alive.
  const table = useMemo(
    () => <MatrixTable sections={sections} members={columns} onChoose={onChoose} onToggle={toggle} />,
    [sections, columns],
  );
  const containers = resources.flatMap(({ parents }) => parents);
  const hasClosed = sections.some(({ rows }) => rows.some(({ isOpen }) => isOpen === false));
  const none = ageMs === null ? 'The resources are unknown on this node.' : 'No resources are configured.';
  return (
    <section aria-label="Resources" class="matrix card">
      <div class="toolbar">
        <Filter search={search} onChange={setSearch} />
        <button type="button" aria-pressed={onlyProblems} onClick={() => setOnlyProblems(!onlyProblems)}>
          Problems only
        </button>
        {containers.length > 0 && (
          <button type="button" onClick={() => toggle(containers, hasClosed)}>
            {hasClosed ? 'Expand all' : 'Collapse all'}
          </button>
        )}
        {chosen.length < members.length && (
          <button type="button" onClick={() => setShowsAllNodes(!showsAllNodes)}>
            {showsAllNodes ? 'Hide' : 'Show'} {members.length - chosen.length} healthy nodes
          </button>
        )}
      </div>
      <div class="scroller" {...holdProps}>
        {table}
      </div>
      {sections.length === 0 && (
        <p class="empty">{resources.length === 0 ? none : 'No resources match the filter.'}</p>
      )}
      <Legend resources={resources} members={members} />
      {isOutdated && (
        <button type="button" class="go resort" onClick={resort}>
          States have changed: sort again
        </button>
      )}
    </section>
  );
}

function Filter({
  search,
  onChange,
}: {
  readonly search: string;
  readonly onChange: (text: string) => void;
}) {
  return (
    <input
      type="search"
      placeholder="Filter by name, agent, state or node"
      aria-label="Filter resources"
      value={search}
      onInput={({ currentTarget }) => onChange(currentTarget.value)}
    />
  );
}

/** Hook that keeps the order of the rows while the pointer or the keyboard focus is on them. Their cells stay live. */
function useSteadyOrder(resources: ClusterView['resources']) {
  const current = useMemo(() => troubledIn(resources), [resources]);
  const [hasPointer, setPointer] = useState(false);
  const [hasFocus, setFocus] = useState(false);
  const [, setSorts] = useState(0);
  const shown = useRef(current);
  if (!hasPointer && !hasFocus) shown.current = current;
  return {
    troubled: shown.current,
    isOutdated: [...shown.current].join() !== [...current].join(),
    resort: () => {
      shown.current = current;
      setSorts((count) => count + 1);
    },
    holdProps: {
      onPointerEnter: () => setPointer(true),
      onPointerLeave: () => setPointer(false),
      onFocusIn: ({ target }: Event) => setFocus((target as Element).matches(':focus-visible')),
      onFocusOut: () => setFocus(false),
    },
  };
}
