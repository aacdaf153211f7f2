import type { OutOfBandRunner } from '@holdfast/drills';
import { EMPTY_REVISIONED_CONFIGURATION, HoldfastError } from '@holdfast/model';
import type { FirstRecord } from '@holdfast/node';
import { type Cluster, type FenceQueryRunner, lastChangeIn } from '@holdfast/pacemaker-tools';
import type { ActionOutcome } from '@holdfast/ports';
import { type ApiRequest, type ApiResponse, errorResponse, type MemberReach } from '@holdfast/protocol';
import { newestStatus } from '../agent-commands/newest-status.ts';
import { withQuorumRemedy } from '../control/quorum-remedy.ts';
import { checkXmlCharacters } from '../control/xml-characters.ts';
import { SYSTEM_CLOCK } from '../member/monotonic-clock.ts';
import type { NodeCore } from '../member/node-core.ts';

/** The node components from which the cluster view is built. */
export interface ClusterViewParts {
  readonly first: FirstRecord;
  readonly core: NodeCore;
  readonly agents: OutOfBandRunner;
  readonly fences: FenceQueryRunner;
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
  readonly reach: () => readonly MemberReach[];
  readonly ping: NonNullable<Cluster['ping']>;
}

/** Returns a running node's view of the cluster, for agent commands, alerts, drills and metrics. */
export function createClusterView({
  first,
  core,
  agents,
  fences,
  request,
  reach,
  ping,
}: ClusterViewParts): Cluster {
  const checkedRequest = async (apiRequest: ApiRequest) => {
    try {
      checkXmlCharacters(apiRequest);
    } catch (error) {
      if (error instanceof HoldfastError) return errorResponse(error);
      throw error;
    }
    return withQuorumRemedy(await request(apiRequest), () => request({ kind: 'status' }));
  };
  return {
    self: first.name,
    name: first.clusterName,
    nodes: () => core.nodes?.() ?? [],
    configuration: () => core.configuration?.() ?? EMPTY_REVISIONED_CONFIGURATION,
    attributesOf: (node) => core.attributesOf?.(node) ?? {},
    replicatedAttributes: () => core.attributesOf?.(first.name, true) ?? {},
    status: () => newestStatus(checkedRequest, first.name),
    timeMs: () => core.inspect().timeAt?.(SYSTEM_CLOCK.nowMs()) ?? Date.now(),
    lastChange: () => lastChangeIn(core.audits?.() ?? []),
    reach: async () => reach(),
    ping,
    runAgent: (run) => agents.runOutOfBand(run),
    changeResource: async (action) => {
      const response = await request({ kind: 'resourceAction', ...action });
      // The only errors are those of a node that cannot take any request now.
      return response.ok ? (response.value as ActionOutcome) : { refusal: 'noLease' };
    },
    queryFenceAgent: (question) => fences.query(question),
    request: checkedRequest,
  };
}
