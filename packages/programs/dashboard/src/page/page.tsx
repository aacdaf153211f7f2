// Entry point of the dashboard UI. All data is rendered as text, so user and agent input cannot inject markup.
import { render } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Subject } from './available-actions.ts';
import { ConfigurationEditor } from './configuration-editor.tsx';
import { isOutdated } from './data-freshness.ts';
import { Dialog } from './dialog.tsx';
import { Freshness, HealthBanner, Notice } from './health-banner.tsx';
import { IncidentPanel } from './incident-panel.tsx';
import { Links } from './links.tsx';
import { LiveCluster, type LiveState } from './live-cluster.ts';
import { Matrix } from './matrix.tsx';
import { Panel } from './panel.tsx';
import { FencingAlarm, Problems } from './problems.tsx';
import { Fencing, RecentHistory } from './side-panels.tsx';
import { SignIn } from './sign-in.tsx';
import { Tickets } from './tickets.tsx';
import { TimeZone } from './time.tsx';
import { Timeline } from './timeline.tsx';
import { useRoute } from './use-route.ts';

const TABS = [
  ['overview', 'Overview'],
  ['configuration', 'Configuration'],
] as const;

interface PageProps {
  readonly cluster: LiveCluster;
  readonly state: LiveState;
}

function Page({ cluster, state }: PageProps) {
  const { key, view, freshness } = state;
  useEffect(() => {
    const count = view?.problems.filter(({ level }) => level !== 'note').length ?? 0;
    // Show `?` when disconnected, because a background tab displays only its title and not the age of the data.
    const mark = key !== undefined && isOutdated(freshness) ? '?' : count;
    document.title = `${mark === 0 ? '' : `(${mark}) `}${view?.cluster ?? 'Holdfast'}`;
  }, [view, freshness]);
  return key === undefined ? (
    <SignIn state={state} cluster={cluster} />
  ) : (
    <Dashboard state={state} cluster={cluster} />
  );
}

function Dashboard({ cluster, state }: PageProps) {
  const [route, go] = useRoute();
  // A panel lies over the tab from which it was opened.
  const lastTab = useRef<(typeof TABS)[number][0]>('overview');
  if (!('name' in route)) lastTab.current = route.about;
  const tab = lastTab.current;
  const close = () => go({ about: tab });
  const { view, user, entrance } = state;
  return (
    <>
      <header>
        <b>{view?.cluster ?? 'Holdfast'}</b>
        <Freshness state={state} />
        <nav>
          {TABS.map(([each, label]) => (
            <button type="button" key={each} aria-current={each === tab} onClick={() => go({ about: each })}>
              {label}
            </button>
          ))}
        </nav>
        {user !== undefined && <span class="user">{user}</span>}
        {entrance === 'token' && (
          <button type="button" class="small" onClick={() => cluster.signOut()}>
            Sign out
          </button>
        )}
      </header>
      <main tabIndex={-1}>
        <HealthBanner state={state} cluster={cluster} />
        {view && <FencingAlarm cluster={cluster} view={view} onChoose={go} />}
        <div hidden={tab !== 'overview'}>
          <Overview state={state} onChoose={go} />
        </div>
        <ConfigurationEditor cluster={cluster} isShown={tab === 'configuration'} />
        <TimeZone />
      </main>
      {view && 'name' in route && (
        <Dialog
          title={route.about === 'incident' ? `Incident ${route.name}` : route.name}
          notice={<Notice state={state} cluster={cluster} />}
          isStale={isOutdated(state.freshness)}
          onClose={close}
        >
          {route.about === 'incident' ? (
            <IncidentPanel key={route.name} id={route.name} state={state} cluster={cluster} onChoose={go} />
          ) : (
            <Panel
              key={`${route.about} ${route.name}`}
              subject={{ ...route, about: route.about }}
              view={view}
              cluster={cluster}
              onChoose={go}
            />
          )}
        </Dialog>
      )}
    </>
  );
}

function Overview({
  state,
  onChoose,
}: {
  readonly state: LiveState;
  readonly onChoose: (subject: Subject) => void;
}) {
  const { view, freshness, history, timeline } = state;
  if (!view) return null;
  return (
    <div class={isOutdated(freshness) ? 'columns stale' : 'columns'}>
      <div class="wide">
        <Matrix view={view} onChoose={onChoose} />
        <Timeline timeline={timeline} isQuorate={view.quorate} onChoose={onChoose} />
        {history && <RecentHistory {...history} />}
      </div>
      <aside>
        <Problems cluster={cluster} view={view} onChoose={onChoose} />
        {view.tickets && <Tickets tickets={view.tickets} />}
        <Fencing fencing={view.fencing} />
        {view.links.length > 0 && <Links node={view.answeredBy} links={view.links} />}
      </aside>
    </div>
  );
}

const cluster = new LiveCluster((state) => render(<Page cluster={cluster} state={state} />, document.body));
void cluster.start();
