import type { ClusterView, NodeView } from '../view/cluster-view.ts';
import { Actions, type ActionsProps } from './actions.tsx';
import { partsOf, type Subject } from './available-actions.ts';
import { Databases } from './database-details.tsx';
import { knowledgeOf, mayBeDatabase } from './database-knowledge.ts';
import { Failure } from './failure.tsx';
import { stateOf } from './matrix-rows.ts';
import { NodeSections } from './node-details.tsx';
import { useReading } from './reading.tsx';
import { ResourceSections } from './resource-details.tsx';
import { plainText } from './time.tsx';

/** The lag changes without any change of the status, so the panel has to poll. */
const DATABASE_REFRESH_MS = 3_000;

export interface PanelProps extends Omit<ActionsProps, 'knowledge'> {
  readonly onChoose: (subject: Subject) => void;
}

/** The panel of a resource or node, with its state and its actions. */
export function Panel({ subject, view, cluster, onChoose }: PanelProps) {
  const { about, name } = subject;
  const member = about === 'member' ? view.members.find((each) => each.name === name) : undefined;
  const parts = about === 'resource' ? partsOf(name, view) : [];
  const database = parts.some(mayBeDatabase) ? name : undefined;
  const reading = useReading(cluster, 'database/details', database, DATABASE_REFRESH_MS);
  return (
    <div>
      {about === 'member' ? <NodeState member={member} /> : <ResourceState name={name} view={view} />}
      {/* The actions come first, so that the changing text of a database does not move the buttons. */}
      <Actions subject={subject} view={view} cluster={cluster} knowledge={knowledgeOf(parts, reading)} />
      <Databases parts={parts} reading={reading} />
      {member && <NodeSections member={member} view={view} cluster={cluster} onChoose={onChoose} />}
      {parts.length > 0 && <ResourceSections name={name} view={view} cluster={cluster} onChoose={onChoose} />}
    </div>
  );
}

interface StateProps {
  readonly name: string;
  readonly view: ClusterView;
}

function NodeState({ member }: { readonly member: NodeView | undefined }) {
  if (!member) return <p>The cluster has no node with this name.</p>;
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
  if (!first) return <p>No resource with this name is configured, or your role may not see it.</p>;
  const { level, state } = stateOf(parts);
  const lastSeen = [...new Set(parts.flatMap((each) => each.lastSeen ?? []))];
  const nodes = [...new Set(parts.flatMap(({ copies }) => Object.keys(copies)))].filter(
    (node) => !lastSeen.includes(node),
  );
  const isPrimitive = first.id === name;
  // The later members of a group are down because of the first one that is.
  const failed =
    parts.find((each) => each.failure && each.level === level) ?? parts.find((each) => each.failure);
  const isExplained = failed !== undefined && level !== 'well' && level !== 'note';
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
            ]
              .filter(Boolean)
              .join(', in ')
          : `Contains ${parts.map(({ id }) => id).join(', ')}`}
      </p>
      {isPrimitive && !isExplained && first.reason !== undefined && <p>{plainText(first.reason)}</p>}
      {failed && <Failure resource={failed} isNamed={!isPrimitive} />}
    </div>
  );
}
