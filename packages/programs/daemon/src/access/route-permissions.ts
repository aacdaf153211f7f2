import { CONTROL_PATHS, type ControlApi } from '@holdfast/protocol';

/**
 * What a user who is subject to ACLs needs before the body of a request is read.
 * - `nothing`: the route is open to all who can connect.
 * - `some-read`, `some-write`: such a right on any part of the CIB. The handler then checks the parts concerned.
 * - `follow`, `read`, `write`: that right on the whole CIB. Operations outside the CIB, such as fencing, need `write`.
 * - `history`: `read`. A node has its history before it has the ACLs, and until then only exempt users may read it.
 */
export type Requirement = 'nothing' | 'some-read' | 'some-write' | 'follow' | 'read' | 'write' | 'history';

/** A requirement, and the action as an error names it. The default is `send "NAME" requests`. */
type RoutePermission = readonly [Requirement, string?];

const HISTORY = 'read the history or the audit trail';
const TRANSITIONS = 'view transitions (requires full read access)';

const BY_NAME: Readonly<Record<keyof ControlApi, RoutePermission>> = {
  daemon: ['nothing'],
  dashboardVisitor: ['nothing'],
  status: ['some-read', 'read the cluster status'],
  state: ['some-read', 'read the cluster status'],
  configuration: ['some-read', 'read the configuration'],
  explain: ['some-read', 'view placement decisions (requires read access to all resources)'],
  agents: ['some-read', 'query agents'],
  change: ['some-write', 'change the configuration'],
  attribute: ['some-write', 'set attributes of nodes'],
  cleanup: ['some-write', 'clean up the selected resources'],
  watch: ['follow', 'watch cluster events; request the status instead'],
  machines: ['follow', 'query the hosts of the cluster'],
  preview: ['read', TRANSITIONS],
  transition: ['read', TRANSITIONS],
  audit: ['read', HISTORY],
  metrics: ['read', 'read the metrics'],
  drills: ['read', 'list drills'],
  dashboardTokens: ['read', 'list dashboard tokens'],
  dashboardAuthorityReport: ['read', 'view the dashboard CA'],
  history: ['history', HISTORY],
  historyInput: ['history', HISTORY],
  historyVersion: ['history', HISTORY],
  support: ['history', HISTORY],
  stage: ['write'],
  fail: ['write'],
  claim: ['write'],
  dlm: ['write'],
  dlmView: ['write'],
  drain: ['write'],
  fence: ['write'],
  confirmFenced: ['write'],
  removeMember: ['write'],
  memberVote: ['write'],
  timing: ['write'],
  memberAddresses: ['write'],
  leave: ['write'],
  stopAll: ['write'],
  siteTicket: ['write'],
  init: ['write'],
  join: ['write'],
  development: ['write'],
  token: ['write', 'create join tokens'],
  recover: ['write', 'force a recovery of the cluster'],
  alertTest: ['write', 'send test alerts'],
  acknowledge: ['write', 'acknowledge incidents'],
  drill: ['write', 'start or schedule drills'],
  drillStop: ['write', 'stop drills'],
  images: ['write', 'pull container images'],
  reload: ['write', 'reload services'],
  databaseSetup: ['write', 'set up databases'],
  witnessStore: ['write', 'test an object store'],
  addDashboardToken: ['write', 'create dashboard tokens'],
  revokeDashboardToken: ['write', 'revoke dashboard tokens'],
  dashboardAuthority: ['write', 'read the private key of the dashboard CA'],
  endDashboardAuthority: ['write', 'replace the dashboard CA'],
};

/** Returns what a route such as `GET /v1/status` requires, and its action. An unlisted route requires the most. */
export function permissionOf(route: string): { readonly needs: Requirement; readonly action: string } {
  const name = (Object.keys(BY_NAME) as (keyof ControlApi)[]).find((each) => CONTROL_PATHS[each] === route);
  const [needs, action = `send "${name ?? route}" requests`] = name ? BY_NAME[name] : (['write'] as const);
  return { needs, action };
}
