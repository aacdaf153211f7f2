import { readConfiguration } from '@holdfast/formats';
import {
  applyChange,
  changeFromJson,
  type RevisionedConfiguration,
  revisionedConfiguration,
} from '@holdfast/model';
import type { ApiRequest, ApiResponse, DaemonView, StatusReport } from '@holdfast/protocol';

/** A fake cluster that stores a configuration but never starts or moves resources. */
export class FakeCluster implements DaemonView {
  readonly self = 'n1';
  readonly name = 'demo';
  /** The configuration changes that were requested. */
  readonly changes: unknown[] = [];
  failures: readonly { readonly resource: string; readonly atMs: number }[] = [];
  /** The instances that every resource reports. */
  instances: readonly { readonly node: string; readonly role: string }[] | undefined;
  #state: RevisionedConfiguration;
  #stale: RevisionedConfiguration | undefined;

  constructor(text: string) {
    this.#state = revisionedConfiguration(readConfiguration(text), 1);
  }

  nodes() {
    return ['n1', 'n2', 'n3'].map((name) => ({ name, online: true }));
  }

  configuration(): RevisionedConfiguration {
    return this.#stale ?? this.#state;
  }

  /** Makes this node see the stale configuration `known` until its next request to the leader. */
  setStaleConfiguration(known: RevisionedConfiguration): void {
    this.#stale = known;
  }

  timeMs() {
    return Date.now();
  }

  attributesOf() {
    return {};
  }

  async status(): Promise<StatusReport> {
    const { resources } = this.#state.configuration;
    const running = resources.map(({ id }) => ({
      id,
      parents: [],
      nodes: ['n1'],
      managed: true,
      copies: this.instances,
    }));
    return {
      quorate: true,
      nodes: [],
      resources: running,
      failures: this.failures,
      fencing: { pending: [] },
      transition: { state: 'idle' },
    } as unknown as StatusReport;
  }

  async request(request: ApiRequest): Promise<ApiResponse> {
    this.#stale = undefined;
    if (request.kind === 'change') {
      this.changes.push(request.change);
      const next = applyChange(this.#state, changeFromJson(request.change));
      if (next instanceof Error) return { ok: false, error: next.toJSON() as never };
      this.#state = next;
    }
    if (request.kind === 'cleanup')
      this.failures = this.failures.filter((each) => each.resource !== request.resource);
    return { ok: true, value: null };
  }
}
