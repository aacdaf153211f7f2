// Entry point of the dashboard UI. All data is rendered as text, so user and agent input cannot inject markup.
import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Subject } from './available-actions.ts';
import { ConfigurationEditor } from './configuration-editor.tsx';
import { freshnessOf } from './data-freshness.ts';
import { Freshness, HealthBanner } from './health-banner.tsx';
import { Links } from './links.tsx';
import { LiveCluster, type LiveState } from './live-cluster.ts';
import { Matrix } from './matrix.tsx';
import { Panel } from './panel.tsx';
import { FencingAlarm, Problems } from './problems.tsx';
import { Fencing, RecentHistory } from './side-panels.tsx';
import { SignIn } from './sign-in.tsx';
import { Tickets } from './tickets.tsx';
import { useNow } from './time.tsx';
import { Timeline } from './timeline.tsx';

const TABS = ['Overview', 'Configuration'] as const;

interface PageProps {
  readonly cluster: LiveCluster;
  readonly state: LiveState;
}

function Page({ cluster, state }: PageProps) {
  const { key, view, problem } = state;
  useEffect(() => {
    const count = view?.problems.filter(({ level }) => level !== 'note').length ?? 0;
    // Show `?` when disconnected, because a background tab displays only its title and not the age of the data.
    const mark = problem === undefined ? count : '?';
    document.title = `${mark === 0 ? '' : `(${mark}) `}${view?.cluster ?? 'Holdfast'}`;
  }, [view, problem]);
  return key === undefined ? (
    <SignIn state={state} cluster={cluster} />
  ) : (
    <Dashboard state={state} cluster={cluster} />
  );
}

function Dashboard({ cluster, state }: PageProps) {
  const [subject, setSubject] = useState<Subject>();
  const [tab, setTab] = useState<(typeof TABS)[number]>('Overview');
  const { view, user, entrance } = state;
  return (
    <>
      <header>
        <b>{view?.cluster ?? 'Holdfast'}</b>
        <Freshness state={state} />
        <nav>
          {TABS.map((each) => (
            <button type="button" key={each} aria-current={each === tab} onClick={() => setTab(each)}>
              {each}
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
      <main>
        <HealthBanner state={state} cluster={cluster} />
        {view && <FencingAlarm cluster={cluster} view={view} onChoose={setSubject} />}
        <div hidden={tab !== 'Overview'}>
          <Overview state={state} onChoose={setSubject} />
        </div>
        <ConfigurationEditor cluster={cluster} isShown={tab === 'Configuration'} />
      </main>
      {subject && view && <Panel subject={subject} view={view} cluster={cluster} onChoose={setSubject} />}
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
  const freshness = freshnessOf(state, useNow(5_000));
  const { view, stories, timeline } = state;
  if (!view) return null;
  return (
    <div class={freshness === 'lost' || freshness === 'old' ? 'columns stale' : 'columns'}>
      <div class="wide">
        <Matrix view={view} onChoose={onChoose} />
        <Timeline timeline={timeline} onChoose={onChoose} />
        {stories && <RecentHistory stories={stories} />}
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
