import { useEffect, useRef } from 'preact/hooks';
import type { ClusterView } from '../view/cluster-view.ts';
import { Actions, type ActionsProps } from './actions.tsx';
import { partsOf, type Subject } from './available-actions.ts';
import { stateOf } from './matrix-rows.ts';
import { ResourceSections } from './resource-details.tsx';

export interface PanelProps extends ActionsProps {
  readonly onChoose: (subject: Subject | undefined) => void;
}

/** The panel of a resource or node, with its state and its actions. */
export function Panel({ subject, view, cluster, onChoose }: PanelProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = useRef<HTMLButtonElement>(null);
  const { about, name } = subject;
  useEffect(() => dialog.current?.showModal(), []);
  // Following the graph replaces the element that has the focus.
  useEffect(() => close.current?.focus(), [name]);
  return (
    <dialog
      ref={dialog}
      onClose={() => onChoose(undefined)}
      aria-labelledby="panel-title"
      {...{ closedby: 'any' }}
    >
      <form method="dialog" class="heading">
        <h2 id="panel-title">{name}</h2>
        <button type="submit" class="small" ref={close}>
          Close
        </button>
      </form>
      <div key={`${about} ${name}`}>
        {about === 'member' ? (
          <NodeState name={name} view={view} />
        ) : (
          <ResourceState name={name} view={view} />
        )}
        <Actions subject={subject} view={view} cluster={cluster} />
        {about === 'resource' && partsOf(name, view).length > 0 && (
          <ResourceSections name={name} view={view} cluster={cluster} onChoose={onChoose} />
        )}
      </div>
    </dialog>
  );
}

interface StateProps {
  readonly name: string;
  readonly view: ClusterView;
}

function NodeState({ name, view }: StateProps) {
  const member = view.members.find((each) => each.name === name);
  if (!member) return <p>This node is no longer in the cluster.</p>;
  const { state, marks, loss, runs, unknown } = member;
  return (
    <p>
      {[state, ...marks].join(', ')}
      {!unknown && `, ${runs} ${runs === 1 ? 'resource' : 'resources'}`}. {loss}
    </p>
  );
}

function ResourceState({ name, view }: StateProps) {
  const parts = partsOf(name, view);
  const [first] = parts;
  if (!first) return <p>This resource is no longer configured.</p>;
  const { level, state } = stateOf(parts);
  const lastSeen = [...new Set(parts.flatMap((each) => each.lastSeen ?? []))];
  const nodes = [...new Set(parts.flatMap(({ copies }) => Object.keys(copies)))].filter(
    (node) => !lastSeen.includes(node),
  );
  const isPrimitive = first.id === name;
  return (
    <div class={level}>
      <p>
        <b class="state">{state}</b>
        {nodes.length > 0 && ` on ${nodes.join(', ')}`}
        {lastSeen.length > 0 && `, last seen on ${lastSeen.join(', ')}`}
      </p>
      <p class="quiet">
        {isPrimitive
          ? [
              `${first.agent}${first.prefersAvailability ? ' with guarantee=availability' : ''}`,
              ...first.parents.toReversed(),
            ].join(', in ')
          : `Contains ${parts.map(({ id }) => id).join(', ')}`}
      </p>
      {isPrimitive && first.reason !== undefined && <p class="state">{first.reason}</p>}
    </div>
  );
}
