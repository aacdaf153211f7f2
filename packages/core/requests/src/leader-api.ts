import { awaitedForMigration, claimReport, orInternalError, refusal } from '@holdfast/cluster-state';
import { type Entity, findProposalErrors, HoldfastError } from '@holdfast/model';
import {
  authorshipOf,
  clearFailures,
  historyIdsOf,
  isKnownResource,
  type Leadership,
  type NodeContext,
  orderReprobe,
  type Respond,
  readOnly,
  recordRequest,
  unlockCommands,
} from '@holdfast/node';
import type {
  ApiRequest,
  ApiResponse,
  ReadIndexAnswer,
  ReadIndexRequest,
  SiteTicketChange,
} from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { dryRunChange, explainTransition, previewChange, statusReport } from '@holdfast/status';
import { changesNothing, claimCommand } from './claim-requests.ts';
import { commitResponse } from './commit-response.ts';
import { dashboardTokenCommand } from './dashboard-token-changes.ts';
import { dlmCommand } from './dlm-requests.ts';
import { orderFailure } from './fail-requests.ts';
import { confirmFenced, fenceOnRequest } from './fence-requests.ts';
import { guaranteeError } from './guarantee-error.ts';
import { JoinHandler } from './join-handler.ts';
import { maskedValueError } from './masked-value-error.ts';
import { NodeChanges } from './node-changes.ts';
import { protectedDeletionError } from './protected-deletions.ts';
import { operationsOf, secretReferenceError } from './secret-reference-error.ts';
import { sharedDataError } from './shared-data-error.ts';
import { siteTicketCommand } from './site-ticket-changes.ts';
import { stagedCommand } from './staged-requests.ts';
import { TimingRequests } from './timing-requests.ts';
import { unchosenModeError } from './unchosen-mode-error.ts';
import { undecidedFencingError } from './undecided-fencing-error.ts';
import { unguardedNodeError } from './unguarded-node-error.ts';
import { unknownSuccessorError } from './unknown-successor-error.ts';
import { unsafeRecoveryError } from './unsafe-recovery.ts';
import { unsupportedError } from './unsupported-error.ts';
import { VoteRequests } from './vote-requests.ts';

/** Handles the requests that need the leader. Every request gets a response; a write gets it after commit. */
export class LeaderApi {
  readonly #members: NodeChanges;
  readonly #votes: VoteRequests;
  readonly #timing: TimingRequests;
  readonly #joins: JoinHandler;
  readonly #context: NodeContext;

  constructor(context: NodeContext) {
    this.#members = new NodeChanges(context);
    this.#votes = new VoteRequests(context);
    this.#timing = new TimingRequests(context);
    this.#joins = new JoinHandler(context);
    this.#context = context;
  }

  handle(leadership: Leadership, request: ApiRequest | ReadIndexRequest, respond: Respond): void {
    const invalid = orInternalError(() => this.#validate(leadership, request));
    if (invalid) {
      respond(invalid);
      return;
    }
    switch (request.kind) {
      case 'readIndex':
        this.#readIndex(respond);
        return;
      case 'status':
        respond({ ok: true, value: statusReport(readOnly(this.#context), leadership.view) });
        return;
      case 'change':
        if (request.dryRun)
          respond(
            orInternalError(() => dryRunChange(this.#context.replica.state.configuration, request.change)),
          );
        else
          this.#write(
            {
              kind: 'configure',
              change: request.change,
              origin: request.origin,
              ...authorshipOf(this.#context, request),
            },
            respond,
          );
        return;
      case 'stage':
      case 'changeStaged': {
        const command = stagedCommand(request, authorshipOf(this.#context, request));
        if (command) this.#write(command, respond);
        else
          respond(
            refusal('REQUEST_INVALID', { problem: 'a staged change requires an ID and numbered parts' }),
          );
        return;
      }
      case 'cleanup':
        this.#cleanup(leadership, request, respond);
        return;
      case 'fail':
        respond(orderFailure(this.#context, leadership.reports, request));
        leadership.receipts.request(request.node);
        return;
      case 'fence':
        fenceOnRequest(this.#context, leadership, request, respond);
        return;
      case 'confirmFenced':
        confirmFenced(this.#context, leadership, request, respond);
        return;
      case 'token':
        this.#joins.invite(request, respond);
        return;
      case 'addPageToken':
      case 'revokePageToken':
      case 'pageAuthority':
      case 'endPageAuthority': {
        const command = dashboardTokenCommand(this.#context, request, authorshipOf(this.#context, request));
        if ('kind' in command) this.#write(command, respond);
        else respond(command);
        return;
      }
      case 'siteTicket':
        afterTicketCheck(leadership, respond, () => this.#changeTicket(leadership, request, respond));
        return;
      case 'claim':
        this.#claim(request, respond);
        return;
      case 'drain':
        leadership.drains.handle(request, respond);
        return;
      case 'dlm': {
        const command = dlmCommand(request);
        if ('kind' in command) this.#write(command, respond);
        else respond(command);
        return;
      }
      case 'removeMember':
      case 'memberAddresses':
        this.#members.handle(leadership, request, authorshipOf(this.#context, request), respond);
        return;
      case 'memberVote':
        this.#votes.handle(request, respond);
        return;
      case 'timing':
        this.#timing.handle(request, respond);
        return;
      case 'join':
        this.#joins.join(leadership, request, respond);
        return;
      case 'stopAll':
        leadership.admissions.stopAllProposals++;
        this.#write(
          { kind: 'stopAll', origin: request.origin, ...authorshipOf(this.#context, request) },
          (response) => {
            leadership.admissions.stopAllProposals--;
            respond(response);
          },
        );
        return;
      case 'attribute':
        this.#attribute(leadership, request, respond);
        return;
      case 'preview':
        afterTicketCheck(leadership, respond, () =>
          respond(
            orInternalError(() => previewChange(readOnly(this.#context), leadership.view, request.change)),
          ),
        );
        return;
      case 'explain':
      case 'transition':
        if (
          request.kind === 'explain' &&
          request.resource !== undefined &&
          !isKnownResource(this.#context, leadership.reports, request.resource)
        )
          respond(refusal('NO_SUCH_OBJECT', { kind: 'resource', id: request.resource }));
        else respond(explainTransition(leadership.view.planner, request));
        return;
      default:
        respond(
          refusal('REQUEST_INVALID', {
            problem: `unknown request kind ${String((request as ApiRequest).kind)}`,
          }),
        );
    }
  }

  /** Every change passes here, whichever interface it comes from. */
  #validate(leadership: Leadership, request: ApiRequest | ReadIndexRequest): ApiResponse | undefined {
    const operations = operationsOf(request);
    const { configuration } = this.#context.replica.state;
    const error =
      migrationError(this.#context, request) ??
      proposalError(operations) ??
      unsafeRecoveryError(this.#context, operations) ??
      unsupportedError(configuration.configuration, operations) ??
      secretReferenceError(request, configuration.configuration) ??
      maskedValueError(request, configuration.configuration) ??
      guaranteeError(this.#context, request) ??
      sharedDataError(this.#context, request) ??
      unchosenModeError(this.#context, request) ??
      undecidedFencingError(this.#context, request) ??
      unknownSuccessorError(this.#context, request) ??
      unguardedNodeError(this.#context, request) ??
      protectedDeletionError(
        this.#context,
        request,
        () => statusReport(this.#context, leadership.view).resources,
      );
    return error ? { ok: false, error: error.toJSON() } : undefined;
  }

  /** Raft ReadIndex (S4): returns an index confirmed by a majority. The requesting node then reads its own state. */
  #readIndex(respond: Respond): void {
    const { replica, nowMs } = this.#context;
    replica.read((index) => {
      if (index === undefined) respond(refusal('NO_LEADER'));
      else respond({ ok: true, value: { index } satisfies ReadIndexAnswer });
    }, nowMs);
  }

  #claim(request: Extract<ApiRequest, { kind: 'claim' }>, respond: Respond): void {
    const { replica, nowMs } = this.#context;
    const { state } = replica;
    replica.read((index) => {
      if (index === undefined) {
        respond(refusal('NO_LEADER'));
        return;
      }
      if (changesNothing(state, request)) {
        respond({ ok: true, value: claimReport(state.claims.get(request.name)) });
        return;
      }
      const command = claimCommand(state, request);
      if ('kind' in command) this.#write(command, respond);
      else respond(command);
    }, nowMs);
  }

  #write(command: ReplicatedCommand, respond: Respond): void {
    const { replica, nowMs, timing } = this.#context;
    // The request would time out, and then take effect by surprise when the disks recover.
    if (nowMs - (replica.consensus.commitStalledSinceMs ?? nowMs) >= timing.requestMs)
      respond(
        refusal('STORE_WRITE_FAILED', { problem: 'too few voters accept writes, so nothing was changed' }),
      );
    else replica.propose([command], (outcomes) => respond(commitResponse(outcomes)));
  }

  #cleanup(
    leadership: Leadership,
    request: Extract<ApiRequest, { kind: 'cleanup' }>,
    respond: Respond,
  ): void {
    const { replica } = this.#context;
    if (request.node !== undefined && !replica.state.members.has(request.node)) {
      respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: request.node }));
      return;
    }
    const { resource: wanted, operation, node } = request;
    if (wanted !== undefined && !isKnownResource(this.#context, leadership.reports, wanted)) {
      respond(refusal('NO_SUCH_OBJECT', { kind: 'resource', id: wanted }));
      return;
    }
    const targets = wanted === undefined ? [null] : historyIdsOf(this.#context, leadership.reports, wanted);
    for (const resource of targets) {
      clearFailures(this.#context, { resource, operation, node });
      if (request.refresh) orderReprobe(this.#context, leadership.reports, { resource, node });
    }
    leadership.receipts.request(node);
    if (request.refresh && (node === undefined || replica.state.members.get(node)?.status === 'lost'))
      leadership.planner.outdatedProbes.refreshed(targets);
    leadership.fencing.backOff.forget();
    leadership.hosts.health.retryFailed();
    if ((operation ?? 'stop') === 'stop') leadership.planner.stopFencings.cleanUp(targets);
    recordRequest(
      this.#context,
      { kind: 'cleanup', resource: request.resource ?? 'all resources', node: node ?? 'all nodes' },
      request,
    );
    leadership.schedule.invalidateAndRetry('failures were cleaned up', 'request');
    const isSelected = (id: string) => targets.some((each) => each === null || each === id);
    const unlock =
      request.refresh && node !== undefined ? unlockCommands(this.#context, node, isSelected) : [];
    if (unlock.length === 0) respond({ ok: true, value: null });
    else
      replica.propose(unlock, (outcomes) => {
        leadership.schedule.invalidateAndRetry('a shutdown lock was cleared', 'request');
        respond(commitResponse(outcomes, () => null));
      });
  }

  #changeTicket(leadership: Leadership, request: SiteTicketChange, respond: Respond): void {
    const command = siteTicketCommand(this.#context, request, authorshipOf(this.#context, request));
    if (!('kind' in command)) {
      respond(command);
      return;
    }
    // booth repeats its grant or revocation with every renewal, which needs no new transition.
    const { siteTickets } = this.#context.replica.state;
    const { placementVersion } = siteTickets;
    this.#context.replica.propose([command], (outcomes) => {
      if (siteTickets.placementVersion !== placementVersion)
        leadership.schedule.invalidateAndRetry(`ticket ${request.id} changed`, 'request');
      const response = commitResponse(outcomes);
      respond(response.ok ? { ok: true, value: null } : response);
    });
  }

  #attribute(
    leadership: Leadership,
    request: Extract<ApiRequest, { kind: 'attribute' }>,
    respond: Respond,
  ): void {
    const { node, name, value, lifetime, dampenMs } = request;
    const { replica, outbox } = this.#context;
    if (lifetime === 'forever') {
      const { by, atMs } = authorshipOf(this.#context, request);
      const author = by ? { by, atMs } : {};
      this.#write({ kind: 'nodeAttribute', node, name, value, ...author }, respond);
      return;
    }
    if (!replica.state.members.has(node)) {
      respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
      return;
    }
    const { term } = replica.consensus;
    outbox.send(node, {
      kind: 'records',
      term,
      order: 'attribute',
      resource: null,
      operation: null,
      name,
      value,
      ...(dampenMs === undefined ? {} : { dampenMs }),
    });
    leadership.receipts.request(node);
    respond({ ok: true, value: null });
  }
}

/** The requests that change nothing, or with which an operator completes a migration without a node. */
const DURING_MIGRATION: readonly string[] = [
  'readIndex',
  'status',
  'preview',
  'confirmFenced',
  'removeMember',
];

/** Keeps out of the log what an older daemon could not read, while one may still have to. */
function migrationError(
  { replica }: NodeContext,
  { kind }: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  const nodes = awaitedForMigration(replica.state, replica.featureLevel).map(({ name }) => name);
  if (nodes.length === 0 || DURING_MIGRATION.includes(kind)) return undefined;
  return new HoldfastError('MIGRATION_PENDING', { nodes: nodes.join(', ') });
}

/** Defers a request that reads or changes a ticket until a new leader has checked the grants of earlier terms. */
function afterTicketCheck({ tickets }: Leadership, respond: Respond, handle: () => void): void {
  tickets.whenSettled((isSettled) => (isSettled ? handle() : respond(refusal('NO_LEADER'))));
}

/**
 * Validates the operations of a change (as JSON) against the rules that may change between versions. They cannot be
 * checked when it is applied, because every later version must replay a stored entry with the same outcome.
 */
function proposalError(operations: unknown): HoldfastError | undefined {
  if (!Array.isArray(operations)) return undefined;
  const entities = operations.flatMap((each: { readonly entity?: Entity } | null) => each?.entity ?? []);
  try {
    const [first] = findProposalErrors(entities);
    return first && new HoldfastError('CONFIG_INVALID', { problem: first.problem, id: first.id });
  } catch {
    // Malformed operations are refused later, when the whole change is decoded.
    return undefined;
  }
}
