import type { ClusterInformation } from '@holdfast/model';
import type { ClaimReport } from './claim.ts';
import type { ClusterEvent } from './cluster-event.ts';
import type { ImageReport, ImageRequest } from './container-image.ts';
import type {
  ApiRequest,
  AuditRecord,
  CheckLevel,
  Consent,
  MemberVoteAnswer,
  PreviewAnswer,
  RemoveMemberAnswer,
  StateAnswer,
  TimingAnswer,
} from './control.ts';
import type {
  ChangeAnswer,
  ChangeRequest,
  ConfigurationAnswer,
  ExplainAnswer,
  PreviewRequest,
  StagedChangeRequest,
  StageRequest,
  TransitionAnswer,
} from './control-bodies.ts';
import type {
  AgentsReport,
  AgentsRequest,
  AlertTest,
  AlertTestRequest,
  DaemonReport,
  DevelopmentRequest,
  InitRequest,
  JoinByTokenRequest,
  MachinesReport,
  MachinesRequest,
  RecoverRequest,
  TokenAnswer,
  TokenRequest,
} from './daemon-requests.ts';
import type {
  DashboardAuthority,
  DashboardAuthorityReport,
  DashboardTokenAnswer,
  DashboardTokenReport,
  DashboardTokenRequest,
  DashboardVisitor,
} from './dashboard-auth.ts';
import type { DatabaseSetupReport, DatabaseSetupRequest } from './database-setup.ts';
import type { DlmBatchAnswer, DlmView } from './dlm.ts';
import type { DrainAnswer } from './drain.ts';
import type { DrillAnswer, DrillRequest, DrillsReport } from './drills.ts';
import type {
  HistoryQuery,
  HistoryReport,
  SupportReport,
  SupportRequest,
  VersionReport,
  VersionRequest,
} from './history.ts';
import type { AcknowledgeRequest, Incident } from './incident.ts';
import type { StoreTrialRequest, StoreTrialsReport } from './object-store-check.ts';
import type { ReloadReport, ReloadRequest } from './service-reload.ts';
import type { StatusReport } from './status-report.ts';

// The fields of a request to the node core that the client supplies. The daemon fills in the others.
type Sent<K extends ApiRequest['kind']> = Omit<
  Extract<ApiRequest, { kind: K }>,
  'kind' | 'by' | 'privateNames' | 'life' | 'from' | 'incarnation'
>;

interface Origin {
  /** A description of the request, for the audit record. */
  readonly origin: string;
}

/**
 * The types of each route in CONTROL_PATHS. `request` is the body of a POST or the query of a GET, `query` is the
 * query of a POST, `response` is the `value` of a successful response, and `events` maps the names of server-sent events to their data.
 *
 * docs/openapi.json is generated from this interface. The first sentence of each comment is the route's summary.
 */
export interface ControlApi {
  /** Returns the cluster status as known to this node, including its age. */
  status: {
    request: {
      /** Whether to fetch the present status from the leader, if there is one. @default false */
      readonly leader?: boolean;
    };
    response: StatusReport;
  };
  /**
   * Streams the status and the events of this node. `status` is sent at the start, after each change, and otherwise
   * every 5 seconds. Events that occur while no stream is open are not replayed.
   */
  watch: { events: { status: StatusReport; event: ClusterEvent } };
  /** Returns the committed configuration and its revisions. */
  configuration: {
    request: {
      /** Returns this node's copy, which needs no leader and may be outdated. */
      readonly local?: 'true';
    };
    response: ConfigurationAnswer;
  };
  /**
   * Checks a change of the configuration, and applies it in one transaction. The response is sent when a majority has
   * the change on disk.
   */
  change: {
    query: { readonly check?: CheckLevel };
    request: ChangeRequest | StagedChangeRequest;
    response: ChangeAnswer;
  };
  /** Uploads one part of a change that is too large for one request. POST /v1/configuration applies the parts. */
  stage: { request: StageRequest; response: { readonly parts: number } };
  /** Clears failures and probes again. Without `resource` and `node`, it applies to all of them. */
  cleanup: { request: Sent<'cleanup'>; response: null };
  /** Marks an instance on a node as failed, regardless of its monitor results. */
  fail: { request: Sent<'fail'>; response: null };
  /**
   * Acquires, releases or queries a cluster-wide claim. A string `value` acquires it, null releases it, and no `value`
   * only queries it. The response is the holder, or null.
   */
  claim: { request: Sent<'claim'>; response: ClaimReport | null };
  /** Submits operations of the node's DLM controller. */
  dlm: { request: Sent<'dlm'>; response: DlmBatchAnswer };
  /** Returns the node's DLM state once its version exceeds `after`, or else after a timeout. */
  dlmView: { request: Sent<'dlmView'>; response: DlmView };
  /** Performs one step of this node's drain. A client that is silent for a minute before its command ends fails it. */
  drain: { request: Sent<'drain'>; response: DrainAnswer };
  /** Fences a node. The response is sent when the fencing has succeeded or failed. */
  fence: {
    request: Sent<'fence'>;
    response: { readonly node: string; readonly action: Sent<'fence'>['action'] };
  };
  /** Records an operator's confirmation that a node is powered off. A false confirmation causes split brain. */
  confirmFenced: {
    request: Sent<'confirmFenced'>;
    /** `void` if the node rejoined before the confirmation was committed, which then has no effect. */
    response: 'void' | null;
  };
  /** Creates a join token. */
  token: { request: TokenRequest; response: TokenAnswer };
  /** Removes a node from the cluster. An online node leaves first, so repeat the request until it is `removed`. */
  removeMember: { request: Sent<'removeMember'>; response: RemoveMemberAnswer };
  /** Gives a node a vote, or takes it. Repeat the request until it is `done`. */
  memberVote: { request: Sent<'memberVote'>; response: MemberVoteAnswer };
  /** Changes the tolerance or the detection timeout of all nodes. Repeat the request until no node is `pending`. */
  timing: { request: Sent<'timing'>; response: TimingAnswer };
  /**
   * Changes the addresses at which a node is reached. Each link has one `host:port`. Without a leader, the change is
   * `pending`: the responding node uses the addresses at once, and commits them when there is a leader.
   */
  memberAddresses: { request: Sent<'memberAddresses'>; response: { readonly pending: true } | null };
  /** Makes this node move its resources away and exit. The response is sent when that has begun. */
  leave: { request: Partial<Sent<'leave'>> & Consent; response: { readonly leaving: true } };
  /** Stops all resources and all daemons, without changing the member list. */
  stopAll: { request: Origin; response: null };
  /** Sets a node attribute, or deletes it with null. The response is null if the lifetime is `reboot`. */
  attribute: { request: Sent<'attribute'> & Consent; response: ChangeAnswer | null };
  /** Changes a ticket of this site, or deletes it with null. */
  siteTicket: { request: Sent<'siteTicket'>; response: null };
  /** Returns the policy engine's inputs for the current state and for a hypothetical change. */
  preview: { request: PreviewRequest; response: PreviewAnswer };
  /** Returns the configuration and the resource states for display. It needs no leader, and is filtered by the ACLs. */
  state: { response: StateAnswer };
  /** Explains the placement of one resource or of all. */
  explain: { request: Sent<'explain'>; response: ExplainAnswer };
  /** Returns a recent transition with its input. Without `id`, it returns the latest. */
  transition: { request: Sent<'transition'>; response: TransitionAnswer };
  /** Returns the audit log as known to this node, oldest first. */
  audit: { response: readonly AuditRecord[] };
  /** Returns cluster and node metrics, as a string in the Prometheus text format. */
  metrics: { response: string };
  /** Sends a test alert from this node to the recipients of one alert or of all. */
  alertTest: { request: AlertTestRequest; response: readonly AlertTest[] };
  /** Acknowledges an open incident, also without quorum. One that only records a past event is closed. */
  acknowledge: { request: AcknowledgeRequest; response: Incident };
  /** Starts or schedules a failover drill. */
  drill: { request: DrillRequest; response: DrillAnswer };
  /** Stops a running drill by its id, or deletes a scheduled one by its name. */
  drillStop: { request: Origin & { readonly name: string }; response: null };
  /** Lists running and scheduled drills. Finished drills are events in the history. */
  drills: { response: DrillsReport };
  /** Returns past events, merged from all nodes. */
  history: { request: HistoryQuery; response: HistoryReport };
  /** Returns the saved input of a transition, without secrets. */
  historyInput: { request: { readonly id: string }; response: ClusterInformation };
  /** Returns a past version of the configuration. */
  historyVersion: { request: VersionRequest; response: VersionReport };
  /** Collects diagnostics and logs from all nodes. */
  support: { request: SupportRequest; response: SupportReport };
  // In these published names, "page" means the dashboard.
  /** Lists the dashboard tokens. */
  dashboardTokens: { response: readonly DashboardTokenReport[] };
  /** Creates a dashboard token. */
  addDashboardToken: { request: DashboardTokenRequest; response: DashboardTokenAnswer };
  /** Returns the dashboard user who owns the request's bearer token. */
  dashboardVisitor: { response: DashboardVisitor };
  /** Revokes a dashboard token. */
  revokeDashboardToken: { request: Origin & { readonly id: string }; response: null };
  /** Proposes a dashboard certificate authority (CA), and returns the one in effect. */
  dashboardAuthority: { request: Origin & DashboardAuthority; response: DashboardAuthority };
  /** Returns the dashboard CA without its key, or null if there is none. */
  dashboardAuthorityReport: { response: DashboardAuthorityReport | null };
  /** Deletes the dashboard CA. The next dashboard that needs one creates a new CA. */
  endDashboardAuthority: { request: Origin; response: null };
  /** Returns the daemon's own state, even before it has joined a cluster. */
  daemon: { response: DaemonReport };
  /** Reports which agents are not installed on the daemon's host. */
  agents: { request: AgentsRequest; response: AgentsReport };
  /** Returns information about every host, such as its version and clock. */
  machines: {
    request: MachinesRequest & {
      /** Whether each host also checks the secrets that the configuration refers to. @default false */
      readonly secrets?: boolean;
      /** A database resource whose data each host inspects. */
      readonly inspect?: string;
    };
    response: MachinesReport;
  };
  /** Pulls a container image on a node that lacks it. The response is sent after two seconds at most. */
  images: { request: ImageRequest; response: ImageReport };
  /** Makes a running service read its own configuration again. */
  reload: { request: ReloadRequest; response: ReloadReport };
  /** Runs one step of `holdfast db create`, `db settings`, `db access` or `db rotate` on a node. */
  databaseSetup: { request: DatabaseSetupRequest; response: DatabaseSetupReport };
  /** Tests from every voter whether an object store can serve as the tiebreaker. */
  witnessStore: { request: StoreTrialRequest; response: StoreTrialsReport };
  /** Creates a new cluster with this daemon as its first node. */
  init: { request: InitRequest; response: DaemonReport };
  /** Makes a daemon that is not in a cluster join one. */
  join: { request: JoinByTokenRequest; response: DaemonReport };
  /** Forces recovery on the surviving node after the permanent loss of a majority. */
  recover: { request: RecoverRequest; response: DaemonReport };
  /** Makes a development daemon drop the frames of other nodes. Other daemons refuse the request. */
  development: { request: DevelopmentRequest; response: null };
}

/** The body or query of a route; undefined if it takes none. */
export type RequestOf<K extends keyof ControlApi> = ControlApi[K] extends { request: infer R }
  ? R
  : undefined;

/** The `value` of a route's successful response. */
export type ResponseOf<K extends keyof ControlApi> = ControlApi[K] extends { response: infer R } ? R : never;
