import type { RequestHandlers } from '@holdfast/node';
import { DrainCoordinator } from './drain/drain-coordinator.ts';
import { LeaderApi } from './leader-api.ts';
import { LocalRequests } from './local-requests.ts';

/** The second argument of every `ClusterNode`. */
export const REQUEST_HANDLERS: RequestHandlers = {
  forClients: (context, parts) => new LocalRequests(context, parts),
  forLeader: (context) => new LeaderApi(context),
  forDrains: (context, sources) => new DrainCoordinator(context, sources),
};
