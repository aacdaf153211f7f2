import { actionLabel, type OperatorAction } from '../actions/operator-action.ts';
import type { ProblemView } from '../view/cluster-view.ts';
import { Command } from './command.tsx';
import { plainText, When } from './time.tsx';

const MAX_PROBLEMS = 8;
const LEVELS = { critical: 'Critical', warning: 'Warning', note: 'Note' } as const;

export interface ProblemsProps {
  readonly problems: readonly ProblemView[];
  /** Called when the user selects a suggested action, before it is run. */
  readonly onChoose: (action: OperatorAction) => void;
}

/** Lists the cluster's problems, most severe first, including early warnings. */
export function Problems({ problems, onChoose }: ProblemsProps) {
  if (problems.length === 0) return null;
  const line = (problem: ProblemView) => (
    <ProblemLine key={`${problem.level}${problem.text}`} problem={problem} onChoose={onChoose} />
  );
  const more = problems.slice(MAX_PROBLEMS);
  return (
    <section class="problems" aria-label="Problems">
      <ul>{problems.slice(0, MAX_PROBLEMS).map(line)}</ul>
      {more.length > 0 && (
        <details>
          <summary>{more.length} more</summary>
          <ul>{more.map(line)}</ul>
        </details>
      )}
    </section>
  );
}

function ProblemLine({
  problem,
  onChoose,
}: Pick<ProblemsProps, 'onChoose'> & { readonly problem: ProblemView }) {
  const { level, text, sinceMs, atMs, cause, help, deed: action } = problem;
  const timeMs = sinceMs ?? atMs;
  return (
    <li class={level}>
      <span class="mark">{LEVELS[level]}</span>
      <div>
        <p>
          {plainText(text)}{' '}
          {timeMs !== undefined && <When atMs={timeMs} word={sinceMs === undefined ? 'at' : 'since'} />}
        </p>
        {cause !== undefined && <p class="quiet">{plainText(cause)}</p>}
        {help !== undefined && (
          <Command text={help}>
            {action && (
              <button type="button" class="small" onClick={() => onChoose(action)}>
                {actionLabel(action)} …
              </button>
            )}
          </Command>
        )}
      </div>
    </li>
  );
}
