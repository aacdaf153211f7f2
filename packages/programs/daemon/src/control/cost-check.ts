import { setTimeout } from 'node:timers/promises';
import { simulateInWorker } from '@holdfast/drills';
import { ConfigurationDraft, setNodeAttribute } from '@holdfast/formats';
import {
  affectsPlacement,
  type Configuration,
  changeFromJson,
  changeToJson,
  diffConfigurations,
  isTrue,
} from '@holdfast/model';
import {
  type ApiRequest,
  type ApiResponse,
  type DatabaseSetupReport,
  type DatabaseSetupRequest,
  errorResponse,
  type PreviewAnswer,
} from '@holdfast/protocol';
import {
  COST_KINDS,
  type CostKind,
  consentError,
  currentCosts,
  inspectableDatabases,
  type PlannedCost,
} from '@holdfast/replication';

/** A node that hangs must leave the client time for its answer. Milliseconds. */
const ANSWER_MS = 3000;
const MAX_ATTEMPTS = 3;

/** The parts of a node that a `CostCheck` uses. */
export interface CostCheckHost {
  readonly self: string;
  readonly policyWorker: URL;
  readonly configuration: () => Configuration | undefined;
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
  readonly setUpDatabase: (request: DatabaseSetupRequest) => Promise<DatabaseSetupReport>;
}

/** A change of the configuration as JSON, or the nodes that shut down. */
interface PlannedWork {
  readonly change?: unknown;
  readonly nodesDown?: readonly string[];
}

/** Refuses an operator's request that would cost a database data or make its writes wait, unless that is accepted. */
export class CostCheck {
  readonly #host: CostCheckHost;
  /** Two standbys can be harmless one by one, so each is checked after the other has been applied. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(host: CostCheckHost) {
    this.#host = host;
  }

  /** Calls `send` unless the request needs more consent. @throws HoldfastError if the change is malformed */
  async guard<Request extends ApiRequest>(
    request: Request,
    accepted: readonly CostKind[],
    send: (request: Request) => Promise<ApiResponse>,
  ): Promise<ApiResponse> {
    const work = COST_KINDS.every((each) => accepted.includes(each)) ? undefined : this.#workIn(request);
    if (!work) return send(request);
    const response = this.#last.then(async () => {
      const costs = await this.#stableCosts(work);
      if (!Array.isArray(costs)) return costs;
      const error = consentError(costs, accepted);
      return error ? errorResponse(error) : send(request);
    });
    this.#last = response.catch(() => undefined);
    return response;
  }

  #workIn(request: ApiRequest): PlannedWork | undefined {
    if (request.kind !== 'change' && request.kind !== 'attribute' && request.kind !== 'leave')
      return undefined;
    const present = this.#host.configuration();
    if (!present || inspectableDatabases(present).length === 0) return undefined;
    if (request.kind === 'leave') return { nodesDown: [this.#host.self] };
    if (request.kind === 'change')
      return affectsPlacement(changeFromJson(request.change), present) ? request : undefined;
    const { node, name, value, lifetime } = request;
    // Any other transient attribute reports a state of the host, such as a lost link, and so may begin a failover.
    if (lifetime === 'reboot' && (name !== 'standby' || !isTrue(value ?? undefined))) return undefined;
    const draft = new ConfigurationDraft(present);
    setNodeAttribute(draft, node, name, value);
    return { change: changeToJson(diffConfigurations(present, draft.configuration())) };
  }

  /** Repeats the check if a standby or a ban has arrived through another node in the meantime. */
  async #stableCosts(work: PlannedWork): Promise<PlannedCost[] | ApiResponse> {
    for (let attempt = 1; ; attempt++) {
      const before = this.#host.configuration();
      const costs = await this.#costs(work);
      const after = this.#host.configuration();
      const isStable = before?.nodes === after?.nodes && before?.constraints === after?.constraints;
      if (isStable || attempt === MAX_ATTEMPTS) return costs;
    }
  }

  /** Returns the costs, or the leader's refusal of the change. */
  async #costs({ change, nodesDown = [] }: PlannedWork): Promise<PlannedCost[] | ApiResponse> {
    const { request, policyWorker, setUpDatabase } = this.#host;
    const preview = await request({ kind: 'preview', change });
    // Without a leader nothing is promoted, and a daemon must still be able to stop.
    if (!preview.ok) return change === undefined ? [] : preview;
    const { now, after } = preview.value as PreviewAnswer;
    const configuration = { ...now.configuration, ...after?.configuration };
    const { databases } = await simulateInWorker(policyWorker, {
      now,
      after: { ...now, ...after, configuration },
      events: { nodesDown },
    });
    const ask = async (step: DatabaseSetupRequest) =>
      (await Promise.race([setUpDatabase(step), setTimeout(ANSWER_MS, undefined, { ref: false })]))?.output;
    return currentCosts({ ...now, configuration }, databases, ask, Date.now());
  }
}
