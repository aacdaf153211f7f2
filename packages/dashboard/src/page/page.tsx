// Entry point of the dashboard UI. All data is rendered as text, so user and agent input cannot inject markup.
import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ActionDialog } from './action-dialog.tsx';
import type { Subject } from './available-actions.ts';
import { Freshness, HealthBanner } from './health-banner.tsx';
import { LiveCluster, type LiveState } from './live-cluster.ts';
import { Members } from './members.tsx';
import { Problems } from './problems.tsx';
import { Resources } from './resources.tsx';
import { SidePanels } from './side-panels.tsx';
import { SignIn } from './sign-in.tsx';

function Dashboard({ cluster, state }: { readonly cluster: LiveCluster; readonly state: LiveState }) {
  const [subject, setSubject] = useState<Subject>();
  const { key, view, user, entrance, problem } = state;
  useEffect(() => {
    const count = view?.problems.filter(({ level }) => level !== 'note').length ?? 0;
    // Show `?` when disconnected, because a background tab displays only its title and not the age of the data.
    const mark = problem === undefined ? count : '?';
    document.title = `${mark === 0 ? '' : `(${mark}) `}${view?.cluster ?? 'Holdfast'}`;
  }, [view, problem]);
  if (key === undefined) return <SignIn state={state} cluster={cluster} />;
  return (
    <>
      <header>
        <b>{view?.cluster ?? 'Holdfast'}</b>
        <Freshness state={state} />
        {user !== undefined && <span class="user">{user}</span>}
        {entrance === 'token' && (
          <button type="button" class="small" onClick={() => cluster.signOut()}>
            Sign out
          </button>
        )}
      </header>
      <main>
        <HealthBanner state={state} cluster={cluster} />
        {view && (
          <>
            <Problems
              problems={view.problems}
              onChoose={(action) => setSubject({ about: action.about, name: action.name, first: action })}
            />
            <div class="columns">
              <div>
                <Members members={view.members} onChoose={(name) => setSubject({ about: 'member', name })} />
                <Resources view={view} onChoose={(name) => setSubject({ about: 'resource', name })} />
              </div>
              <SidePanels state={state} />
            </div>
          </>
        )}
      </main>
      {subject && view && (
        <ActionDialog
          key={`${subject.about} ${subject.name}`}
          subject={subject}
          view={view}
          cluster={cluster}
          onClose={() => setSubject(undefined)}
        />
      )}
    </>
  );
}

const cluster = new LiveCluster((state) =>
  render(<Dashboard cluster={cluster} state={state} />, document.body),
);
void cluster.start();
