/**
 * The routes of the control API, which is JSON over HTTP on a Unix socket. Every response is an `ApiResponse`, except
 * that GET /v1/watch streams status and events as server-sent events.
 */
export const CONTROL_PATHS = {
  status: 'GET /v1/status',
  watch: 'GET /v1/watch',
  /** With `?local=true`, returns this node's copy, which needs no leader and may be outdated. */
  configuration: 'GET /v1/configuration',
  change: 'POST /v1/configuration',
  /** Uploads one part of a change that is too large for one request. A final `change` applies the parts. */
  stage: 'POST /v1/configuration/parts',
  cleanup: 'POST /v1/cleanup',
  /** Marks an instance on a node as failed, regardless of its monitor results. */
  fail: 'POST /v1/fail',
  /** Acquires, releases or queries a cluster-wide claim: ClaimRequest, ClaimReport or null. */
  claim: 'POST /v1/claim',
  /** Submits operations of the node's DLM controller: DlmBatch as `batch`, DlmBatchAnswer. */
  dlm: 'POST /v1/dlm',
  /** Returns the node's DLM state once its version exceeds `after`: DlmView. */
  dlmView: 'POST /v1/dlm/view',
  fence: 'POST /v1/fence',
  confirmFenced: 'POST /v1/confirm-fenced',
  token: 'POST /v1/token',
  /** Removes a node from the cluster, first making it leave if it is online: RemoveMemberAnswer. */
  removeMember: 'POST /v1/remove-member',
  /** Changes the addresses at which a node is reached. */
  memberAddresses: 'POST /v1/member-addresses',
  leave: 'POST /v1/leave',
  stopAll: 'POST /v1/stop-all',
  attribute: 'POST /v1/attribute',
  /** Grants, revokes or otherwise changes a ticket of this site: SiteTicketChange. */
  siteTicket: 'POST /v1/site-ticket',
  /** Returns policy engine inputs for the current state and for a hypothetical change: PreviewAnswer. */
  preview: 'POST /v1/preview',
  /** The state for display, also without a leader and filtered by the ACLs: StateAnswer. */
  state: 'GET /v1/state',
  explain: 'GET /v1/explain',
  transition: 'GET /v1/transition',
  /** Returns the audit trail known to this node, oldest first: AuditRecord[]. */
  audit: 'GET /v1/audit',
  /** Returns cluster and node metrics in the Prometheus text format. */
  metrics: 'GET /v1/metrics',
  /** Sends a test alert to the alert recipients: AlertTestRequest, AlertTest[]. */
  alertTest: 'POST /v1/alert-test',
  /** Starts or schedules a failover drill: DrillRequest, DrillAnswer. */
  drill: 'POST /v1/drill',
  /** Stops a running drill by its id, or deletes a scheduled one by its name. */
  drillStop: 'POST /v1/drill-stop',
  /** Lists running and scheduled drills: DrillsReport. Finished drills are events in the history. */
  drills: 'GET /v1/drills',
  /** Returns past events, merged from all nodes: HistoryQuery, HistoryReport. */
  history: 'POST /v1/history',
  /** Returns the saved input of a transition, without secrets: ClusterInformation. */
  historyInput: 'GET /v1/history/transition',
  /** Returns a past version of the configuration: VersionRequest, VersionReport. */
  historyVersion: 'POST /v1/history/version',
  /** Collects diagnostics and logs from all nodes for a support bundle: SupportRequest, SupportReport. */
  support: 'POST /v1/support',
  /** Lists the dashboard tokens: PageTokenReport[]. */
  pageTokens: 'GET /v1/dashboard/tokens',
  /** Creates a dashboard token: PageTokenRequest, PageTokenAnswer. */
  addPageToken: 'POST /v1/dashboard/tokens',
  /** Returns the dashboard user who owns the request's token: PageVisitor. */
  pageVisitor: 'GET /v1/dashboard/visitor',
  /** Revokes the dashboard token with the given `id`. */
  revokePageToken: 'POST /v1/dashboard/tokens/revoke',
  /** Proposes a dashboard certificate authority (CA) and returns the one in effect: PageAuthority. */
  pageAuthority: 'POST /v1/dashboard/authority',
  /** Returns the dashboard CA without its key, or null: PageAuthorityReport. */
  pageAuthorityReport: 'GET /v1/dashboard/authority',
  /** Deletes the dashboard CA. The next dashboard that needs one creates a new CA. */
  endPageAuthority: 'POST /v1/dashboard/authority/end',
  /** Returns the daemon's own state, even before it has joined a cluster: DaemonReport. */
  daemon: 'GET /v1/daemon',
  /** Reports which agents are not installed on the daemon's host: AgentsRequest, AgentsReport. */
  agents: 'POST /v1/agents',
  /** Returns information about every host, such as its clock: MachinesRequest, MachinesReport. */
  machines: 'POST /v1/machines',
  /** Tests an object store for witness objects from every voter: StoreTrialRequest, StoreTrialsReport. */
  witnessStore: 'POST /v1/witness-store',
  /** Creates a new cluster with this daemon as its first node: InitRequest. */
  init: 'POST /v1/init',
  /** Makes a daemon that is not in a cluster join one: JoinByTokenRequest. */
  join: 'POST /v1/join',
  /** Forces recovery on the surviving node after the permanent loss of a majority: RecoverRequest. */
  recover: 'POST /v1/recover',
  /** Development daemons only: DevelopmentRequest. */
  development: 'POST /v1/development',
} as const;
