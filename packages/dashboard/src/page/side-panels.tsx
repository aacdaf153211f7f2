import type { ComponentChildren } from 'preact';
import type { FencingView, StoryView } from '../view/cluster-view.ts';
import type { LiveState } from './live-cluster.ts';
import { plainText, When } from './time.tsx';

interface Panel {
  readonly title: string;
  /** Renders the panel's content. A falsy result hides the panel. */
  readonly content: (state: LiveState) => ComponentChildren;
}

const PANELS: readonly Panel[] = [
  { title: 'Recent events', content: ({ stories }) => stories && <Stories stories={stories} /> },
  { title: 'Fencing', content: ({ view }) => view && <Fencing fencing={view.fencing} /> },
];

/** Shows the recent events and the fencing status. */
export function SidePanels({ state }: { readonly state: LiveState }) {
  return (
    <aside>
      {PANELS.map(({ title, content }) => {
        const shown = content(state);
        return (
          shown && (
            <section key={title} aria-label={title}>
              <h2>{title}</h2>
              {shown}
            </section>
          )
        );
      })}
    </aside>
  );
}

/** Maximum number of causes shown per incident. The latest are kept, because they matter most. */
const MAX_CAUSES = 3;

function Stories({ stories }: { readonly stories: readonly StoryView[] }) {
  if (stories.length === 0)
    return <p class="quiet">No events in the last 24 hours that you have permission to view.</p>;
  return (
    <ol class="stories">
      {stories.map(({ id, atMs, level, causes, effects }) => (
        <li key={id} class={level}>
          <p class="quiet">
            <When atMs={atMs} />
          </p>
          {causes.slice(-MAX_CAUSES).map((cause) => (
            <p key={cause}>{plainText(cause)}</p>
          ))}
          {effects.length > 0 && (
            <details>
              <summary>{plainText(effects.at(-1) ?? '')}</summary>
              {[...causes.slice(0, -MAX_CAUSES), ...effects.slice(0, -1)].map((line) => (
                <p key={line}>{plainText(line)}</p>
              ))}
              <p class="quiet">holdfast history show {id}</p>
            </details>
          )}
        </li>
      ))}
    </ol>
  );
}

function Fencing({ fencing: { level, text, last } }: { readonly fencing: FencingView }) {
  return (
    <>
      <p class={`fencing ${level}`}>{text}</p>
      <ul class="plain">
        {last.map(({ text: what, atMs, isBad }) => (
          <li key={`${atMs}${what}`} class={isBad ? 'fault' : ''}>
            <p class="quiet">
              <When atMs={atMs} />
            </p>
            <p>{what}</p>
          </li>
        ))}
      </ul>
    </>
  );
}
