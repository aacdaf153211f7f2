import {
  clusterTimeMs,
  type DisplayReader,
  describeStaleness,
  fetchConfiguration,
  stalenessOf,
} from '@holdfast/admin';
import type { ApiResponse, ControlClient, PreviewAnswer, StateAnswer, StatusReport } from '@holdfast/client';
import {
  HoldfastError,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
  TRANSIENT_UTILIZATION,
} from '@holdfast/model';
import type { Cluster, ClusterNode, CommandRequest } from '@holdfast/pacemaker-tools';
import { unpackCluster } from '@holdfast/policy-engine';
import { noLeaderError } from '@holdfast/protocol';

/** The configuration and the state, as read together. */
interface Snapshot extends StateAnswer {
  readonly configuration: RevisionedConfiguration;
}

/**
 * Returns the state for display. A CIB file has no route for it, but offers a preview.
 * @throws HoldfastError
 */
export async function fetchState(client: ControlClient, isFile: boolean): Promise<StateAnswer> {
  if (!isFile) return client.state();
  return { information: (await client.preview()).now, isCurrent: true };
}

/** Returns the configuration as the leader confirms it or, unless `isCurrent`, the node's own copy. */
async function fetchShownConfiguration(
  client: ControlClient,
  isCurrent: boolean,
): Promise<RevisionedConfiguration> {
  if (isCurrent) return fetchConfiguration(client);
  return revisionedConfigurationFromJson(await client.localConfiguration());
}

/** Adapts a `ControlClient` to the `Cluster` interface that the Pacemaker-compatible commands use. */
export class ClientCluster implements Cluster {
  readonly self: string;
  readonly #client: ControlClient;
  readonly #isFile: boolean;
  #snapshot: Snapshot;
  /** How far the cluster's time is ahead of this host's. */
  #aheadMs = 0;
  #reader: DisplayReader | undefined;

  private constructor(client: ControlClient, self: string, isFile: boolean, snapshot: Snapshot) {
    this.#client = client;
    this.self = self;
    this.#isFile = isFile;
    this.#snapshot = snapshot;
  }

  /**
   * @param isFile whether the client is backed by a CIB file
   * @param reader stands in for the leader, if the command only displays the state
   * @throws HoldfastError
   */
  static async connect(
    client: ControlClient,
    isFile = false,
    reader?: DisplayReader,
  ): Promise<ClientCluster> {
    const [{ answeredBy }, state, aheadMs] = await Promise.all([
      client.status(),
      fetchState(client, isFile),
      clusterTimeMs(client).then((timeMs) => timeMs - Date.now()),
    ]);
    const configuration = await fetchShownConfiguration(client, state.isCurrent);
    const cluster = new ClientCluster(client, answeredBy, isFile, { ...state, configuration });
    cluster.#aheadMs = aheadMs;
    cluster.#reader = reader;
    return cluster;
  }

  timeMs(): number {
    return Date.now() + this.#aheadMs;
  }

  nodes(): readonly ClusterNode[] {
    return unpackCluster(this.#snapshot.information).nodes.map(({ name, online }) => ({ name, online }));
  }

  configuration(): RevisionedConfiguration {
    return this.#snapshot.configuration;
  }

  attributesOf(node: string): Readonly<Record<string, string>> {
    const state = this.#snapshot.information.status.nodes.find(({ name }) => name === node);
    const pairs = (state?.transientAttributes ?? []).flatMap((block) => block.pairs);
    const utilization = (state?.transientUtilization ?? []).flatMap((block) => block.pairs);
    pairs.push(...utilization.map((pair) => ({ ...pair, name: `${TRANSIENT_UTILIZATION}${pair.name}` })));
    return Object.fromEntries(
      pairs.flatMap(({ name, value }) => (name && value !== undefined ? [[name, value]] : [])),
    );
  }

  status(): Promise<StatusReport> {
    return this.#client.status();
  }

  async reach(): ReturnType<NonNullable<Cluster['reach']>> {
    return (await this.#client.daemon()).reach ?? [];
  }

  /** Returns the last change, which a CIB file records in its header. */
  lastChange(): ReturnType<NonNullable<Cluster['lastChange']>> {
    if (!this.#isFile) return this.#snapshot.lastChange;
    const { header } = this.#snapshot.information;
    const [time, user, client] = ['cib-last-written', 'update-user', 'update-client'].map(
      (name) => header[name],
    );
    if (!time) return undefined;
    return { time, user: user ?? '', client: client ?? '', origin: header['update-origin'] ?? '' };
  }

  staleState(): StateAnswer['information'] | undefined {
    return this.#snapshot.isCurrent ? undefined : this.#snapshot.information;
  }

  /** Returns the warning that belongs to an answer from the node's own copy, if the state is that. */
  async staleWarning(): Promise<string | undefined> {
    if (this.#snapshot.isCurrent) return undefined;
    return describeStaleness(await stalenessOf(this.#client, await this.status()));
  }

  isFiltered(): boolean {
    return this.#snapshot.isFiltered === true;
  }

  fileHeader(): ReturnType<NonNullable<Cluster['fileHeader']>> {
    return this.#isFile ? this.#snapshot.information.header : undefined;
  }

  async request(request: CommandRequest): Promise<ApiResponse> {
    try {
      return { ok: true, value: await this.#send(request) };
    } catch (error) {
      if (error instanceof HoldfastError) return { ok: false, error: error.toJSON() };
      throw error;
    }
  }

  async #send(request: CommandRequest): Promise<unknown> {
    switch (request.kind) {
      case 'status':
        return this.#client.status({ leader: request.ofLeader === true });
      case 'preview':
        return request.change === undefined ? this.#leaderState() : this.#client.preview(request.change);
      case 'configuration': {
        const configuration = await fetchConfiguration(this.#client);
        this.#snapshot = { ...(await fetchState(this.#client, this.#isFile)), configuration };
        return null;
      }
      case 'change':
        // Pacemaker's programs do not check a change against the agents, and scripts rely on that.
        return this.#client.change({ ...request, check: 'none' });
      case 'attribute':
        return this.#client.attribute(request);
      case 'siteTicket':
        return this.#client.siteTicket(request);
      case 'cleanup':
        return this.#client.cleanup(request);
      case 'fence':
        return this.#client.fence(request);
      case 'confirmFenced':
        return this.#client.confirmFenced(request);
      case 'fail':
        return this.#client.fail(request);
      case 'claim':
        return this.#client.claim(request);
      default:
        return request satisfies never;
    }
  }

  /** Returns the leader's state as far as the user may read it. @throws HoldfastError NO_LEADER */
  async #leaderState(): Promise<PreviewAnswer> {
    // If the daemon has just waited for a leader in vain, do not make it wait again.
    const state = this.#snapshot.isCurrent ? await fetchState(this.#client, this.#isFile) : this.#snapshot;
    const now = state.isCurrent ? state.information : await this.#reader?.state();
    if (!now) throw noLeaderError(await this.status());
    return { now, after: null };
  }
}
