import { codec, HoldfastError, OCF } from '@holdfast/model';
import { ACTION_REFUSALS, localAttributes } from '@holdfast/pacemaker-tools';
import { READING_SETUP_STEPS } from '@holdfast/ports';
import {
  DATABASE_SETUP_TIMEOUT_MS,
  type DaemonView,
  type DatabaseSetupReport,
  type DatabaseSetupRequest,
} from '@holdfast/protocol';
import { RequestFields } from '../control/request-fields.ts';
import type { AgentActions } from '../lifecycle/daemon-view.ts';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';

/** Parses the body of a request for a step. @throws HoldfastError REQUEST_INVALID */
export function readSetupRequest(body: unknown): DatabaseSetupRequest {
  const fields = new RequestFields(body);
  const resource = fields.text('resource');
  const parameters = fields.value('parameters');
  const isParameter = ([name, value]: [string, unknown]) =>
    /^[a-z_]+$/.test(name) && typeof value === 'string';
  if (typeof parameters !== 'object' || !parameters || !Object.entries(parameters).every(isParameter))
    throw new HoldfastError('REQUEST_INVALID', { problem: 'parameters must map names to strings' });
  // The agent names its files after the resource.
  if (!/^\w[\w.-]*$/.test(resource))
    throw new HoldfastError('REQUEST_INVALID', { problem: 'resource must be the ID of a resource' });
  return {
    node: fields.text('node'),
    engine: fields.oneOf('engine', ['postgres']),
    resource,
    step: fields.text('step'),
    parameters: parameters as Record<string, string>,
  };
}

/** The steps that run before a resource is configured, or after its deletion. The others need a running instance. */
const UNCONFIGURED_STEPS = ['prepare', 'release'];

const { lenient, optional, string, where } = codec;
const output = optional(string(0, Infinity));

const SERVICE: PeerService<DatabaseSetupRequest, DatabaseSetupReport> = {
  protocol: '/holdfast/database-setup/1',
  request: { decode: readSetupRequest },
  response: where(
    lenient({ output, problem: output }),
    (each) => (each.output ?? each.problem) !== undefined,
  ),
  timeoutMs: () => DATABASE_SETUP_TIMEOUT_MS + 3000,
};

/** Runs the steps with which the `db` commands create and configure a database, on any node. */
export class DatabaseSetup {
  readonly #cluster: DaemonView & AgentActions;
  readonly #client: PeerServiceClient<DatabaseSetupRequest, DatabaseSetupReport>;
  /** The step of an interrupted command continues, and must end before that of the repeated command begins. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(services: PeerServices, cluster: DaemonView & AgentActions) {
    this.#cluster = cluster;
    this.#client = services.offer(SERVICE, (request) => this.#enqueue(request));
  }

  async request(request: DatabaseSetupRequest): Promise<DatabaseSetupReport> {
    return (await this.#client.ask(request.node, request)) ?? { problem: 'the node did not respond' };
  }

  #enqueue(request: DatabaseSetupRequest): Promise<DatabaseSetupReport> {
    const result = this.#last.then(() => this.#run(request));
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #run({ engine, resource, step, parameters }: DatabaseSetupRequest): Promise<DatabaseSetupReport> {
    const cluster = this.#cluster;
    const agent = { class: 'ocf', provider: 'holdfast', type: engine };
    const timeoutMs = DATABASE_SETUP_TIMEOUT_MS;
    const attributes = {
      ...(await localAttributes(cluster, resource, 'setup')),
      CRM_meta_on_node: cluster.self,
      CRM_meta_timeout: String(timeoutMs),
    };
    const reading = READING_SETUP_STEPS.find((each) => each === step);
    const result = reading
      ? await cluster.runAgent({
          ...agent,
          resource,
          operation: 'setup',
          intervalMs: 0,
          isWatched: true,
          timeoutMs,
          attributes: { ...attributes, ...parameters, step: reading },
        })
      : await cluster.changeResource({
          action: UNCONFIGURED_STEPS.includes(step) ? 'prepare' : 'setup',
          resource: { id: resource, ...agent },
          attributes,
          arguments: { ...parameters, step },
          timeoutMs,
        });
    if ('refusal' in result) return { problem: ACTION_REFUSALS[result.refusal] };
    if (result.rcCode === OCF.ok && result.output) return { output: result.output.trim() };
    return { problem: result.exitReason ?? `the agent exited with code ${result.rcCode}` };
  }
}
