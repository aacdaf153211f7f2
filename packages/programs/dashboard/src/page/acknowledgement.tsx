import { useState } from 'preact/hooks';
import type { ActionResult } from '../view/action-result.ts';
import type { IncidentView } from '../view/cluster-view.ts';
import type { LiveCluster } from './live-cluster.ts';
import { clockText } from './time.tsx';

export function Acknowledged({ by, atMs }: NonNullable<IncidentView['acknowledged']>) {
  return (
    <p class="quiet">
      Acknowledged by {by} at {clockText(atMs)}
    </p>
  );
}

/** Shows who has acknowledged an open incident, or a button. It needs no preview, because no service is affected. */
export function Acknowledgement({
  incident,
  cluster,
}: {
  readonly incident: IncidentView;
  readonly cluster: LiveCluster;
}) {
  const [result, setResult] = useState<Pick<ActionResult, 'ok' | 'complaints'> | 'waiting'>();
  if (incident.acknowledged) return <Acknowledged {...incident.acknowledged} />;
  if (cluster.state.isReadOnly) return null;
  const acknowledge = async () => {
    setResult('waiting');
    const response = cluster.post<ActionResult>('acknowledge', { name: incident.id });
    setResult(await response.catch((error: Error) => ({ ok: false, complaints: [error.message] })));
  };
  const refusal = typeof result === 'object' && !result.ok ? result.complaints.join(' ') : undefined;
  return (
    <div class="acknowledge" aria-live="polite">
      <button
        type="button"
        class="small"
        disabled={result !== undefined && refusal === undefined}
        onClick={acknowledge}
      >
        Acknowledge
      </button>
      {refusal !== undefined && <p class="refused">{refusal}</p>}
    </div>
  );
}
