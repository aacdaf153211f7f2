import type { MemberView } from '../view/cluster-view.ts';

/** With more nodes than this, the healthy ones are collapsed. */
const MAX_SHOWN = 12;

export interface MembersProps {
  readonly members: readonly MemberView[];
  readonly onChoose: (name: string) => void;
}

/** Shows a tile for each node with its state and its number of services. */
export function Members({ members, onChoose }: MembersProps) {
  const isNotable = ({ level, standby, maintenance, marks }: MemberView) =>
    level !== 'well' || standby || maintenance || marks.includes('leader');
  const isLarge = members.length > MAX_SHOWN;
  const shown = isLarge ? members.filter(isNotable) : members;
  const rest = isLarge ? members.filter((each) => !isNotable(each)) : [];
  const tile = (member: MemberView) => <Member key={member.name} member={member} onChoose={onChoose} />;
  return (
    <section aria-label="Nodes">
      <h2>Nodes</h2>
      <ul class="members">{shown.map(tile)}</ul>
      {rest.length > 0 && (
        <details>
          <summary>{rest.length} more are online</summary>
          <ul class="members">{rest.map(tile)}</ul>
        </details>
      )}
    </section>
  );
}

function Member({
  member,
  onChoose,
}: {
  readonly member: MemberView;
  readonly onChoose: (name: string) => void;
}) {
  const { name, level, state, marks, runs } = member;
  return (
    <li>
      <button type="button" class={`member ${level}`} onClick={() => onChoose(name)}>
        <b>{name}</b>
        <span>{[state, ...marks].join(', ')}</span>
        <span class="quiet">{runs === 1 ? '1 resource' : `${runs} resources`}</span>
      </button>
    </li>
  );
}
