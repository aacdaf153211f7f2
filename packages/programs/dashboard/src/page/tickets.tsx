import type { TicketView } from '../view/cluster-view.ts';
import { useShortened } from './shortened.tsx';
import { plainText } from './time.tsx';

/** Lists the tickets of this site. */
export function Tickets({ tickets }: { readonly tickets: readonly TicketView[] }) {
  const [shown, more] = useShortened(tickets, 5);
  return (
    <section class="card" aria-label="Tickets">
      <h2>Tickets</h2>
      <ul class="entries">
        {shown.map(({ id, state, isLapsed }) => (
          <li key={id} class={isLapsed ? 'fault' : ''}>
            <b>{id}</b> {plainText(state)}
          </li>
        ))}
      </ul>
      {more}
    </section>
  );
}
