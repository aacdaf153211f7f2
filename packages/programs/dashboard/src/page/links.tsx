import type { LinkRow } from '@holdfast/admin';
import { useShortened } from './shortened.tsx';

/** Lists the measurements of a node's links, those with a problem first. */
export function Links({ node, links }: { readonly node: string; readonly links: readonly LinkRow[] }) {
  return (
    <section class="card" aria-label="Links">
      <h2>Links of {node}</h2>
      <LinkList links={links} />
    </section>
  );
}

export function LinkList({ links }: { readonly links: readonly LinkRow[] }) {
  const [shown, more] = useShortened(links, 4);
  return (
    <>
      <ul class="entries">
        {shown.map(({ peer, link, state, roundTrip, late, longestSilence, reconnections }) => (
          <li key={`${peer} ${link}`} class={state === 'up' ? '' : 'fault'}>
            <b>{peer}</b> link {link}: {state}
            <div class="quiet">
              round trip {roundTrip}, late heartbeats {late}, longest silence {longestSilence}, reconnections{' '}
              {reconnections}
            </div>
          </li>
        ))}
      </ul>
      {more}
    </>
  );
}
