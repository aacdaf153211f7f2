import { refusal } from '@holdfast/cluster-state';
import type { Authorship, NodeContext } from '@holdfast/node';
import { MAX_TOKENS } from '@holdfast/operator-state';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

type DashboardChange = Extract<
  ApiRequest,
  { kind: 'addPageToken' | 'revokePageToken' | 'pageAuthority' | 'endPageAuthority' }
>;

/** Returns the log command for a change to the dashboard tokens or CA, or a response if no entry is to be written. */
export function dashboardTokenCommand(
  { replica }: Pick<NodeContext, 'replica'>,
  request: DashboardChange,
  author: Authorship,
): ReplicatedCommand | ApiResponse {
  const { dashboardTokens } = replica.state;
  if (request.kind === 'addPageToken') {
    if (dashboardTokens.isFull(author.atMs)) {
      const problem = `the limit of ${MAX_TOKENS} dashboard tokens has been reached: revoke an unused one`;
      return refusal('REQUEST_INVALID', { problem });
    }
    const token = { ...request.token, madeBy: author.by?.user ?? request.origin };
    return { kind: 'pageToken', token, ...author };
  }
  if (request.kind === 'pageAuthority') {
    // Dashboards request the CA repeatedly, so a log entry is written only if there is no current one.
    const value = dashboardTokens.authorityAt(author.atMs);
    return value ? { ok: true, value } : { kind: 'pageAuthority', authority: request.authority, ...author };
  }
  if (request.kind === 'endPageAuthority')
    return dashboardTokens.authority
      ? { kind: 'pageAuthorityEnd', ...author }
      : refusal('NO_SUCH_OBJECT', { kind: 'dashboard', id: 'CA' });
  const { id } = request;
  const known = dashboardTokens.list.find((each) => each.id === id);
  return known
    ? { kind: 'pageTokenEnd', id, name: known.name, ...author }
    : refusal('NO_SUCH_OBJECT', { kind: 'token', id });
}
