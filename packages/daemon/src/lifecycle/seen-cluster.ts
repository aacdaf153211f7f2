import { EMPTY_REVISIONED_CONFIGURATION, HoldfastError } from '@holdfast/model';
import type { FirstRecord } from '@holdfast/node';
import type { MonitorMemory } from '@holdfast/observe';
import type { FenceQuestions } from '@holdfast/pacemaker-tools';
import { type Cluster, lastChangeIn } from '@holdfast/pacemaker-tools';
import type { ApiRequest, ApiResponse, MemberReach } from '@holdfast/protocol';
import { errorResponse } from '@holdfast/protocol';
import { newestStatus } from '../agent-commands/newest-status.ts';
import { refuseUnwritableTexts } from '../control/unwritable-texts.ts';
import type { NodeCore } from '../member/node-core.ts';

/** The node components from which the cluster view is built. */
export interface SeeingParts {
  readonly first: FirstRecord;
  readonly core: NodeCore;
  readonly agents: MonitorMemory;
  readonly fences: FenceQuestions;
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
  readonly reach: () => readonly MemberReach[];
}

/** Returns a running node's view of the cluster, for agent commands, alerts, drills and metrics. */
export function seenCluster({ first, core, agents, fences, request, reach }: SeeingParts): Cluster {
  const ask = async (asked: ApiRequest) => {
    try {
      refuseUnwritableTexts(asked);
    } catch (error) {
      if (error instanceof HoldfastError) return errorResponse(error);
      throw error;
    }
    return request(asked);
  };
  return {
    self: first.name,
    name: first.clusterName,
    nodes: () => core.nodes?.() ?? [],
    configuration: () => core.configuration?.() ?? EMPTY_REVISIONED_CONFIGURATION,
    attributesOf: (node) => core.attributesOf?.(node) ?? {},
    status: () => newestStatus(ask, first.name),
    lastChange: () => lastChangeIn(core.audits?.() ?? []),
    reach: async () => reach(),
    runAgent: (run) => agents.runAside(run),
    askFenceAgent: (question) => fences.ask(question),
    request: ask,
  };
}
