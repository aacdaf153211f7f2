import {
  ACL_EXEMPT_USERS,
  type AccessQuery,
  aclRulesIn,
  permissionsOf,
  type RestrictedUser,
  restrictDashboardUser,
  SerializedConfiguration,
  validateAclXpaths,
  type WholeAnswer,
} from '@holdfast/access';
import type { JsonText } from '@holdfast/history';
import {
  type ChangeOperation,
  type Configuration,
  ConfigurationFacts,
  changeFromJson,
  changeToJson,
  entitiesOf,
  entityKey,
  HoldfastError,
  type RevisionedConfiguration,
  StreamableConfiguration,
} from '@holdfast/model';
import { nodeAttributeChange } from '@holdfast/node';
import {
  type ApiRequest,
  type ApiResponse,
  DASHBOARD_ROLES,
  type PreviewAnswer,
  type StateAnswer,
  type StatusReport,
  type TransitionAnswer,
  type VersionReport,
} from '@holdfast/protocol';
import type { PeerIdentity } from '../control/peer-identity.ts';
import type { SystemUsers } from '../control/system-users.ts';
import type { AccessThread } from './access-thread.ts';
import { permissionOf, type Requirement } from './route-permissions.ts';

export interface AccessControlOptions {
  /** Returns this node's current configuration; undefined before the node has started. */
  readonly configuration: () => RevisionedConfiguration | undefined;
  readonly users: Pick<SystemUsers, 'nameOf' | 'groupsOf'>;
  readonly thread: AccessThread;
  /** Returns the parameters that the agents in a configuration, or in any part of one, mark as private. */
  readonly privateNames: (data: unknown) => Promise<readonly string[]>;
}

type SendRequest = (request: ApiRequest) => Promise<ApiResponse>;

/** XPaths up to this total length take about 10 ms to parse. Longer ones are left to the worker thread. */
const INLINE_XPATH_CHARS = 8192;

/**
 * Enforces the configuration's ACLs (`enable-acl`, roles, targets) on all requests from the control socket. The ACLs
 * apply to the peer user that the kernel reports; an unidentified peer has no permissions. Root, hacluster and the
 * daemon's own user are exempt.
 */
export class AccessControl {
  readonly #options: AccessControlOptions;

  constructor(options: AccessControlOptions) {
    this.#options = options;
  }

  /** Authorizes a route before the body of the request is read. @throws HoldfastError ACCESS_DENIED, NO_LEADER */
  admit(route: string, peer: PeerIdentity | null): Promise<void> {
    const { needs, action } = permissionOf(route);
    return this.require(peer, needs, action);
  }

  /** @param action names the action in the error @throws HoldfastError ACCESS_DENIED, NO_LEADER */
  async require(peer: PeerIdentity | null, needs: Requirement, action: string): Promise<void> {
    if (needs === 'nothing') return;
    if (needs === 'history' && !this.#options.configuration()?.counter && !(await this.#isExempt(peer)))
      throw new HoldfastError('NO_LEADER');
    const bound = await this.#restrictedUser(peer);
    if (bound === undefined) return;
    const isWriting = needs === 'write' || needs === 'some-write';
    if (!bound.permissions.some(({ kind }) => kind === 'write' || (kind === 'read' && !isWriting)))
      throw this.#options.configuration()
        ? new HoldfastError('ACCESS_DENIED', { user: bound.user, problem: action })
        : new HoldfastError('NO_LEADER');
    if (needs === 'some-read' || needs === 'some-write') return;
    await this.#check(bound, { kind: 'all', right: needs === 'history' ? 'read' : needs }, action);
  }

  /** Returns whether `require` would succeed. */
  permits(peer: PeerIdentity | null, needs: Requirement): Promise<boolean> {
    return this.require(peer, needs, '').then(
      () => true,
      () => false,
    );
  }

  /**
   * Authorizes the content of a request whose route `admit` has accepted, forwards it to the node, and removes from the
   * response what the user may not see.
   */
  async request(request: ApiRequest, peer: PeerIdentity | null, send: SendRequest): Promise<ApiResponse> {
    const bound = await this.#restrictedUser(peer);
    await this.#validateXpaths(request);
    if (bound === undefined) return send(request);
    switch (request.kind) {
      case 'status': {
        const response = await send(request);
        if (!response.ok) return response;
        return {
          ok: true,
          value: await this.#check(bound, { kind: 'status', status: response.value as StatusReport }),
        };
      }
      case 'configuration':
        return this.#read(bound, await send(request));
      case 'change':
        return send({
          ...request,
          change: await this.#authorizeChange(bound, send, () => ({
            kind: 'change',
            operations: changeFromJson(request.change).operations,
          })),
        });
      case 'preview': {
        const response = await send(await this.#withHiddenParts(bound, request));
        if (!response.ok) return response;
        const value = response.value as PreviewAnswer;
        const concerned = [value.now.configuration, value.after?.configuration];
        return { ok: true, value: await this.#harmless(bound, { kind: 'preview', value }, concerned) };
      }
      case 'transition': {
        const response = await send(request);
        if (!response.ok) return response;
        const value = response.value as TransitionAnswer;
        const concerned = value.input.configuration;
        return { ok: true, value: await this.#harmless(bound, { kind: 'transition', value }, concerned) };
      }
      case 'attribute':
      case 'cleanup':
        await this.#authorizeNodeUpdate(bound, send, request);
        return send(request);
      case 'explain':
        await this.#check(
          bound,
          { kind: 'all', right: 'read', section: 'resources' },
          'view placement decisions (requires read access to all resources)',
        );
        return send(request);
      case 'changeStaged':
        // It shares its route with the changes that need only some write access.
        await this.#check(bound, { kind: 'all', right: 'write' }, `send "${request.kind}" requests`);
        return send(request);
      default:
        return send(request);
    }
  }

  /** Removes from a state what the user may not read. @throws HoldfastError ACCESS_DENIED */
  async visibleState(peer: PeerIdentity | null, state: StateAnswer): Promise<StateAnswer> {
    const bound = await this.#restrictedUser(peer);
    if (bound === undefined) return state;
    const informed = await this.#withPrivateNames(bound, state.information.configuration);
    return (await this.#check(informed, { kind: 'state', state })) as StateAnswer;
  }

  /** Removes from an archived configuration the values that the user may not see. */
  async visibleVersion(peer: PeerIdentity | null, version: JsonText): Promise<unknown> {
    const bound = await this.#restrictedUser(peer);
    if (bound === undefined) return version;
    const value = JSON.parse([...version.pieces()].join('')) as VersionReport;
    return this.#harmless(bound, { kind: 'version', value }, value);
  }

  stop(): Promise<void> {
    return this.#options.thread.stop();
  }

  async #restrictedUser(peer: PeerIdentity | null): Promise<RestrictedUser | undefined> {
    const configuration = this.#options.configuration()?.configuration;
    if (peer?.visitor) return restrictDashboardUser(configuration, peer.visitor);
    if (!configuration || !isAclEnabled(configuration) || (await this.#isExempt(peer))) return undefined;
    if (peer === null) return { user: '(unidentified)', permissions: [] };
    const { users } = this.#options;
    try {
      const user = await users.nameOf(peer.uid);
      if (user === null) return { user: `with UID ${peer.uid}`, permissions: [] };
      const hasGroups = configuration.acls.some(({ name }) => name === 'acl_group');
      const groups = hasGroups ? await users.groupsOf(user) : [];
      return { user, permissions: permissionsOf(configuration, { user, groups }) };
    } catch {
      // Even the user's own roles do not count, because a role of an unknown group may deny what they allow.
      return { user: `with UID ${peer.uid} (the name service did not respond)`, permissions: [] };
    }
  }

  async #isExempt(peer: PeerIdentity | null): Promise<boolean> {
    if (peer === null) return false;
    if (peer.visitor) return peer.visitor.roles.includes(DASHBOARD_ROLES.operator);
    if (peer.uid === 0 || peer.uid === process.getuid?.()) return true;
    const name = await this.#options.users.nameOf(peer.uid).catch(() => null);
    return name !== null && ACL_EXEMPT_USERS.includes(name);
  }

  /** @throws HoldfastError CONFIG_INVALID */
  async #validateXpaths(request: ApiRequest): Promise<void> {
    const rules = aclRulesIn(operationsOf(request));
    if (rules.reduce((chars, { xpath }) => chars + xpath.length, 0) <= INLINE_XPATH_CHARS)
      validateAclXpaths(rules);
    else await this.#check({ user: '', permissions: [] }, { kind: 'xpaths', rules });
  }

  /** Runs an ACL check; `what` names the action in errors. @throws HoldfastError ACCESS_DENIED and others */
  async #check(
    bound: RestrictedUser,
    question: AccessQuery,
    what?: string,
    configuration = this.#options.configuration()?.configuration,
  ): Promise<unknown> {
    if (!configuration) throw new HoldfastError('NO_LEADER');
    const verdict = await this.#options.thread.check(configuration, bound, question);
    if (verdict.kind === 'answer') return verdict.value;
    if (verdict.kind === 'error') throw errorOf(verdict.error);
    throw new HoldfastError('ACCESS_DENIED', { user: bound.user, problem: what ?? verdict.problem });
  }

  async #withPrivateNames(bound: RestrictedUser, concerned: unknown): Promise<RestrictedUser> {
    return { ...bound, privateNames: await this.#options.privateNames(concerned) };
  }

  async #harmless(bound: RestrictedUser, answer: WholeAnswer, concerned: unknown): Promise<unknown> {
    return (await this.#check(await this.#withPrivateNames(bound, concerned), answer)) ?? answer.value;
  }

  /** Puts the stored values in place of the placeholders in the change of a preview. */
  async #withHiddenParts(
    bound: RestrictedUser,
    request: Extract<ApiRequest, { kind: 'preview' }>,
  ): Promise<ApiRequest> {
    if (request.change === undefined) return request;
    const informed = await this.#withPrivateNames(bound, this.#options.configuration()?.configuration);
    const question = { kind: 'trial', operations: changeFromJson(request.change).operations } as const;
    const operations = (await this.#check(informed, question)) as readonly ChangeOperation[];
    return { ...request, change: changeToJson({ operations }) };
  }

  async #read(bound: RestrictedUser, response: ApiResponse): Promise<ApiResponse> {
    if (!response.ok || !(response.value instanceof StreamableConfiguration)) return response;
    const { configuration, counter, revisions } = response.value.state;
    const known = entitiesOf(configuration).map((each) => {
      const key = entityKey(each);
      return [key, revisions.get(key) ?? counter] as const;
    });
    const question = { kind: 'configuration', counter, revisions: known } as const;
    const informed = await this.#withPrivateNames(bound, configuration);
    const text = (await this.#check(informed, question, undefined, configuration)) as string | null;
    return text === null
      ? response
      : { ok: true, value: new SerializedConfiguration(response.value.state, text) };
  }

  /** Authorizes a change, and pins the revisions that were checked so that it fails after a concurrent update. */
  async #authorizeChange(
    bound: RestrictedUser,
    send: SendRequest,
    questionFor: (configuration: Configuration) => Extract<AccessQuery, { kind: 'change' | 'attribute' }>,
  ): Promise<unknown> {
    const response = await send({ kind: 'configuration' });
    if (!response.ok || !(response.value instanceof StreamableConfiguration)) {
      throw response.ok ? new HoldfastError('NO_LEADER') : errorOf(response.error);
    }
    const { configuration, revisions } = response.value.state;
    const question = questionFor(configuration);
    const authorized = (await this.#check(
      await this.#withPrivateNames(bound, configuration),
      question,
      undefined,
      configuration,
    )) as readonly ChangeOperation[];
    const operations = authorized.map((operation) => {
      const key =
        operation.kind === 'put'
          ? entityKey(operation.entity)
          : (`${operation.entityKind}/${operation.id}` as const);
      return { expectedRevision: revisions.get(key) ?? 0, ...operation };
    });
    return changeToJson({ operations });
  }

  async #authorizeNodeUpdate(
    bound: RestrictedUser,
    send: SendRequest,
    request: Extract<ApiRequest, { kind: 'attribute' | 'cleanup' }>,
  ): Promise<void> {
    if (request.kind === 'attribute' && request.lifetime === 'forever') {
      const { node, name, value } = request;
      await this.#authorizeChange(bound, send, (now) => ({
        kind: 'attribute',
        node,
        name,
        operations: nodeAttributeChange(now, node, name, value).operations,
      }));
      return;
    }
    const response = await send({ kind: 'status' });
    if (!response.ok) throw errorOf(response.error);
    const { node } = request;
    const about = request.kind === 'attribute' ? 'transient_attributes' : 'lrm_resource';
    const resource = request.kind === 'attribute' ? undefined : request.resource;
    const question = {
      kind: 'memory',
      about,
      status: response.value as StatusReport,
      ...(node === undefined ? {} : { node }),
      ...(resource === undefined ? {} : { resource }),
    } as const;
    await this.#check(
      bound,
      question,
      about === 'lrm_resource' ? 'clean up the selected resources' : `set attributes of node ${node}`,
    );
  }
}

function operationsOf(request: ApiRequest): unknown {
  if (request.kind === 'stage') return request.operations;
  return request.kind === 'change'
    ? (request.change as { operations?: unknown } | null)?.operations
    : undefined;
}

function isAclEnabled(configuration: Configuration): boolean {
  return new ConfigurationFacts(configuration).value('enable-acl');
}

function errorOf(error: unknown): HoldfastError {
  const { code, details } = error as Pick<HoldfastError, 'code' | 'details'>;
  return new HoldfastError(code, details);
}
