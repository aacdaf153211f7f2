import { formatAge } from '@holdfast/model';
import { freshnessOf } from './data-freshness.ts';
import type { LiveCluster, LiveState } from './live-cluster.ts';
import { clockText, useNow } from './time.tsx';

export interface HealthBannerProps {
  readonly state: LiveState;
  readonly cluster: LiveCluster;
}

/** Shows the cluster's overall health, with a notice if the data is stale or comes from a minority. */
export function HealthBanner({ state, cluster }: HealthBannerProps) {
  const now = useNow(1_000);
  const { view, heardMs, problem } = state;
  if (!view) return <Waiting problem={problem} />;
  const trust = freshnessOf(state, now);
  const [lead, ...rest] = view.sentence.split(/(?<=\.) /);
  const level = trust === 'lost' || trust === 'old' ? 'old' : view.level;
  return (
    <section class={`stand ${level}`} aria-live="polite">
      {trust === 'lost' && (
        <p class="notice" role="alert">
          <b>Not live.</b> No node is responding. Showing the status as of {clockText(heardMs)}.{' '}
          <OtherDashboards state={state} cluster={cluster} />
        </p>
      )}
      {trust === 'minority' && (
        <p class="notice" role="alert">
          <b>No quorum on this node.</b> {view.answeredBy} is cut off from most of the cluster: this status
          may be out of date. <OtherDashboards state={state} cluster={cluster} />
        </p>
      )}
      {trust === 'old' && (
        <p class="notice" role="alert">
          <b>Out of date.</b> {view.answeredBy} has had no update from the leader since{' '}
          {clockText(heardMs - (view.ageMs ?? 0))}.
        </p>
      )}
      <h1>
        {lead} <small>{rest.join(' ')}</small>
      </h1>
      {view.underWay !== undefined && <p class="quiet">In progress: {view.underWay}</p>}
    </section>
  );
}

/** Shows buttons that switch to the dashboards of the other nodes. */
function OtherDashboards({ state: { others = [] }, cluster }: HealthBannerProps) {
  return others.map((origin) => (
    <button type="button" class="small" key={origin} onClick={() => cluster.switchTo(origin)}>
      Switch to {origin.replace('https://', '')}
    </button>
  ));
}

function Waiting({ problem }: { readonly problem: string | undefined }) {
  return (
    <section class="stand old" aria-live="polite">
      <h1>{problem === undefined ? 'Connecting to the cluster …' : 'No node is responding.'}</h1>
      {problem !== undefined && <p>{problem}. Retrying every second.</p>}
    </section>
  );
}

/** Shows which node provides the data, or how long ago it last responded. */
export function Freshness({ state }: { readonly state: LiveState }) {
  const now = useNow(1_000);
  const { view, heardMs } = state;
  if (!view) return null;
  const isLive = freshnessOf(state, now) !== 'lost';
  return (
    <span class={isLive ? 'live' : 'live lost'}>
      {isLive ? `live from ${view.answeredBy}` : `last updated ${formatAge(now - heardMs)} ago`}
    </span>
  );
}
