import { formatAge } from '@holdfast/model';
import { isOutdated } from './data-freshness.ts';
import type { LiveCluster, LiveState } from './live-cluster.ts';
import { clockText, useNow } from './time.tsx';

export interface HealthBannerProps {
  readonly state: LiveState;
  readonly cluster: LiveCluster;
}

/** Shows the cluster's overall health. */
export function HealthBanner({ state, cluster }: HealthBannerProps) {
  const { view, freshness, problem } = state;
  if (!view) return <Waiting problem={problem} />;
  const [lead, ...rest] = view.sentence.split(/(?<=\.) /);
  return (
    <section class={`stand ${isOutdated(freshness) ? 'old' : view.level}`} aria-live="polite">
      <Notice state={state} cluster={cluster} />
      <h1>
        {lead} <small>{rest.join(' ')}</small>
      </h1>
      {view.underWay !== undefined && <p class="quiet">In progress: {view.underWay}</p>}
    </section>
  );
}

/** Says that the data is stale or comes from a minority. A panel repeats this, because it covers the banner. */
export function Notice({ state, cluster }: HealthBannerProps) {
  const { view, freshness = 'live', heardMs } = state;
  if (!view || freshness === 'live') return null;
  const [title, text] = {
    lost: ['Not live.', `No node is responding. Showing the status as of ${clockText(heardMs)}.`],
    minority: [
      'No quorum on this node.',
      `${view.answeredBy} is cut off from most of the cluster: this status may be out of date.`,
    ],
    old: [
      'Out of date.',
      `${view.answeredBy} has had no update from the leader since ${clockText(heardMs - (view.ageMs ?? 0))}.`,
    ],
  }[freshness];
  return (
    <p class="notice" role="alert">
      <b>{title}</b> {text} <OtherDashboards state={state} cluster={cluster} />
    </p>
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
      {problem !== undefined && <p>{problem} Retrying every second.</p>}
    </section>
  );
}

/** Shows which node provides the data, or how long ago it last responded. */
export function Freshness({ state }: { readonly state: LiveState }) {
  const now = useNow(1_000);
  const { view, heardMs } = state;
  if (!view) return null;
  const isLive = state.freshness !== 'lost';
  return (
    <span class={isLive ? 'live' : 'live lost'}>
      {isLive ? `live from ${view.answeredBy}` : `last updated ${formatAge(now - heardMs)} ago`}
    </span>
  );
}
