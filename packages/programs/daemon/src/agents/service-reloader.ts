import { codec, OCF, type Primitive } from '@holdfast/model';
import { ACTION_REFUSALS, localAttributes } from '@holdfast/pacemaker-tools';
import {
  type DaemonView,
  RELOAD_TIMEOUT_MS,
  type ReloadReport,
  type ReloadRequest,
} from '@holdfast/protocol';
import { RequestFields } from '../control/request-fields.ts';
import type { AgentActions } from '../lifecycle/daemon-view.ts';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';

export interface ServiceReloaderOptions {
  readonly cluster: DaemonView & AgentActions;
  /** Returns the metadata of an installed agent. */
  readonly metadataOf: (agent: string) => Promise<string | null | undefined>;
}

/** Parses the body of a request for a reload. @throws HoldfastError REQUEST_INVALID */
export function readReloadRequest(body: unknown): ReloadRequest {
  const fields = new RequestFields(body);
  return { resource: fields.text('resource'), node: fields.text('node') };
}

const { lenient, oneOf, optional, string } = codec;

const SERVICE: PeerService<ReloadRequest, ReloadReport> = {
  protocol: '/holdfast/reload/1',
  request: { decode: readReloadRequest },
  response: lenient({
    state: oneOf('reloaded', 'unsupported', 'failed'),
    problem: optional(string(0, Infinity)),
  }),
  // The node may first have to run the agent for its metadata, and for a probe.
  timeoutMs: () => RELOAD_TIMEOUT_MS + 45_000,
};

/** Makes a running service read its configuration again. A failed reload is no failure of the resource. */
export class ServiceReloader {
  readonly #options: ServiceReloaderOptions;
  readonly #client: PeerServiceClient<ReloadRequest, ReloadReport>;

  constructor(services: PeerServices, options: ServiceReloaderOptions) {
    this.#options = options;
    this.#client = services.offer(SERVICE, ({ resource }) => this.#onThisHost(resource));
  }

  async request(request: ReloadRequest): Promise<ReloadReport> {
    const report = await this.#client.ask(request.node, request);
    return report ?? { state: 'failed', problem: 'the node did not respond' };
  }

  async #onThisHost(resource: string): Promise<ReloadReport> {
    const cluster = this.#options.cluster;
    const report = (await cluster.status()).resources.find(({ id }) => id === resource);
    if (!report) return { state: 'failed', problem: ACTION_REFUSALS.notRunning };
    const agent = agentOf(report.agent);
    const unsupported = {
      state: 'unsupported',
      problem: `${report.agent} cannot reload its service`,
    } as const;
    if (agent.class === 'stonith') return unsupported;
    if (
      agent.class === 'ocf' &&
      !/<action[^>]*name=["']reload["']/.test((await this.#options.metadataOf(report.agent)) ?? '')
    )
      return unsupported;
    const outcome = await cluster.changeResource({
      action: 'reload',
      resource: { id: resource, ...agent },
      attributes: await localAttributes(cluster, resource, 'reload'),
      timeoutMs: RELOAD_TIMEOUT_MS,
    });
    if ('refusal' in outcome) return { state: 'failed', problem: ACTION_REFUSALS[outcome.refusal] };
    const { rcCode, exitReason } = outcome;
    if (rcCode === OCF.ok) return { state: 'reloaded' };
    if (rcCode === OCF.unimplemented) return unsupported;
    return { state: 'failed', problem: exitReason ?? `exit code ${rcCode}` };
  }
}

function agentOf(name: string): Required<Pick<Primitive, 'class' | 'type'>> & Pick<Primitive, 'provider'> {
  const [standard = '', ...rest] = name.split(':');
  if (standard !== 'ocf') return { class: standard, type: rest.join(':') };
  return { class: standard, provider: rest[0] ?? '', type: rest[1] ?? '' };
}
