import { ConfigurationDraft } from '@holdfast/formats';
import { changeToJson, diffConfigurations, StreamableConfiguration } from '@holdfast/model';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import type { Scenario } from '@holdfast/simulator';

export const ORIGIN = 'operator';
/** Slightly longer than a daemon's request timeout. */
const RESPONSE_MS = 21_000;

/** Sends the requests that the command line would send, and lets virtual time pass until they are answered. */
export class SimulatedOperator {
  readonly #world: Scenario['world'];
  readonly #runUntil: (isDone: () => boolean, forMs: number) => void;

  constructor(world: Scenario['world'], runUntil: (isDone: () => boolean, forMs: number) => void) {
    this.#world = world;
    this.#runUntil = runUntil;
  }

  /** @throws Error if the change is refused or gets no response */
  edit(via: string, change: (draft: ConfigurationDraft) => void): void {
    const reading = this.request(via, { kind: 'configuration' });
    if (!(reading instanceof StreamableConfiguration)) throw new Error('the configuration cannot be read');
    const { configuration, revisions } = reading.state;
    const draft = new ConfigurationDraft(configuration);
    change(draft);
    const difference = diffConfigurations(
      configuration,
      draft.configuration(),
      (key) => revisions.get(key) ?? 0,
    );
    this.request(via, { kind: 'change', change: changeToJson(difference), origin: ORIGIN });
  }

  /** @throws Error if the request is refused or gets no response */
  request(via: string, request: ApiRequest): unknown {
    const responses: ApiResponse[] = [];
    if (this.#world.request(via, request, (response) => responses.push(response)))
      this.#runUntil(() => responses.length > 0, RESPONSE_MS);
    const [response] = responses;
    if (!response?.ok) throw new Error(response?.error.message ?? 'no response');
    return response.value;
  }
}
