import { privateParameterNames } from '@holdfast/formats';
import { agentsIn, type Configuration, isSecretName, namedAgents, objectsIn } from '@holdfast/model';
import type { AgentsReport, AgentsRequest, ApiRequest } from '@holdfast/protocol';
import { operationsOf } from '@holdfast/requests';

/** How long a request waits for agent metadata. The command line has usually had it read just before. */
const WAIT_MS = 2000;
/** How long data that must be masked, such as the input of a transition, waits for agent metadata. */
const MASKING_WAIT_MS = 15_000;

/**
 * Finds the parameters that agents mark `private`. Every node builds the audit record of a change from the log entry
 * alone, so the entry has to carry their names.
 */
export class PrivateParameters {
  readonly #agents: (request: AgentsRequest) => Promise<AgentsReport>;
  /** The names in the parts of large changes. They are few, so they are kept. */
  readonly #staged = new Set<string>();
  #latest: { readonly key: string; readonly names: Promise<string[] | undefined> } | undefined;

  constructor(agents: (request: AgentsRequest) => Promise<AgentsReport>) {
    this.#agents = agents;
  }

  /** Adds to a change the private names of the agents that it concerns or, without timely metadata, all its names. */
  async addTo(request: ApiRequest, present: Configuration): Promise<ApiRequest> {
    if (request.kind === 'changeStaged') return { ...request, privateNames: [...this.#staged] };
    const operations = operationsOf(request);
    if (!Array.isArray(operations) || (request.kind === 'change' && request.dryRun)) return request;
    const objects = objectsIn(operations);
    const ids = new Set(
      objects.flatMap(({ kind, id, template }) => (kind === undefined ? [] : [id, template])),
    );
    const before = [...present.resources, ...present.templates].filter(({ id }) => ids.has(id));
    const concerned = [operations, before];
    const privateNames = (await this.#describe(agentsIn(concerned), WAIT_MS)) ?? parameterNames(concerned);
    if (request.kind === 'stage') for (const name of privateNames) this.#staged.add(name);
    return request.kind === 'change' && privateNames.length > 0 ? { ...request, privateNames } : request;
  }

  /** Returns the private names of a configuration's agents. Without timely metadata, all parameters count. */
  of(configuration: Configuration): Promise<readonly string[]> {
    return this.#of([...namedAgents(configuration).keys()], configuration);
  }

  /** Like `of`, but slower, for any data that contains configurations or changes. */
  in(data: unknown): Promise<readonly string[]> {
    return this.#of(agentsIn(data), data);
  }

  async #of(agents: readonly string[], data: unknown): Promise<readonly string[]> {
    const key = [...agents].sort().join(' ');
    if (this.#latest?.key !== key) this.#latest = { key, names: this.#describe(agents, MASKING_WAIT_MS) };
    const names = await this.#latest.names;
    if (names === undefined) this.#latest = undefined;
    return names ?? parameterNames(data);
  }

  /** Returns the private names that are not well known, or undefined if the metadata does not arrive in time. */
  async #describe(agents: readonly string[], waitMs: number): Promise<string[] | undefined> {
    if (agents.length === 0) return [];
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), waitMs).unref();
    });
    const described = this.#agents({ agents, describe: true }).catch(() => undefined);
    const report = await Promise.race([described, late]);
    clearTimeout(timer);
    const names = report && new Set(privateParameterNames(report.descriptions ?? []));
    return names && [...names].filter((name) => !isSecretName(name));
  }
}

function parameterNames(data: unknown): string[] {
  const blocks = objectsIn(data).map(({ params }) => params);
  return [...new Set(objectsIn(blocks).flatMap(({ name }) => (typeof name === 'string' ? name : [])))];
}
