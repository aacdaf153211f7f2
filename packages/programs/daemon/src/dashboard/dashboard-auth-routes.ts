import { createHash, randomBytes } from 'node:crypto';
import { type Configuration, HoldfastError } from '@holdfast/model';
import {
  type ApiRequest,
  type ApiResponse,
  CONTROL_PATHS,
  DASHBOARD_ROLES,
  type DashboardAuthorityReport,
  type DashboardTokenAnswer,
  type DashboardTokenReport,
  type DashboardVisitor,
} from '@holdfast/protocol';
import type { ControlHandler } from '../control/control-server.ts';
import type { PeerIdentity } from '../control/peer-identity.ts';
import { RequestFields } from '../control/request-fields.ts';
import type { NodeRuntime } from '../lifecycle/node-runtime.ts';

export interface DashboardAuthRouteOptions {
  /** @throws HoldfastError NOT_A_MEMBER, MEMBER_STARTING */
  readonly runtime: () => Pick<NodeRuntime, 'dashboardTokens' | 'dashboardAuthority' | 'configuration'>;
  /** Returns the cluster's time, in epoch milliseconds. */
  readonly timeMs: () => number;
  /** Sends a request to the node on behalf of a client. */
  readonly send: (request: ApiRequest, peer: PeerIdentity | null) => Promise<ApiResponse>;
}

const TOKEN_BYTES = 32;
/** The token prefix, which makes a leaked token recognizable. */
const PREFIX = 'hfp_';
const MAX_VALIDITY_MS = 366 * 86_400_000;

/** Returns the routes that manage dashboard tokens and the dashboard certificate authority. */
export function dashboardAuthRoutes(
  options: DashboardAuthRouteOptions,
): Readonly<Record<string, ControlHandler>> {
  const { runtime, send, timeMs } = options;
  return {
    [CONTROL_PATHS.dashboardTokens]: async () => {
      const value = runtime().dashboardTokens.map(
        ({ hash: _hash, ...report }): DashboardTokenReport => report,
      );
      return { ok: true, value };
    },
    [CONTROL_PATHS.addDashboardToken]: async (body, { peer }) => {
      const fields = new RequestFields(body);
      const name = fields.text('name');
      const roles = fields.texts('roles');
      validateUserAndRoles(runtime().configuration?.configuration, { name, roles });
      const madeAtMs = timeMs();
      const expiresAtMs = madeAtMs + fields.count('validMs', 30 * 86_400_000, MAX_VALIDITY_MS);
      const token = PREFIX + randomBytes(TOKEN_BYTES).toString('base64url');
      const id = randomBytes(4).toString('hex');
      const record = { id, name, roles, hash: hashOf(token), expiresAtMs, madeAtMs, madeBy: '' };
      const origin = fields.text('origin');
      const answer = await send({ kind: 'addPageToken', token: record, origin }, peer);
      const value: DashboardTokenAnswer = { id, token, expiresAtMs };
      return answer.ok ? { ok: true, value } : answer;
    },
    [CONTROL_PATHS.revokeDashboardToken]: async (body, { peer }) => {
      const fields = new RequestFields(body);
      return send({ kind: 'revokePageToken', id: fields.text('id'), origin: fields.text('origin') }, peer);
    },
    [CONTROL_PATHS.dashboardAuthority]: async (body, { peer }) => {
      const problem = 'read the private key of the dashboard CA';
      // Dashboard users never get the CA's private key, whatever their role.
      if (peer?.visitor) throw new HoldfastError('ACCESS_DENIED', { user: peer.visitor.name, problem });
      const { dashboardAuthority: known } = runtime();
      if (known && known.signsUntilMs > timeMs()) return { ok: true, value: known };
      const fields = new RequestFields(body);
      const authority = {
        certificate: fields.text('certificate'),
        key: fields.text('key'),
        names: fields.texts('names'),
        signsUntilMs: fields.count('signsUntilMs', 0, Number.MAX_SAFE_INTEGER),
      };
      return send({ kind: 'pageAuthority', authority, origin: fields.text('origin') }, peer);
    },
    [CONTROL_PATHS.dashboardAuthorityReport]: async () => {
      const { dashboardAuthority: known } = runtime();
      if (!known) return { ok: true, value: null };
      const { key: _key, ...value } = known;
      return { ok: true, value: value satisfies DashboardAuthorityReport };
    },
    [CONTROL_PATHS.endDashboardAuthority]: async (body, { peer }) => {
      return send({ kind: 'endPageAuthority', origin: new RequestFields(body).text('origin') }, peer);
    },
    [CONTROL_PATHS.dashboardVisitor]: async (_, { peer }) => {
      if (!peer?.visitor) throw new HoldfastError('SIGN_IN_REFUSED');
      return { ok: true, value: peer.visitor };
    },
  };
}

/**
 * Returns the dashboard user who owns a token.
 * @throws HoldfastError SIGN_IN_REFUSED, or NO_LEADER if this node may not have received a new token yet
 */
export function authenticateToken(
  token: string,
  { dashboardTokens, leader }: Pick<NodeRuntime, 'dashboardTokens' | 'leader'>,
  nowMs: number,
): DashboardVisitor {
  const hash = hashOf(token);
  const known = dashboardTokens.find((each) => each.hash === hash && each.expiresAtMs > nowMs);
  if (!known) throw new HoldfastError(leader === null ? 'NO_LEADER' : 'SIGN_IN_REFUSED');
  return { name: known.name, roles: known.roles };
}

/** Hashes a token. It is long and random, so a slow password hash is not needed. */
function hashOf(token: string): string {
  return createHash('sha256').update(token).digest('base64url');
}

/** Validates a token's user and roles. @throws HoldfastError REQUEST_INVALID if unknown or ambiguous */
export function validateUserAndRoles(
  configuration: Configuration | undefined,
  { name, roles }: DashboardVisitor,
): void {
  const refuse = (problem: string): never => {
    throw new HoldfastError('REQUEST_INVALID', { problem });
  };
  if (!/^[\w.@+-]{1,64}$/.test(name)) refuse('the name must consist of 1 to 64 letters, digits or . @ + - _');
  if (!configuration) throw new HoldfastError('NO_LEADER');
  const idsOf = (kind: string): string[] =>
    configuration.acls
      .filter((each) => each.name === kind)
      .map(
        ({ attributes }) => (kind === 'acl_role' ? attributes.id : (attributes.name ?? attributes.id)) ?? '',
      );
  const own = idsOf('acl_role');
  const known = [...Object.values(DASHBOARD_ROLES), ...own];
  const ambiguous = roles.find((role) => known.indexOf(role) !== known.lastIndexOf(role));
  if (ambiguous !== undefined)
    refuse(
      `role "${ambiguous}" is ambiguous because the configuration defines an ACL role of that name: ` +
        `rename the ACL role, or assign it to ${name} in an acl_target and specify no role here`,
    );
  const unknown = roles.find((role) => !known.includes(role));
  if (unknown !== undefined) refuse(`unknown role "${unknown}" (known: ${known.join(', ')})`);
  if (roles.length === 0 && !idsOf('acl_target').includes(name))
    refuse(`the ACLs have no acl_target for ${name}: specify one of the roles ${known.join(', ')}`);
}
