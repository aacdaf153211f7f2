import { actionLabel, isDisruptive } from '../actions/operator-action.ts';
import type { ClusterView, IncidentView, ProblemView } from '../view/cluster-view.ts';
import { Acknowledgement } from './acknowledgement.tsx';
import type { Subject } from './available-actions.ts';
import { Command } from './command.tsx';
import { IncidentLinks } from './incident-links.tsx';
import type { LiveCluster } from './live-cluster.ts';
import { useShortened } from './shortened.tsx';
import { plainText, When } from './time.tsx';

const LEVELS = { critical: 'Critical', warning: 'Warning', note: 'Note' } as const;

export interface ProblemsProps {
  readonly view: ClusterView;
  readonly cluster: LiveCluster;
  /** Called when the user selects a suggested action, before it is run. */
  readonly onChoose: (subject: Subject) => void;
}

/** Shows failed fencing and failed fence devices, which keep the cluster from recovering anything else. */
export function FencingAlarm({ view: { fencing }, ...handlers }: ProblemsProps) {
  if (fencing.failures.length === 0) return null;
  return (
    <section class={`alarm ${fencing.level}`} aria-label="Fencing failures">
      <h2 aria-live="assertive">{fencing.text}</h2>
      <ProblemList problems={fencing.failures} limit={2} {...handlers} />
    </section>
  );
}

/** Lists the open incidents, and then the problems that are not part of one. */
export function Problems({ view, ...handlers }: ProblemsProps) {
  const incidents = view.incidents.filter(({ reportedBy }) => !reportedBy);
  const problems = view.problems.filter(({ reportedBy }) => !reportedBy);
  const none = view.quorate ? 'None.' : 'None known to this node.';
  return (
    <div class="card urgent">
      <section aria-label="Open incidents">
        <h2>Open incidents</h2>
        {view.incidents.length === 0 && <p class="quiet">{none}</p>}
        {incidents.length < view.incidents.length && <p class="quiet">Failed fencing is shown at the top.</p>}
        <ProblemList problems={incidents} limit={4} {...handlers} />
      </section>
      {problems.length > 0 && (
        <section aria-label="Problems">
          <h2>{view.incidents.length > 0 ? 'Other problems' : 'Problems'}</h2>
          <ProblemList problems={problems} limit={3} {...handlers} />
        </section>
      )}
    </div>
  );
}

interface ListProps extends Omit<ProblemsProps, 'view'> {
  readonly problems: readonly (ProblemView | IncidentView)[];
  readonly limit: number;
}

function ProblemList({ problems, limit, ...handlers }: ListProps) {
  const [shown, more] = useShortened(problems, limit);
  return (
    <>
      <ul class="problems">
        {shown.map((problem) => (
          <ProblemLine
            key={'id' in problem ? problem.id : problem.level + problem.text}
            problem={problem}
            {...handlers}
          />
        ))}
      </ul>
      {more}
    </>
  );
}

export function ProblemLine({
  problem,
  onChoose,
  cluster,
  isInPanel,
}: Omit<ProblemsProps, 'view'> & {
  readonly problem: ProblemView | IncidentView;
  readonly isInPanel?: boolean;
}) {
  const { level, text, sinceMs, atMs, cause, condition, help: command, action } = problem;
  const timeMs = sinceMs ?? atMs;
  return (
    <li class={level}>
      <p class="meta">
        <b>{LEVELS[level]}</b>
        {timeMs !== undefined && <When atMs={timeMs} word={sinceMs === undefined ? 'at' : 'since'} />}
        {'id' in problem && <span title={`holdfast history incident ${problem.id}`}>{problem.id}</span>}
      </p>
      <p>{plainText(text)}</p>
      {cause !== undefined && <p class="quiet">{plainText(cause)}</p>}
      {condition !== undefined && <p>{condition}</p>}
      {command !== undefined && (
        <Command text={command}>
          {action && !cluster.state.isReadOnly && (
            <button
              type="button"
              class={isDisruptive(action) ? 'small hard' : 'small'}
              onClick={() => onChoose({ about: action.about, name: action.name, first: action })}
            >
              {actionLabel(action)} …
            </button>
          )}
        </Command>
      )}
      <IncidentLinks id={'id' in problem && !isInPanel ? problem.id : undefined} runbook={problem.runbook} />
      {'id' in problem && <Acknowledgement incident={problem} cluster={cluster} />}
    </li>
  );
}
