import { useMemo, useState } from 'preact/hooks';
import type { ClusterView, NodeView } from '../view/cluster-view.ts';
import type { Subject } from './available-actions.ts';
import { type CellMark, type MatrixRow, type MatrixSection, markOn, stateOf } from './matrix-rows.ts';

/** The symbol, class and description of each mark. Each has a symbol of its own, so that colour is not needed. */
const MARKS: Readonly<Record<CellMark, readonly [symbol: string, style: string, label: string]>> = {
  S: ['', 'running', 'running'],
  P: ['P', 'promoted', 'promoted'],
  U: ['U', 'unpromoted', 'unpromoted'],
  '~': ['…', 'changing', 'changing'],
  '!': ['!', 'failed', 'failed'],
  x: ['×', 'earlier', 'failed here earlier'],
  '?': ['?', 'unknown', 'unknown, last seen here'],
};
/** With more nodes than these, the names of the columns are turned: on a phone, and on any screen. */
const MAX_PHONE_COLUMNS = 3;
const MAX_WIDE_COLUMNS = 6;

export interface MatrixTableProps {
  readonly sections: readonly MatrixSection[];
  readonly members: readonly NodeView[];
  readonly onChoose: (subject: Subject) => void;
  readonly onToggle: (ids: readonly string[], isOpen: boolean) => void;
}

/** The table of the matrix. Its rows are one tab stop, within which the arrow keys move. */
export function MatrixTable({ sections, members, onChoose, onToggle }: MatrixTableProps) {
  const [focused, setFocused] = useState('');
  const ids = sections.flatMap(({ rows }) => rows.map(({ id }) => id));
  const tabStop = ids.includes(focused) ? focused : ids[0];
  const size = members.length > MAX_WIDE_COLUMNS ? 'many' : members.length > MAX_PHONE_COLUMNS ? 'some' : '';
  return (
    <table class={size} style={{ '--nodes': members.length }} onKeyDown={moveFocus}>
      <thead>
        <tr>
          <th scope="col" class="corner">
            Resource
          </th>
          {members.map((member) => (
            <NodeHeader key={member.name} member={member} onChoose={onChoose} />
          ))}
        </tr>
      </thead>
      {sections.map(({ title, count, rows }) => (
        <tbody key={title}>
          <tr class="section">
            <th scope="rowgroup">
              {title} <span class="quiet">{count}</span>
            </th>
            <td colSpan={members.length} />
          </tr>
          {rows.map((row) => (
            <Row
              key={row.id}
              row={row}
              members={members}
              isTabStop={row.id === tabStop}
              onFocus={setFocused}
              onChoose={onChoose}
              onToggle={onToggle}
            />
          ))}
        </tbody>
      ))}
    </table>
  );
}

function moveFocus(event: KeyboardEvent): void {
  const names = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('button.name')];
  const at = names.indexOf(event.target as HTMLElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: names.length - 1 }[event.key];
  if (at < 0 || to === undefined) return;
  event.preventDefault();
  names[to]?.focus();
}

function NodeHeader({
  member,
  onChoose,
}: Pick<MatrixTableProps, 'onChoose'> & { readonly member: NodeView }) {
  const { name, level, state, marks, runs, unknown, standby, maintenance } = member;
  const labels = [state, ...marks].join(', ');
  const symbol = level !== 'well' ? (unknown ? '?' : '!') : standby ? 'S' : maintenance ? 'M' : '';
  const count = unknown ? '' : `, ${runs} ${runs === 1 ? 'resource' : 'resources'}`;
  const description = `${name} ${labels}${count}`;
  return (
    <th scope="col" class={`node ${level}`}>
      <button
        type="button"
        aria-label={description}
        title={description}
        onClick={() => onChoose({ about: 'member', name })}
      >
        <b>{name}</b>
        <small>{state === 'online' && marks.length > 0 ? marks.join(', ') : labels}</small>
        <i>{symbol}</i>
      </button>
    </th>
  );
}

interface RowProps extends Omit<MatrixTableProps, 'sections'> {
  readonly row: MatrixRow;
  readonly isTabStop: boolean;
  readonly onFocus: (id: string) => void;
}

function Row({
  row: { id, depth, parts, isOpen },
  members,
  isTabStop,
  onFocus,
  onChoose,
  onToggle,
}: RowProps) {
  const { level, state } = stateOf(parts);
  const isContainer = isOpen !== undefined;
  const detail = parts.length > 1 ? `${parts.length} resources` : parts[0]?.agent;
  const onKeyDown = ({ key }: KeyboardEvent) => {
    if (isContainer && (key === 'ArrowLeft' || key === 'ArrowRight')) onToggle([id], key === 'ArrowRight');
  };
  return (
    <tr class={isContainer ? `${level} container` : level}>
      <th scope="row">
        <div style={{ '--depth': depth }}>
          {isContainer && (
            <button
              type="button"
              class="toggle"
              tabIndex={-1}
              aria-expanded={isOpen}
              aria-label={`Parts of ${id}`}
              onClick={() => onToggle([id], !isOpen)}
            />
          )}
          <button
            type="button"
            class="name"
            title={id}
            tabIndex={isTabStop ? 0 : -1}
            onFocus={() => onFocus(id)}
            onKeyDown={onKeyDown}
            onClick={() => onChoose({ about: 'resource', name: id })}
          >
            {id}
          </button>
          <span class="detail">{!isOpen && detail}</span>
          <span class="state" title={state}>
            {!isOpen && state}
          </span>
        </div>
      </th>
      {members.map(({ name, state: nodeState, unknown }) => {
        const mark = isOpen ? undefined : markOn(parts, name);
        return (
          <td key={name} class={unknown ? 'unseen' : nodeState === 'online' ? undefined : 'off'}>
            {mark && <Mark mark={mark} title={`${id} on ${name}: ${MARKS[mark][2]}`} />}
          </td>
        );
      })}
    </tr>
  );
}

function Mark({ mark, title }: { readonly mark: CellMark; readonly title?: string }) {
  const [symbol, style, label] = MARKS[mark];
  return (
    <span class={`cell ${style}`} role="img" aria-label={label} title={title}>
      {symbol}
    </span>
  );
}

/** Explains the marks that occur in the matrix. */
export function Legend({ resources, members }: Pick<ClusterView, 'resources' | 'members'>) {
  const used = useMemo(
    () => new Set(resources.flatMap((each) => members.map(({ name }) => markOn([each], name)))),
    [resources, members],
  );
  return (
    <p class="legend" aria-hidden="true">
      {(Object.keys(MARKS) as CellMark[])
        .filter((mark) => used.has(mark))
        .map((mark) => (
          <span key={mark}>
            <Mark mark={mark} /> {MARKS[mark][2]}
          </span>
        ))}
      {members.some(({ unknown }) => unknown) && (
        <span>
          <span class="cell unseen" /> state of the node unknown
        </span>
      )}
    </p>
  );
}
