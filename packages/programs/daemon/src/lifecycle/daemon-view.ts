import type { OutOfBandRunner } from '@holdfast/drills';
import { EMPTY_REVISIONED_CONFIGURATION, HoldfastError } from '@holdfast/model';
import type { ClusterNode, FirstRecord } from '@holdfast/node';
import type { ActionOutcome, AgentResult, ReadOnlyRun } from '@holdfast/ports';
import { type ApiRequest, type DaemonView, errorResponse } from '@holdfast/protocol';
import { newestStatus } from '../agent-commands/newest-status.ts';
import { withQuorumRemedy } from '../control/quorum-remedy.ts';
import { checkXmlCharacters } from '../control/xml-characters.ts';
import { SYSTEM_CLOCK } from '../driver/monotonic-clock.ts';

/** The two ways in which the daemon's own features run an agent on this node. */
export interface AgentActions {
  /** Runs an action that changes nothing. */
  readonly runAgent: (run: ReadOnlyRun) => Promise<AgentResult>;
  /** Has the node core run any other action. */
  readonly changeResource: (
    action: Omit<Extract<ApiRequest, { kind: 'resourceAction' }>, 'kind'>,
  ) => Promise<ActionOutcome>;
}

export interface DaemonViewParts {
  readonly first: FirstRecord;
  readonly core: ClusterNode;
  readonly agents: OutOfBandRunner;
  readonly request: DaemonView['request'];
}

/** Returns a running node's view of the cluster, for agent commands, alerts, drills and metrics. */
export function createDaemonView({
  first,
  core,
  agents,
  request,
}: DaemonViewParts): DaemonView & AgentActions {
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
    nodes: () => core.nodes(),
    configuration: () => core.configuration() ?? EMPTY_REVISIONED_CONFIGURATION,
    attributesOf: (node) => core.attributesOf(node),
    status: () => newestStatus(checkedRequest, first.name),
    timeMs: () => core.inspect().timeAt?.(SYSTEM_CLOCK.nowMs()) ?? Date.now(),
    runAgent: (run) => agents.runOutOfBand(run),
    changeResource: async (action) => {
      const response = await request({ kind: 'resourceAction', ...action });
      // The only errors are those of a node that cannot take any request now.
      return response.ok ? (response.value as ActionOutcome) : { refusal: 'noLease' };
    },
    request: checkedRequest,
  };
}
