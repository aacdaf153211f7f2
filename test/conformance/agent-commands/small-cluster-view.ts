import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { EMPTY_REVISIONED_CONFIGURATION } from '../../../packages/shared/model/src/index.ts';
import type { ApiRequest, ApiResponse, StatusReport } from '../../../packages/shared/protocol/src/index.ts';

/** Returns the view of a simulated cluster that the daemon on node `self` gives to the commands. */
export function viewOf(world: InMemoryWorld, self: string): Cluster {
  const node = () => world.host(self).node;
  const request = async (apiRequest: ApiRequest): Promise<ApiResponse> => {
    const id = world.request(self, apiRequest);
    world.run(5000, () => world.answers.has(id));
    const answer = world.answers.get(id);
    if (!answer) throw new Error(`no answer to ${apiRequest.kind}`);
    return answer;
  };
  return {
    self,
    nodes: () => node()?.nodes() ?? [],
    configuration: () => node()?.configuration() ?? EMPTY_REVISIONED_CONFIGURATION,
    attributesOf: (name) => node()?.attributesOf(name) ?? {},
    replicatedAttributes: () => node()?.attributesOf(self, true) ?? {},
    status: async () => {
      const answer = await request({ kind: 'status' });
      if (answer.ok) return answer.value as StatusReport;
      throw new Error(answer.error.message);
    },
    request,
  };
}
