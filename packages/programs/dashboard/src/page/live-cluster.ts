import type { ClusterView, HistoryView, TimelineView } from '../view/cluster-view.ts';
import type { OpenedConfiguration } from '../view/configuration-edit.ts';
import type { FeedItem } from '../view/feed-item.ts';
import type { ApiRoute, PostedPath } from '../view/routes.ts';
import { type DataFreshness, type FreshnessInput, freshnessOf } from './data-freshness.ts';
import { readStream } from './event-reader.ts';
import { splitKey } from './route.ts';

/** The dashboard's client-side state, including its freshness. */
export interface LiveState extends FreshnessInput {
  readonly entrance: 'unknown' | 'open' | 'token';
  /** The session key; absent if the user is not signed in. */
  readonly key?: string;
  readonly user?: string;
  /** Set if the cluster would refuse every change by this user. */
  readonly isReadOnly?: boolean;
  readonly freshness?: DataFreshness;
  readonly view?: ClusterView;
  readonly history?: HistoryView;
  readonly timeline?: TimelineView;
  /** The reason why sign-in failed. */
  readonly refusal?: string;
  /** The origins of the dashboards on the other nodes. */
  readonly others?: readonly string[];
}

/** An error as serialized by the server. */
interface ErrorBody {
  readonly message: string;
  readonly code?: string;
  readonly position?: { readonly line: number };
}

/** A failed request, with a message for the user. */
export interface RequestError extends Error {
  readonly code?: string | undefined;
  /** The line of the submitted text that caused the error. */
  readonly line?: number | undefined;
}

const KEY_NAME = 'holdfast-key';
/** Idle timeout of the event stream. The server sends a keep-alive at least every 5 s. */
const IDLE_TIMEOUT_MS = 11_000;
const RETRY_MS = 1_000;
const NO_RESPONSE = 'The dashboard server does not respond.';

/** The browser's connection to the dashboard server. The session key is stored only for the life of the tab. */
export class LiveCluster {
  /** Grows whenever something may have changed in the cluster, so that the panels read their details again. */
  revision = 0;
  /** The edit of the configuration. It is kept here, so that it outlasts an expired token and the next sign-in. */
  edit: Required<OpenedConfiguration> | undefined;
  #state: LiveState = { entrance: 'unknown', heardMs: Date.now() };
  readonly #onChange: (state: LiveState) => void;

  constructor(onChange: (state: LiveState) => void) {
    this.#onChange = onChange;
  }

  get state(): LiveState {
    return this.#state;
  }

  async start(): Promise<void> {
    // Data also ages while nothing arrives.
    setInterval(
      () => freshnessOf(this.#state, Date.now()) !== this.#state.freshness && this.#set({}),
      RETRY_MS,
    );
    const secret = takeSecret('');
    // Pasting the URL from the terminal into a tab that shows the dashboard does not load the page again.
    addEventListener('hashchange', ({ oldURL }) => {
      const pasted = takeSecret(new URL(oldURL).hash);
      if (pasted !== undefined) void this.signIn(pasted);
    });
    // The draft on the server belongs to the token that has expired, so the page has the only copy.
    addEventListener('beforeunload', (event) => {
      if (this.#state.key === undefined && this.edit?.draft !== this.edit?.text) event.preventDefault();
    });
    const storedKey = sessionStorage.getItem(KEY_NAME);
    const { entrance } = await this.#fetch('GET /api/entrance').then(
      (response) => response.json() as Promise<Pick<LiveState, 'entrance'>>,
      () => ({ entrance: 'open' }) as const,
    );
    this.#set({ entrance });
    if (secret !== undefined) await this.signIn(secret);
    else if (storedKey !== null) this.#use(storedKey);
  }

  /** Exchanges the secret of a single-use URL, or a token, for a session key. */
  async signIn(secret: string): Promise<void> {
    await this.post<{ key: string }>('session', { secret: secret.trim() }).then(
      ({ key }) => this.#use(key),
      ({ message }: Error) => this.#set({ refusal: message }),
    );
  }

  /** @param refusal why the server has ended the session; absent if the user has */
  signOut(refusal?: string): void {
    if (refusal === undefined) this.edit = undefined;
    sessionStorage.removeItem(KEY_NAME);
    const { entrance } = this.#state;
    this.#state = { entrance, heardMs: Date.now(), ...(refusal === undefined ? {} : { refusal }) };
    this.#onChange(this.#state);
  }

  /** Sends a request to a route below `/api/`. @throws RequestError */
  async post<T>(route: PostedPath, request: unknown): Promise<T> {
    const [response, body] = await this.#fetch(`POST /api/${route}`, request)
      .then(async (each) => [each, await each.json()] as const)
      .catch(() => Promise.reject(new Error(NO_RESPONSE)));
    if (response.ok) return body as T;
    const { message, code, position } = body as ErrorBody;
    throw Object.assign(new Error(message), { code, line: position?.line });
  }

  /** Switches to another node's dashboard, passing the session key in the URL fragment so no server sees it. */
  switchTo(origin: string): void {
    location.replace(`${origin}/#key=${this.#state.key}&${location.hash.slice(1)}`);
  }

  /** Finds another node's dashboard that responds and whose certificate this browser trusts. */
  async #findOther(): Promise<string | undefined> {
    const { others = [] } = this.#state;
    const probes = others.map(async (origin) => {
      await fetch(`${origin}/icon.svg`, { mode: 'no-cors', signal: AbortSignal.timeout(RETRY_MS * 3) });
      return origin;
    });
    return Promise.any(probes).catch(() => undefined);
  }

  #use(key: string): void {
    sessionStorage.setItem(KEY_NAME, key);
    const { refusal: _, ...state } = this.#state;
    this.#state = state;
    this.#set({ key });
    void this.#follow(key);
  }

  async #follow(key: string): Promise<void> {
    while (this.#state.key === key) {
      let problem = NO_RESPONSE;
      try {
        const response = await this.#fetch('GET /api/live');
        if (response.status === 401) {
          this.signOut(((await response.json()) as ErrorBody).message);
          return;
        }
        if (!response.ok) problem = ((await response.json()) as ErrorBody).message;
        else if (response.body)
          for await (const { event, data } of readStream(response.body, IDLE_TIMEOUT_MS)) {
            if (this.#state.key !== key) return;
            this.#handleEvent(event, data);
          }
      } catch {
        // The browser's words for a broken connection, such as "Failed to fetch", add nothing.
      }
      if (this.#state.key !== key) return;
      this.#set({ problem });
      // An edit cannot follow to another origin, so the user decides whether to leave it.
      const other = this.edit?.draft === this.edit?.text && (await this.#findOther());
      if (other) this.switchTo(other);
      await pause(RETRY_MS);
    }
  }

  #handleEvent(event: string, data: string): void {
    const { kind, value } = { kind: event, value: JSON.parse(data) } as FeedItem;
    if (kind === 'view' || kind === 'stories') this.revision += 1;
    if (kind === 'refused') this.signOut(value.message);
    else if (kind === 'stories') this.#set({ history: value });
    else if (kind === 'timeline') this.#set({ timeline: value });
    else if (kind === 'view') this.#setView(value, value.cachedForMs);
    else if (kind !== 'age') this.#set(value);
    else if (this.#state.view) this.#setView({ ...this.#state.view, ...value });
  }

  /** Only a status shows that a node responds. Other events may come from the server's cache. */
  #setView(view: ClusterView, cachedForMs = 0): void {
    const { problem: _, ...state } = this.#state;
    this.#state = state;
    this.#set({ heardMs: Date.now() - cachedForMs, view });
  }

  #set(change: Partial<LiveState>): void {
    const state = { ...this.#state, ...change };
    this.#state = { ...state, freshness: freshnessOf(state, Date.now()) };
    this.#onChange(this.#state);
  }

  #fetch(route: ApiRoute, body?: unknown): Promise<Response> {
    const [method = 'GET', path = ''] = route.split(' ');
    const { key } = this.#state;
    return fetch(path, {
      method,
      headers: {
        ...(key === undefined ? {} : { authorization: `Bearer ${key}` }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
  }
}

/** Removes a secret from the URL and returns it. @param fallback the fragment to show if the URL has no route */
function takeSecret(fallback: string): string | undefined {
  const found = splitKey(location.hash);
  if (found) history.replaceState(null, '', location.pathname + (found.rest || fallback));
  return found?.secret;
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
