import { afterEach, expect, it, vi } from 'vitest';
import { type FreshnessInput, freshnessOf } from '../../src/page/data-freshness.ts';

afterEach(() => vi.unstubAllGlobals());

it.each([
  ['live', {}, 0],
  ['live', { ageMs: null }, 6_000],
  ['old', { ageMs: 8_000 }, 0],
  ['minority', { ageMs: 8_000, quorate: false }, 0],
  ['lost', {}, 8_000],
])('the data counts as %s for %j received %i ms ago', (freshness, view, silentMs) => {
  expect(freshnessOf({ view: { quorate: true, ageMs: 0, ...view }, heardMs: 1_000 }, 1_000 + silentMs)).toBe(
    freshness,
  );
  expect(freshnessOf({ heardMs: 1_000, problem: 'gone' }, 1_000)).toBe('lost');
});

it('messages from the dashboard server itself do not count as updates from a hung node', async () => {
  const streams: ReadableStreamDefaultController<Uint8Array>[] = [];
  const live = new ReadableStream<Uint8Array>({ start: (controller) => void streams.push(controller) });
  const answers: Readonly<Record<string, () => Response>> = {
    '/api/entrance': () => Response.json({ entrance: 'open' }),
    '/api/session': () => Response.json({ key: 'key' }),
    '/api/live': () => new Response(live),
  };
  vi.stubGlobal('addEventListener', () => {});
  vi.stubGlobal('location', { hash: '#key=secret', pathname: '/' });
  vi.stubGlobal('history', { replaceState: () => undefined });
  vi.stubGlobal('sessionStorage', { getItem: () => null, setItem: () => undefined });
  vi.stubGlobal('fetch', async (path: string) => answers[path]?.());
  const states: FreshnessInput[] = [];
  // The module is imported dynamically because it needs browser types.
  const file = new URL('../../src/page/live-cluster.ts', import.meta.url).href;
  const { LiveCluster } = (await import(file)) as {
    LiveCluster: new (onChange: (state: FreshnessInput) => void) => { start(): Promise<void> };
  };
  await new LiveCluster((state) => states.push(state)).start();
  const send = (text: string) => streams[0]?.enqueue(new TextEncoder().encode(text));
  // JSON leaves these line separators unescaped, and they must not end the event.
  const view = { quorate: true, ageMs: 0, reason: 'a\u2028b\u2029c' };
  send(`event: view\ndata: ${JSON.stringify(view)}\n\n`);
  await expect.poll(() => states.at(-1)?.view).toEqual(view);
  const count = states.length;
  send(': here\n\n');
  send('event: stories\ndata: []\n\n');
  await expect.poll(() => states.length).toBeGreaterThan(count);
  expect(states.at(-1)?.heardMs).toBe(states[count - 1]?.heardMs);
  expect(states.length).toBe(count + 1);
});
