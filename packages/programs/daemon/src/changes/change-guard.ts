import { setTimeout } from 'node:timers/promises';
import type { CheckOptions } from '@holdfast/admin';
import { ConfigurationDraft, setNodeAttribute } from '@holdfast/formats';
import {
  affectsPlacement,
  type Configuration,
  changeFromJson,
  changeToJson,
  diffConfigurations,
  HoldfastError,
  isTrue,
} from '@holdfast/model';
import {
  type ApiRequest,
  type ApiResponse,
  type ChangeVerdict,
  type DatabaseSetupRequest,
  errorResponse,
  responseValue,
} from '@holdfast/protocol';
import { COST_KINDS, inspectableDatabases } from '@holdfast/replication';
import type { NodeServices } from '../lifecycle/node-services.ts';
import { TaskThread } from '../threads/task-thread.ts';

/** A node that hangs must not hold up the command that moves the primary away from it. Milliseconds. */
const ANSWER_MS = 3000;
const MAX_ATTEMPTS = 3;
const OPERATION = 'the check of the change';

/** The parts of a node that a `ChangeGuard` uses. */
export interface ChangeGuardHost {
  readonly self: string;
  readonly checkWorker: URL;
  readonly services: Pick<NodeServices, 'agents' | 'machines' | 'databases'>;
  readonly configuration: () => Configuration | undefined;
  readonly stagedParts: (id: string, parts: number) => readonly string[];
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
}

/** A change of the configuration as JSON, the JSON texts of its parts, or the node that shuts down. */
type PlannedWork =
  { readonly change: unknown } | { readonly parts: readonly string[] } | { readonly leaving: string };

export interface CheckTask {
  readonly work: PlannedWork;
  readonly options: CheckOptions;
}

/** What a check asks the main thread. */
export type CheckQuery =
  | Extract<ApiRequest, { kind: 'status' | 'preview' }>
  | { readonly kind: 'agents' | 'machines'; readonly agents: readonly string[] }
  | { readonly kind: 'database'; readonly step: DatabaseSetupRequest };

/** The options of a request that is checked only for its costs. */
export const ONLY_COSTS: CheckOptions = { level: 'none', accept: [], wantsPlan: false, showsEffects: false };

/** Checks an operator's request before the leader gets it, and adds the verdict to the response. */
export class ChangeGuard {
  readonly #host: ChangeGuardHost;
  readonly #thread: TaskThread<CheckTask, ChangeVerdict, CheckQuery>;
  /** Two standbys can be harmless one by one, so each is checked after the other has been applied. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(host: ChangeGuardHost) {
    this.#host = host;
    this.#thread = new TaskThread({
      entry: host.checkWorker,
      name: 'check',
      operation: OPERATION,
      timeoutMs: 60_000,
      concurrency: 8,
    });
  }

  /** Calls `send` unless the check refuses the request. @throws HoldfastError if the change is malformed */
  async guard<Request extends ApiRequest>(
    request: Request,
    options: CheckOptions,
    send: (request: Request) => Promise<ApiResponse>,
  ): Promise<ApiResponse> {
    const mayCost = this.#mayCost(request, options);
    const isChange = request.kind === 'change' || request.kind === 'changeStaged';
    if (!mayCost && !(isChange && options.level !== 'none')) return send(request);
    const checkAndSend = async (): Promise<ApiResponse> => {
      const verdict = await this.#stableVerdict(request, options, mayCost).catch((error: unknown) => {
        if (error instanceof HoldfastError) return error;
        throw error;
      });
      // An operator must be able to repair a configuration that the check cannot cope with.
      const isForced = options.level === 'warn' && !mayCost;
      const hasFailed = verdict instanceof HoldfastError;
      if (hasFailed && !(isForced && verdict.details.operation === OPERATION)) return errorResponse(verdict);
      const added = hasFailed ? { warnings: [`forced: ${verdict.message}`] } : verdict;
      const response = await send(request);
      return response.ok && isChange
        ? { ok: true, value: { ...(response.value as object), ...added } }
        : response;
    };
    if (!mayCost || (isChange && request.dryRun)) return checkAndSend();
    const response = this.#last.then(checkAndSend);
    this.#last = response.catch(() => undefined);
    return response;
  }

  stop(): Promise<void> {
    return this.#thread.stop();
  }

  /** Returns whether a request may cost a database something that has not been accepted. */
  #mayCost(request: ApiRequest, { level, accept }: CheckOptions): boolean {
    const present = this.#host.configuration();
    if (COST_KINDS.every((each) => accept.includes(each))) return false;
    if (!present || inspectableDatabases(present).length === 0) return false;
    // A change that is checked anyway need not be decoded on this thread.
    if (request.kind === 'change')
      return level !== 'none' || affectsPlacement(changeFromJson(request.change), present);
    if (request.kind !== 'attribute') return request.kind === 'leave';
    // Any other transient attribute reports a state of the host, such as a lost link, and so may begin a failover.
    return (
      request.lifetime === 'forever' || (request.name === 'standby' && isTrue(request.value ?? undefined))
    );
  }

  /** Repeats the check if a standby or a ban has arrived through another node in the meantime. */
  async #stableVerdict(request: ApiRequest, options: CheckOptions, mayCost: boolean): Promise<ChangeVerdict> {
    // The read waits until this node has applied all changes, and the parts of a staged one.
    if (request.kind !== 'leave') responseValue(await this.#host.request({ kind: 'configuration' }));
    for (let attempt = 1; ; attempt++) {
      const before = this.#host.configuration();
      if (!before) throw new HoldfastError('NO_LEADER');
      const task = { work: this.#workIn(request, before), options };
      const verdict = await this.#thread.run(before, task, (query) => this.#answer(query));
      const after = this.#host.configuration();
      const isStable = before.nodes === after?.nodes && before.constraints === after?.constraints;
      if (isStable || !mayCost || attempt === MAX_ATTEMPTS) return verdict;
    }
  }

  #workIn(request: ApiRequest, present: Configuration): PlannedWork {
    if (request.kind === 'change') return { change: request.change };
    if (request.kind === 'changeStaged') return { parts: this.#host.stagedParts(request.id, request.parts) };
    if (request.kind !== 'attribute') return { leaving: this.#host.self };
    const draft = new ConfigurationDraft(present);
    setNodeAttribute(draft, request.node, request.name, request.value);
    return { change: changeToJson(diffConfigurations(present, draft.configuration())) };
  }

  async #answer(query: CheckQuery): Promise<unknown> {
    const { services, request } = this.#host;
    switch (query.kind) {
      case 'agents':
        return services.agents.ofCluster({ agents: query.agents, describe: true });
      case 'machines':
        return services.machines.ofCluster({ agents: query.agents, secrets: false });
      case 'database':
        return Promise.race([
          services.databases.request(query.step),
          setTimeout(ANSWER_MS, {}, { ref: false }),
        ]);
      default:
        return responseValue(await request(query));
    }
  }
}
