import { commandText } from '../actions/operator-action.ts';
import { Command } from './command.tsx';
import { IncidentLinks } from './incident-links.tsx';
import type { ActionResult, LiveState } from './live-cluster.ts';
import { ProblemLine, type ProblemsProps } from './problems.tsx';
import { plainText, useNow } from './time.tsx';
import { useResponse } from './use-response.ts';

const REFRESH_MS = 30_000;

interface IncidentPanelProps extends Omit<ProblemsProps, 'view'> {
  readonly id: string;
  readonly state: LiveState;
}

/** Shows an incident of any age, with the post-mortem that `holdfast history incident` prints. */
export function IncidentPanel({ id, state: { view, timeline }, cluster, onChoose }: IncidentPanelProps) {
  const open = view?.incidents.find((each) => each.id === id);
  const past = timeline?.week.incidents.find((each) => each.id === id);
  const now = useNow(REFRESH_MS);
  const result = useResponse<ActionResult>(
    () => cluster.post('incident/post-mortem', { name: id }),
    JSON.stringify([open, open && now]),
  );
  return (
    <>
      {open ? (
        <ul class="problems">
          <ProblemLine problem={open} cluster={cluster} onChoose={onChoose} isInPanel />
        </ul>
      ) : (
        <IncidentLinks runbook={past?.runbook} />
      )}
      <section aria-label="Post-mortem" class="post-mortem">
        <h3>Post-mortem</h3>
        {typeof result === 'string' ? (
          <p class="quiet">{result}</p>
        ) : result.ok ? (
          <pre>
            {result.lines.map((line, at) => (
              <div key={at}>{plainText(line)}</div>
            ))}
          </pre>
        ) : (
          <p class="refused">{result.complaints.join(' ')}</p>
        )}
        <Command text={commandText(['history', 'incident', id])} />
      </section>
    </>
  );
}
