import type { FencingView, HistoryView } from '../view/cluster-view.ts';
import { useShortened } from './shortened.tsx';
import { clockText, plainText } from './time.tsx';

/** Lists the latest history entries. Each takes at most two lines until it is opened. */
export function RecentHistory({ stories, asOfMs }: HistoryView) {
  const [shown, more] = useShortened(stories ?? [], 8);
  return (
    <section class="card" aria-label="Recent history">
      <h2>Recent history</h2>
      {stories === null && (
        <p class="quiet">The history is unavailable, or you do not have permission to read it.</p>
      )}
      {asOfMs !== undefined && (
        <p class="caution">As of {clockText(asOfMs)}. The history is unavailable now.</p>
      )}
      {stories?.length === 0 && <p class="quiet">No entries in the last 24 hours.</p>}
      <ol class="entries">
        {shown.map(({ id, atMs, level, causes, effects, repeats }) => {
          const [first = '', ...rest] = [...causes, ...effects];
          return (
            <li key={id} class={level}>
              <details>
                <summary>
                  <time>{clockText(atMs)}</time> {repeats !== undefined && <b>{repeats} times: </b>}
                  {plainText(first)}
                </summary>
                {rest.map((line) => (
                  <p key={line}>{plainText(line)}</p>
                ))}
                <code class="quiet">holdfast history show {id}</code>
              </details>
            </li>
          );
        })}
      </ol>
      {more}
    </section>
  );
}

/** Shows the fencing setup and the latest fencing operations. Failures are described at the top of the page. */
export function Fencing({ fencing: { level, text, last, failures } }: { readonly fencing: FencingView }) {
  if (failures.length > 0 && last.length === 0) return null;
  return (
    <section class="card" aria-label="Fencing">
      <h2>Fencing</h2>
      {failures.length === 0 && <p class={level === 'warning' ? 'caution' : 'quiet'}>{text}</p>}
      <FencingList last={last} />
    </section>
  );
}

export function FencingList({ last }: Pick<FencingView, 'last'>) {
  return (
    <ul class="entries">
      {last.map(({ text: what, atMs, isBad }) => (
        <li key={`${atMs}${what}`} class={isBad ? 'fault' : ''}>
          <time>{clockText(atMs)}</time> {plainText(what)}
        </li>
      ))}
    </ul>
  );
}
