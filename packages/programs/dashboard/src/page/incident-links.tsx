import { fragmentOf } from './route.ts';

interface IncidentLinksProps {
  /** Absent for a problem that is not an incident. */
  readonly id?: string | undefined;
  readonly runbook?: string | undefined;
}

/** Links to the runbook and the post-mortem. The runbook gets its own tab, to be read beside the live status. */
export function IncidentLinks({ id, runbook }: IncidentLinksProps) {
  return (
    <p class="links">
      {runbook !== undefined && (
        <a href={runbook} target="_blank" rel="noopener">
          Runbook
        </a>
      )}
      {id !== undefined && <a href={fragmentOf({ about: 'incident', name: id })}>Post-mortem</a>}
    </p>
  );
}
