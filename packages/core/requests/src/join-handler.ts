import { mayBeReplaced, refusal } from '@holdfast/cluster-state';
import { findVoter } from '@holdfast/consensus';
import { matchNodeName } from '@holdfast/model';
import type { Leadership, NodeContext, Respond } from '@holdfast/node';
import { authorshipOf } from '@holdfast/node';
import type { ApiRequest, JoinGrant, TokenGrant } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { commitResponse } from './commit-response.ts';

type JoinRequest = Extract<ApiRequest, { kind: 'join' }>;

/** Handles invitations and the join requests that use them. */
export class JoinHandler {
  readonly #context: NodeContext;
  /** Joins queued behind one in flight, per invitation. They wait so that they see its remaining uses. */
  readonly #joins = new Map<string, (() => void)[]>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Commits an invitation and responds with the data for its join token. */
  invite(request: Extract<ApiRequest, { kind: 'token' }>, respond: Respond): void {
    const { voter, witness, ticketPeerId } = request;
    const expiresAtMs = this.#context.wallMs + request.validMs;
    const name = request.name ?? null;
    const { by, atMs } = authorshipOf(this.#context, request);
    const author = by ? { by, atMs } : {};
    const { machines = 1 } = request;
    const further = machines > 1 ? { more: machines - 1 } : {};
    const command: ReplicatedCommand = {
      kind: 'ticket',
      peerId: ticketPeerId,
      name,
      voter,
      witness,
      expiresAtMs,
      ...further,
      ...author,
    };
    const answer = (): TokenGrant => ({ ...this.#grant(), expiresAtMs });
    this.#context.replica.propose([command], (outcomes) => respond(commitResponse(outcomes, answer)));
  }

  /** Adds a node to the cluster, possibly replacing a node of the same name that is down. */
  join(leadership: Leadership, request: JoinRequest, respond: Respond): void {
    // Read barrier: a new leader may not yet have applied the joins that its predecessor committed.
    this.#context.replica.read((index) => {
      if (index === undefined) respond(refusal('NO_LEADER'));
      else this.#admit(leadership, request, respond);
    }, this.#context.nowMs);
  }

  #admit(leadership: Leadership, request: JoinRequest, respond: Respond): void {
    const { replica, membership } = this.#context;
    const { name: node, featureLevel: level } = request;
    const { featureLevel: needed } = replica.state;
    if (level !== undefined && level < needed) {
      // If the node joined, its daemon would exit as soon as it had read the log.
      respond(refusal('MEMBER_TOO_OLD', { node, level, needed }));
      return;
    }
    const known = replica.state.members.get(request.name);
    const { members } = replica.consensus.members;
    const isListed =
      findVoter(members, request.name) !== undefined || members.learners.includes(request.name);
    const isNew = known === undefined && !isListed;
    const similar = isNew ? matchNodeName(replica.state.members.keys(), node) : undefined;
    if (similar !== undefined) {
      // Rules and fence devices ignore the case of node names, so they could not tell the two nodes apart.
      const status = `indistinguishable from ${node}, because the case of node names is ignored`;
      respond(refusal('NAME_TAKEN', { name: similar, status }));
      return;
    }
    if (isNew || known?.peerId === request.peerId) {
      this.#addMember(request, respond);
      return;
    }
    if (known === undefined) {
      // The node was removed a moment ago, but is still in the Raft member list as a voter or learner.
      this.#replaceMember(leadership, request, respond);
      return;
    }
    const state = membership.stateOf(request.name);
    if (known.name === replica.consensus.self || state === 'alive' || !mayBeReplaced(known)) {
      const status = state === 'alive' ? 'online' : known.status;
      respond(refusal('NAME_TAKEN', { name: request.name, status }));
      return;
    }
    // The node left in maintenance, so its resources count as running, and its name as taken, until it restarts or is
    // fenced.
    if (known.status === 'left' && replica.state.mayBeInUse(request.name)) {
      respond(refusal('NAME_TAKEN', { name: request.name, status: 'offline with resources left running' }));
      return;
    }
    this.#replaceMember(leadership, request, respond);
  }

  #replaceMember(leadership: Leadership, request: JoinRequest, respond: Respond): void {
    leadership.admissions.voters.replace(request.name, (removed) => {
      if (removed) this.#addMember(request, respond);
      else
        respond(
          refusal('TIMEOUT', {
            operation: 'join',
            timeoutMs: 0,
            problem: 'the previous node of that name has not been removed yet',
          }),
        );
    });
  }

  #addMember(request: JoinRequest, respond: Respond): void {
    const { ticketPeerId, peerId, name, addresses } = request;
    const queued = this.#joins.get(ticketPeerId);
    if (queued) {
      queued.push(() => this.#addMember(request, respond));
      return;
    }
    const waiting: (() => void)[] = [];
    this.#joins.set(ticketPeerId, waiting);
    const { replica, wallMs } = this.#context;
    const known = replica.state.members.get(name);
    const invitation = replica.state.invitations.get(ticketPeerId);
    const command: ReplicatedCommand = {
      kind: 'addMember',
      name,
      peerId,
      addresses,
      voter: invitation?.voter ?? known?.voter ?? true,
      witness: invitation?.witness ?? known?.witness ?? false,
      ticketPeerId,
      atMs: wallMs,
    };
    // Applying `addMember` consumes the invitation, so one that has uses left is issued again.
    const isUsed =
      known?.peerId !== peerId &&
      invitation !== undefined &&
      invitation.expiresAtMs >= wallMs &&
      (invitation.name ?? name) === name;
    const reissue: ReplicatedCommand[] =
      isUsed && invitation.more ? [{ kind: 'ticket', ...invitation, more: invitation.more - 1 }] : [];
    replica.propose([command, ...reissue], (outcomes) => {
      respond(commitResponse(outcomes, () => this.#grant(name)));
      this.#joins.delete(ticketPeerId);
      for (const next of waiting) next();
    });
  }

  /** Returns the cluster identity and the nodes that a joining node contacts. It reads the others from the log. */
  #grant(joiner?: string): JoinGrant {
    const { options, replica, mesh } = this.#context;
    const { clusterUuid, clusterName } = options;
    const members = [...replica.state.members.values()]
      .filter(({ name }) => name === joiner || !mesh.isLeaf(name))
      .map(({ name, peerId, addresses }) => ({ name, peerId, addresses }));
    return { clusterUuid, clusterName, members };
  }
}
