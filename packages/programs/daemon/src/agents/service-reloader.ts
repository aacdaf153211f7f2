import { OCF, type Primitive } from '@holdfast/model';
import { ACTION_REFUSALS, type Cluster, localAttributes } from '@holdfast/pacemaker-tools';
import { RELOAD_TIMEOUT_MS, type ReloadReport, type ReloadRequest } from '@holdfast/protocol';
import { RequestFields } from '../control/request-fields.ts';
import { encodeJson } from '../join/join-requests.ts';
import { readPeerObject } from '../member/peer-json.ts';

export interface ServiceReloaderOptions {
  readonly cluster: () => Cluster;
  /** Returns the metadata of an installed agent. */
  readonly metadataOf: (agent: string) => Promise<string | null | undefined>;
  /** Queries another node. Rejects if it does not respond. */
  readonly queryPeer: (member: string, bytes: Uint8Array) => Promise<Uint8Array>;
}

/** Parses the body of a request for a reload. @throws HoldfastError REQUEST_INVALID */
export function readReloadRequest(body: unknown): ReloadRequest {
  const fields = new RequestFields(body);
  return { resource: fields.text('resource'), node: fields.text('node') };
}

/** Makes a running service read its configuration again. A failed reload is no failure of the resource. */
export class ServiceReloader {
  readonly #options: ServiceReloaderOptions;

  constructor(options: ServiceReloaderOptions) {
    this.#options = options;
  }

  async request(request: ReloadRequest): Promise<ReloadReport> {
    if (request.node === this.#options.cluster().self) return this.#onThisHost(request.resource);
    try {
      const { state, problem } = readPeerObject(
        await this.#options.queryPeer(request.node, encodeJson(request)),
      );
      if (state === 'reloaded') return { state };
      if (state === 'failed' || state === 'unsupported') return { state, problem: String(problem) };
      return { state: 'failed', problem: 'the version on that node cannot reload a service' };
    } catch {
      return { state: 'failed', problem: 'the node did not respond' };
    }
  }

  /** Handles a peer's request. @throws HoldfastError FRAME_MALFORMED, REQUEST_INVALID */
  async handleRequest(bytes: Uint8Array): Promise<Uint8Array> {
    return encodeJson(await this.#onThisHost(readReloadRequest(readPeerObject(bytes)).resource));
  }

  async #onThisHost(resource: string): Promise<ReloadReport> {
    const cluster = this.#options.cluster();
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
    const outcome = await cluster.changeResource?.({
      action: 'reload',
      resource: { id: resource, ...agent },
      attributes: await localAttributes(cluster, resource, 'reload'),
      timeoutMs: RELOAD_TIMEOUT_MS,
    });
    if (outcome && 'refusal' in outcome)
      return { state: 'failed', problem: ACTION_REFUSALS[outcome.refusal] };
    const { rcCode, exitReason } = outcome ?? {};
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
