import type { TimedPart } from '@holdfast/cluster-state';
import type { ApiRequest, ApiResponse, ReadIndexRequest } from '@holdfast/protocol';
import type { StatusPublisher } from '@holdfast/status';
import type { CreateDrains, Respond } from './leader/drains.ts';
import type { Leadership } from './leader/leadership.ts';
import type { LocalNode } from './local/local-node.ts';
import type { NodeContext } from './node-context.ts';
import type { ShutdownController } from './shutdown-controller.ts';
import type { TieBreak } from './tie/tie-break.ts';

/** The components of a node that serve requests from local clients. */
export interface LocalRequestParts {
  readonly member: LocalNode;
  readonly tieBreak: TieBreak;
  readonly shutdown: ShutdownController;
  readonly statusPublisher: StatusPublisher;
}

/** Serves the requests of this node's clients, and forwards those that need the leader. */
export interface ClientRequests extends TimedPart {
  accept(requestId: number, request: ApiRequest): void;
  /** Takes the leader's response to a forwarded request. */
  responded(id: number, response: ApiResponse): void;
  leaderChanged(leader: string | undefined): void;
}

/** Serves the requests that nodes forward to the leader. */
export interface LeaderRequests {
  handle(leadership: Leadership, request: ApiRequest | ReadIndexRequest, respond: Respond): void;
}

/** Creates the parts of a node that serve its API. The package `requests` implements this, outside the kernel. */
export interface RequestHandlers {
  forClients(context: NodeContext, parts: LocalRequestParts): ClientRequests;
  forLeader(context: NodeContext): LeaderRequests;
  readonly forDrains: CreateDrains;
}
