import type { OperatorAction } from '../actions/operator-action.ts';
import type { ClusterView, StoryView, TimelineView } from '../view/cluster-view.ts';
import type { ApiRoute, PostedPath } from '../view/routes.ts';
import type { FreshnessInput } from './data-freshness.ts';
import { readStream } from './event-reader.ts';
import { splitKey } from './route.ts';

/** The dashboard's client-side state, including its freshness. */
export interface LiveState extends FreshnessInput {
  readonly entrance: 'unknown' | 'open' | 'token';
  /** The session key; absent if the user is not signed in. */
  readonly key?: string;
  readonly user?: string;
  readonly view?: ClusterView;
  readonly stories?: readonly StoryView[];
  readonly timeline?: TimelineView;
  /** The reason why sign-in failed. */
  readonly refusal?: string;
  /** The origins of the dashboards on the other nodes. */
  readonly others?: readonly string[];
}

export interface ActionResult {
  readonly ok: boolean;
  readonly command: string;
  readonly lines: readonly string[];
  readonly complaints: readonly string[];
}

/** A HoldfastError as serialized by the server. */
interface ErrorBody {
  readonly message?: string;
  readonly why?: string;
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

/** The browser's connection to the dashboard server. The session key is stored only for the life of the tab. */
export class LiveCluster {
  #state: LiveState = { entrance: 'unknown', heardMs: Date.now() };
  readonly #onChange: (state: LiveState) => void;

  constructor(onChange: (state: LiveState) => void) {
    this.#onChange = onChange;
  }

  async start(): Promise<void> {
    const secret = takeSecret('');
    // Pasting the URL from the terminal into a tab that shows the dashboard does not load the page again.
    addEventListener('hashchange', ({ oldURL }) => {
      const pasted = takeSecret(new URL(oldURL).hash);
      if (pasted !== undefined) void this.signIn(pasted);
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
    const response = await this.#fetch('POST /api/session', { secret: secret.trim() });
    const body = (await response.json()) as ErrorBody & { key?: string };
    if (body.key === undefined) this.#set({ refusal: refusalText(body) });
    else this.#use(body.key);
  }

  signOut(refusal?: string): void {
    sessionStorage.removeItem(KEY_NAME);
    const { entrance } = this.#state;
    this.#state = { entrance, heardMs: Date.now(), ...(refusal === undefined ? {} : { refusal }) };
    this.#onChange(this.#state);
  }

  /** Sends a request to a route below `/api/`. @throws RequestError */
  async post<T>(route: PostedPath, request: unknown): Promise<T> {
    const response = await this.#fetch(`POST /api/${route}`, request);
    const body = (await response.json()) as T & ErrorBody;
    if (response.ok) return body;
    throw Object.assign(new Error(refusalText(body)), { code: body.code, line: body.position?.line });
  }

  /** Runs a `db` command, and passes on its output while it runs. @throws Error if there is no result */
  async runProcedure(action: OperatorAction, onLine: (line: string) => void): Promise<ActionResult> {
    const response = await this.#fetch('POST /api/procedure', action).catch(() => undefined);
    if (response && !response.ok) throw new Error(refusalText((await response.json()) as ErrorBody));
    try {
      for await (const { event, data } of response?.body ? readStream(response.body, IDLE_TIMEOUT_MS) : []) {
        if (event === 'result') return JSON.parse(data) as ActionResult;
        if (event === 'line') onLine(JSON.parse(data) as string);
      }
    } catch {
      // A broken stream says as little about the outcome as one that ends early.
    }
    throw new Error('The connection was lost, so the outcome is unknown. The command may still be running.');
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
      try {
        const response = await this.#fetch('GET /api/live');
        if (response.status === 401) {
          this.signOut(refusalText((await response.json()) as ErrorBody));
          return;
        }
        if (!response.ok || !response.body) throw new Error(await response.text());
        for await (const { event, data } of readStream(response.body, IDLE_TIMEOUT_MS)) {
          if (this.#state.key !== key) return;
          this.#handleEvent(event, data);
        }
        throw new Error('the node closed the connection');
      } catch (error) {
        const problem = error instanceof Error ? error.message : String(error);
        this.#set({ problem });
        const other = await this.#findOther();
        if (other !== undefined) this.switchTo(other);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  #handleEvent(event: string, data: string): void {
    const heardMs = Date.now();
    const value: unknown = JSON.parse(data);
    if (event === 'silent') {
      this.#set(value as { problem: string });
      return;
    }
    if (event === 'refused') {
      this.signOut((value as { message: string }).message);
      return;
    }
    if (event === 'visitor') {
      this.#set(value as { user: string; others: readonly string[] });
      return;
    }
    const { problem: _, ...state } = this.#state;
    this.#state = state;
    if (event === 'view') this.#set({ heardMs, view: value as ClusterView });
    else if (event === 'stories') this.#set({ stories: value as readonly StoryView[] });
    else if (event === 'timeline') this.#set({ timeline: value as TimelineView });
    else if (event === 'age' && state.view)
      this.#set({ heardMs, view: { ...state.view, ...(value as Pick<ClusterView, 'ageMs' | 'links'>) } });
  }

  #set(change: Partial<LiveState>): void {
    this.#state = { ...this.#state, ...change };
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

function refusalText({ message = 'The request failed', why }: ErrorBody): string {
  return `${message.charAt(0).toUpperCase()}${message.slice(1)}${why ? `: ${why}` : ''}.`;
}
