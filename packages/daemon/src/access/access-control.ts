import type { AccessQuestion, BoundUser } from '@holdfast/access';
import {
  boundVisitor,
  FREE_USERS,
  permissionsOf,
  refuseUnreadableRules,
  TextReading,
} from '@holdfast/access';
import {
  type ChangeOperation,
  type Configuration,
  ConfigurationReading,
  changeFromJson,
  changeToJson,
  entitiesOf,
  entityKey,
  HoldfastError,
  parseBoolean,
  type RevisionedConfiguration,
} from '@holdfast/model';
import { ConfigurationFacts, nodeAttributeChange } from '@holdfast/node';
import { type ApiRequest, type ApiResponse, PAGE_ROLES, type StatusReport } from '@holdfast/protocol';
import type { PeerIdentity } from '../control/peer-identity.ts';
import type { SystemUsers } from '../control/system-users.ts';
import type { AccessThread } from './access-thread.ts';

export interface AccessControlOptions {
  /** Returns this node's current configuration; undefined before the node has started. */
  readonly configuration: () => RevisionedConfiguration | undefined;
  readonly users: SystemUsers;
  readonly thread: AccessThread;
}

type Ask = (request: ApiRequest) => Promise<ApiResponse>;

/**
 * Enforces the configuration's ACLs (`enable-acl`, roles, targets) on all requests from the control socket. They apply
 * to the peer user that the kernel reports; an unidentified peer has no permissions. Root, hacluster and the daemon's
 * own user are exempt. Operations outside the CIB (fencing, tokens, stopping nodes) require write access to the whole
 * CIB.
 */
export class AccessControl {
  readonly #options: AccessControlOptions;

  constructor(options: AccessControlOptions) {
    this.#options = options;
  }

  /** Authorizes a request, forwards it to the node, and removes from the response what the user may not see. */
  async request(request: ApiRequest, peer: PeerIdentity | null, ask: Ask): Promise<ApiResponse> {
    refuseUnreadableRules(operationsOf(request));
    const bound = await this.#boundUser(peer);
    if (bound === undefined) return ask(request);
    switch (request.kind) {
      case 'status': {
        const answer = await ask(request);
        if (!answer.ok) return answer;
        return {
          ok: true,
          value: await this.#judge(bound, { kind: 'status', status: answer.value as StatusReport }),
        };
      }
      case 'configuration':
        return this.#read(bound, await ask(request));
      case 'change':
        return ask({
          ...request,
          change: await this.#permitted(bound, ask, () => changeFromJson(request.change).operations),
        });
      case 'attribute':
      case 'cleanup':
        await this.#demandMemory(bound, ask, request);
        return ask(request);
      case 'explain':
        await this.#judge(
          bound,
          { kind: 'all', right: 'read', section: 'resources' },
          'see decisions about all resources',
        );
        return ask(request);
      case 'transition':
      case 'preview':
        await this.#judge(bound, { kind: 'all', right: 'read' }, 'see plans, which show everything');
        return ask(request);
      default:
        await this.#judge(bound, { kind: 'all', right: 'write' }, `ask for "${request.kind}"`);
        return ask(request);
    }
  }

  /** Requires write access to the whole CIB, for operations outside it. @throws HoldfastError ACCESS_DENIED */
  async demandEverything(peer: PeerIdentity | null, what: string): Promise<void> {
    const bound = await this.#boundUser(peer);
    if (bound) await this.#judge(bound, { kind: 'all', right: 'write' }, what);
  }

  /** Requires permission to watch all cluster events. @throws HoldfastError ACCESS_DENIED */
  async demandSight(peer: PeerIdentity | null): Promise<void> {
    const bound = await this.#boundUser(peer);
    if (bound)
      await this.#judge(
        bound,
        { kind: 'all', right: 'follow' },
        'follow all that happens; ask for the status',
      );
  }

  /** Requires read access to the whole CIB, for data from any part. @throws HoldfastError ACCESS_DENIED */
  async demandRecords(
    peer: PeerIdentity | null,
    what = 'see who changed what, values included',
  ): Promise<void> {
    const bound = await this.#boundUser(peer);
    if (bound) await this.#judge(bound, { kind: 'all', right: 'read' }, what);
  }

  /**
   * Requires full read access for the history. The history is available before this node has received the ACLs, so
   * until then only exempt users may read it. @throws HoldfastError ACCESS_DENIED, NO_LEADER
   */
  async demandPast(peer: PeerIdentity | null): Promise<void> {
    if (!this.#options.configuration()?.counter && !(await this.#isFree(peer)))
      throw new HoldfastError('NO_LEADER');
    await this.demandRecords(peer);
  }

  stop(): Promise<void> {
    return this.#options.thread.stop();
  }

  async #boundUser(peer: PeerIdentity | null): Promise<BoundUser | undefined> {
    const configuration = this.#options.configuration()?.configuration;
    if (peer?.visitor) return boundVisitor(configuration, peer.visitor);
    if (!configuration || !hasRules(configuration) || (await this.#isFree(peer))) return undefined;
    if (peer === null) return { user: 'of unknown name', permissions: [] };
    const user = await this.#options.users.find(peer.uid);
    if (user === null) return { user: `with the id ${peer.uid}`, permissions: [] };
    return { user: user.name, permissions: permissionsOf(configuration, { ...user, user: user.name }) };
  }

  /** Returns whether a peer is exempt from the ACLs. */
  async #isFree(peer: PeerIdentity | null): Promise<boolean> {
    if (peer === null) return false;
    if (peer.visitor) return peer.visitor.roles.includes(PAGE_ROLES.operator);
    if (peer.uid === 0 || peer.uid === process.getuid?.()) return true;
    const user = await this.#options.users.find(peer.uid);
    return user !== null && FREE_USERS.includes(user.name);
  }

  /** Runs an ACL check; `what` names the action in errors. @throws HoldfastError ACCESS_DENIED and others */
  async #judge(
    bound: BoundUser,
    question: AccessQuestion,
    what?: string,
    configuration = this.#options.configuration()?.configuration,
  ): Promise<unknown> {
    if (!configuration) throw new HoldfastError('NO_LEADER');
    const verdict = await this.#options.thread.ask(configuration, bound, question);
    if (verdict.kind === 'answer') return verdict.value;
    if (verdict.kind === 'error') throw errorOf(verdict.error);
    throw new HoldfastError('ACCESS_DENIED', { user: bound.user, problem: what ?? verdict.problem });
  }

  async #read(bound: BoundUser, answer: ApiResponse): Promise<ApiResponse> {
    if (!answer.ok || !(answer.value instanceof ConfigurationReading)) return answer;
    const { configuration, counter, revisions } = answer.value.state;
    const known = entitiesOf(configuration).map((each) => {
      const key = entityKey(each);
      return [key, revisions.get(key) ?? counter] as const;
    });
    const question = { kind: 'configuration', counter, revisions: known } as const;
    const text = (await this.#judge(bound, question, undefined, configuration)) as string | null;
    return text === null ? answer : { ok: true, value: new TextReading(answer.value.state, text) };
  }

  /** Authorizes a change and returns it with the checked revisions, so that it fails if they have changed. */
  async #permitted(
    bound: BoundUser,
    ask: Ask,
    wanted: (configuration: Configuration) => readonly ChangeOperation[],
  ): Promise<unknown> {
    const answer = await ask({ kind: 'configuration' });
    if (!answer.ok || !(answer.value instanceof ConfigurationReading)) {
      throw answer.ok ? new HoldfastError('NO_LEADER') : errorOf(answer.error);
    }
    const { configuration, revisions } = answer.value.state;
    const question = { kind: 'change', operations: wanted(configuration) } as const;
    const meant = (await this.#judge(
      bound,
      question,
      undefined,
      configuration,
    )) as readonly ChangeOperation[];
    const operations = meant.map((operation) => {
      const key =
        operation.kind === 'put'
          ? entityKey(operation.entity)
          : (`${operation.entityKind}/${operation.id}` as const);
      return { expectedRevision: revisions.get(key) ?? 0, ...operation };
    });
    return changeToJson({ operations });
  }

  async #demandMemory(
    bound: BoundUser,
    ask: Ask,
    request: Extract<ApiRequest, { kind: 'attribute' | 'cleanup' }>,
  ): Promise<void> {
    if (request.kind === 'attribute' && request.lifetime === 'forever') {
      const { node, name, value } = request;
      await this.#permitted(bound, ask, (now) => nodeAttributeChange(now, node, name, value).operations);
      return;
    }
    const answer = await ask({ kind: 'status' });
    if (!answer.ok) throw errorOf(answer.error);
    const { node } = request;
    const about = request.kind === 'attribute' ? 'transient_attributes' : 'lrm_resource';
    const resource = request.kind === 'attribute' ? undefined : request.resource;
    const question = {
      kind: 'memory',
      about,
      status: answer.value as StatusReport,
      ...(node === undefined ? {} : { node }),
      ...(resource === undefined ? {} : { resource }),
    } as const;
    await this.#judge(
      bound,
      question,
      about === 'lrm_resource' ? 'clean this up' : `set attributes of ${node}`,
    );
  }
}

function operationsOf(request: ApiRequest): unknown {
  if (request.kind === 'stage') return request.operations;
  return request.kind === 'change'
    ? (request.change as { operations?: unknown } | null)?.operations
    : undefined;
}

function hasRules(configuration: Configuration): boolean {
  return parseBoolean(new ConfigurationFacts(configuration).option('enable-acl') ?? 'false') === true;
}

function errorOf(error: unknown): HoldfastError {
  const { code, details } = error as Pick<HoldfastError, 'code' | 'details'>;
  return new HoldfastError(code, details);
}
