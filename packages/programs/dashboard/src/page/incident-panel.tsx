import { commandText } from '../actions/operator-action.ts';
import { Command } from './command.tsx';
import { IncidentLinks } from './incident-links.tsx';
import type { LiveState } from './live-cluster.ts';
import { ProblemLine, type ProblemsProps } from './problems.tsx';
import { Loaded, useReading } from './reading.tsx';
import { plainText } from './time.tsx';

interface IncidentPanelProps extends Omit<ProblemsProps, 'view'> {
  readonly id: string;
  readonly state: LiveState;
}

/** Shows an incident of any age, with the post-mortem that `holdfast history incident` prints. */
export function IncidentPanel({ id, state: { view, timeline }, cluster, onChoose }: IncidentPanelProps) {
  const open = view?.incidents.find((each) => each.id === id);
  const past = timeline?.week.incidents.find((each) => each.id === id);
  const reading = useReading(cluster, 'incident/post-mortem', id);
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
        <Loaded reading={reading}>
          {(lines) => (
            <pre>
              {lines.map((line, at) => (
                <div key={at}>{plainText(line)}</div>
              ))}
            </pre>
          )}
        </Loaded>
        <Command text={commandText(['history', 'incident', id])} />
      </section>
    </>
  );
}
