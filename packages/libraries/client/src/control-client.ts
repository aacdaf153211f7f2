import { setTimeout } from 'node:timers/promises';
import { type ClusterInformation, type ConfigurationChange, HoldfastError } from '@holdfast/model';
import {
  type AgentsReport,
  type AlertTest,
  type ApiRequest,
  type AuditRecord,
  type ChangeOptions,
  type CheckLevel,
  type ClaimReport,
  CONTROL_PATHS,
  type ControlApi,
  DATABASE_SETUP_TIMEOUT_MS,
  type DaemonReport,
  type DashboardAuthority,
  type DashboardAuthorityReport,
  type DashboardTokenAnswer,
  type DashboardTokenReport,
  type DashboardTokenRequest,
  type DashboardVisitor,
  type DevelopmentRequest,
  type DrillAnswer,
  type DrillRequest,
  type DrillsReport,
  type HistoryQuery,
  type HistoryReport,
  type Incident,
  type InitRequest,
  type MachinesReport,
  outlastElection,
  type PreviewAnswer,
  RELOAD_TIMEOUT_MS,
  type RecoverRequest,
  type RemoveMemberAnswer,
  type RequestOf,
  type ResponseOf,
  type StateAnswer,
  type StatusReport,
  type StoreTrialRequest,
  type StoreTrialsReport,
  type SupportReport,
  type SupportRequest,
  type TokenAnswer,
  type TokenRequest,
  type VersionReport,
} from '@holdfast/protocol';
import { awaitElection } from './await-election.ts';
import type { CallOptions, ControlClientOptions } from './client-options.ts';
import { type WatchItem, watchItems } from './event-stream.ts';
import { split, withQuery } from './route-text.ts';
import { readBody, socketRequest } from './socket-request.ts';
import { partsOf } from './staged-change.ts';
import { unwrap } from './unwrap-response.ts';

/** The control socket of a daemon with the default configuration. */
export const DEFAULT_SOCKET = '/run/holdfast/holdfast.sock';
const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;
/**
 * The default request timeout. A change is acknowledged once a majority has it on disk, which an election delays by one
 * election timeout. The default is therefore extended in a cluster whose detection timeout is too long for 10 s.
 */
export const DEFAULT_TIMEOUT_MS = 10_000;

/** Timeout for asking a daemon for its timing, which it reports without waiting for other nodes. */
const TIMING_TIMEOUT_MS = 1000;
/** Longer than the daemon tries to contact the cluster with any timing. */
const JOIN_TIMEOUT_MS = 125_000;
/** The check of a change waits for agents and other nodes, and simulates transitions. */
const CHECK_TIMEOUT_MS = 50_000;
const RECOVER_TIMEOUT_MS = 30_000;
/** Longer than the daemon's timeout for an unresponsive alert agent. */
const ALERT_TEST_TIMEOUT_MS = 70_000;
const DRILL_TIMEOUT_MS = 70_000;
/** Longer than the daemon's timeout for a peer that is testing the object store. */
const STORE_TIMEOUT_MS = 10_000;
/** Attempts to send one part of a large change. Retries help, as a failed leader is replaced within seconds. */
const STAGE_ATTEMPTS = 5;
const STAGE_PAUSE_MS = 500;

export type { WatchItem };

type Body<K extends ApiRequest['kind']> = Omit<
  Extract<ApiRequest, { kind: K }>,
  'kind' | 'origin' | 'by' | 'privateNames'
>;

/**
 * A typed client for a daemon's control API. Every method rejects with a HoldfastError: NOT_CONNECTED if the daemon is
 * unreachable, TIMEOUT if it does not respond in time, or else the error that the cluster returned.
 */
export class ControlClient {
  readonly socketPath: string;
  readonly #timeoutMs: number;
  readonly #hasDefaultTimeout: boolean;
  readonly #origin: string;
  readonly #localHandler: ControlClientOptions['answer'];
  readonly #token: string | undefined;
  readonly #awaitElection: ControlClientOptions['awaitElection'];

  constructor(options: ControlClientOptions = {}) {
    this.socketPath = options.socketPath ?? DEFAULT_SOCKET;
    this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    this.#hasDefaultTimeout = options.timeoutMs === undefined;
    this.#origin = options.origin ?? 'client';
    this.#localHandler = options.answer;
    this.#token = options.token;
    this.#awaitElection = options.awaitElection;
  }

  /** Returns the cluster status as known to this node, including its age, or with `leader` as the leader has it now. */
  status(options?: CallOptions & { readonly leader?: boolean }): Promise<StatusReport> {
    return this.#call('status', options?.leader ? { leader: true } : {}, options);
  }

  /** Returns the daemon's own state, even if it is not in a cluster. */
  daemon(options?: CallOptions): Promise<DaemonReport> {
    return this.#call('daemon', undefined, options);
  }

  /** Reports which of the given agents are not installed on the daemon's host. */
  agents(agents: readonly string[], options?: CallOptions): Promise<AgentsReport> {
    return this.#call('agents', { agents }, options);
  }

  /** Works like `agents`, but also returns each agent's metadata from any node that has it installed. */
  describeAgents(agents: readonly string[], options?: CallOptions): Promise<AgentsReport> {
    return this.#call('agents', { agents, describe: true }, options);
  }

  /** Has every node run the metadata action of the given agents, and reports those that fail in `unreadable`. */
  checkAgents(agents: readonly string[], options?: CallOptions): Promise<AgentsReport> {
    return this.#call('agents', { agents, check: true }, options);
  }

  /**
   * Returns each host's version, clock, watchdog and firewall, and which of the given agents it lacks. With `secrets`,
   * each host also checks the secrets that the configuration refers to, and with `inspect` the data of that database. Both
   * require full read access.
   */
  machines(
    agents: readonly string[],
    options?: CallOptions & { readonly secrets?: boolean; readonly inspect?: string },
  ): Promise<MachinesReport> {
    const { secrets, inspect } = options ?? {};
    const body = { agents, ...(secrets ? { secrets } : {}), ...(inspect === undefined ? {} : { inspect }) };
    return this.#call('machines', body, options);
  }

  /** Returns the committed configuration and its revisions. */
  configuration(options?: CallOptions): Promise<ResponseOf<'configuration'>> {
    return this.#call('configuration', {}, options);
  }

  /**
   * Checks and applies one transaction of puts and deletes (ConfigurationChange), and resolves when a majority has it
   * on disk. A large change is sent in parts, and the timeout applies to each part.
   */
  async change(
    { check, ...body }: Body<'change'> & ChangeOptions & { readonly check?: CheckLevel },
    options?: CallOptions,
  ): Promise<ResponseOf<'change'>> {
    // Callers pass the change as JSON, which the daemon validates.
    const { change, ...rest } = body as ChangeOptions & { readonly change: ConfigurationChange };
    const origin = this.#origin;
    const query = { check };
    // An in-process handler has no message size limit, so the change is not split.
    const parts = this.#localHandler ? undefined : partsOf(change);
    if (!parts) return this.#call('change', { change, ...rest, origin }, options, query);
    const staged = crypto.randomUUID();
    for (const [part, operations] of parts.entries())
      await this.#stage(
        { staged, part, operations: operations as ConfigurationChange['operations'] },
        options,
      );
    return this.#call('change', { ...rest, staged, parts: parts.length, origin }, options, query);
  }

  /** Clears failures and probes again; without arguments, for all resources and nodes. */
  cleanup(body: Body<'cleanup'> = {}, options?: CallOptions): Promise<ResponseOf<'cleanup'>> {
    return this.#call('cleanup', { ...body, origin: this.#origin }, options);
  }

  /** Marks an instance as failed, so that it is recovered. @throws HoldfastError NO_SUCH_OBJECT */
  fail(body: Body<'fail'>, options?: CallOptions): Promise<ResponseOf<'fail'>> {
    return this.#call('fail', { ...body, origin: this.#origin }, options);
  }

  /** Returns the holder of a cluster-wide claim. A string `value` acquires the claim and null releases it. */
  claim(body: Omit<Body<'claim'>, 'life'>, options?: CallOptions): Promise<ClaimReport | null> {
    const request = { ...body, origin: this.#origin };
    return this.#call('claim', request, options);
  }

  /** Performs one step of the drain of the daemon's node. */
  drain(body: Omit<Body<'drain'>, 'from'>, options?: CallOptions): Promise<ResponseOf<'drain'>> {
    return this.#call('drain', { ...body, origin: this.#origin }, options);
  }

  /** Asks the leader to fence a node. */
  fence(body: Body<'fence'>, options?: CallOptions): Promise<ResponseOf<'fence'>> {
    return this.#call('fence', { ...body, origin: this.#origin }, options);
  }

  /** Records an operator's confirmation that a node is powered off (rule 8). */
  confirmFenced(body: Body<'confirmFenced'>, options?: CallOptions): Promise<ResponseOf<'confirmFenced'>> {
    return this.#call('confirmFenced', body, options);
  }

  /** Removes a node from the cluster. An online node leaves first, so repeat the call until it is removed. */
  removeMember(node: string, options?: CallOptions): Promise<RemoveMemberAnswer> {
    return this.#call('removeMember', { node, origin: this.#origin }, options);
  }

  /** Changes the timing of all nodes. Repeat the call until no node is pending. */
  timing(
    change: { toleranceMs?: number; detectionMs?: number },
    options?: CallOptions,
  ): Promise<ResponseOf<'timing'>> {
    return this.#call('timing', { ...change, origin: this.#origin }, options);
  }

  /** Gives a node a vote, or takes it. Repeat the call until the change is done. */
  memberVote(node: string, voter: boolean, options?: CallOptions): Promise<ResponseOf<'memberVote'>> {
    return this.#call('memberVote', { node, voter, origin: this.#origin }, options);
  }

  /** Changes the addresses at which a node is reached: one `host:port` per link. Without a leader, it is `pending`. */
  memberAddresses(
    node: string,
    addresses: readonly string[],
    options?: CallOptions,
  ): Promise<ResponseOf<'memberAddresses'>> {
    return this.#call('memberAddresses', { node, addresses, origin: this.#origin }, options);
  }

  /** Creates a join token. */
  token(body: Omit<TokenRequest, 'origin'> = {}, options?: CallOptions): Promise<TokenAnswer> {
    return this.#call('token', { ...body, origin: this.#origin }, options);
  }

  /** Lists the dashboard tokens. */
  dashboardTokens(options?: CallOptions): Promise<readonly DashboardTokenReport[]> {
    return this.#call('dashboardTokens', undefined, options);
  }

  /** Creates a dashboard token, which is shown only once. @throws HoldfastError REQUEST_INVALID, ACCESS_DENIED */
  addDashboardToken(
    body: Omit<DashboardTokenRequest, 'origin'>,
    options?: CallOptions,
  ): Promise<DashboardTokenAnswer> {
    const request = { ...body, origin: this.#origin };
    return this.#call('addDashboardToken', request, options);
  }

  /** Revokes a dashboard token. @throws HoldfastError NO_SUCH_OBJECT */
  revokeDashboardToken(id: string, options?: CallOptions): Promise<ResponseOf<'revokeDashboardToken'>> {
    return this.#call('revokeDashboardToken', { id, origin: this.#origin }, options);
  }

  /** Proposes a dashboard certificate authority (CA), and returns the one in effect. */
  dashboardAuthority(proposed: DashboardAuthority, options?: CallOptions): Promise<DashboardAuthority> {
    const request = { ...proposed, origin: this.#origin };
    return this.#call('dashboardAuthority', request, options);
  }

  /** Returns the dashboard CA without its private key, or null if there is none yet. */
  dashboardAuthorityReport(options?: CallOptions): Promise<DashboardAuthorityReport | null> {
    return this.#call('dashboardAuthorityReport', undefined, options);
  }

  /** Deletes the dashboard CA so that it is recreated. @throws HoldfastError NO_SUCH_OBJECT, REQUEST_INVALID */
  endDashboardAuthority(options?: CallOptions): Promise<ResponseOf<'endDashboardAuthority'>> {
    return this.#call('endDashboardAuthority', { origin: this.#origin }, options);
  }

  /** Returns the dashboard user who owns this client's token. @throws HoldfastError SIGN_IN_REFUSED */
  dashboardVisitor(options?: CallOptions): Promise<DashboardVisitor> {
    return this.#call('dashboardVisitor', undefined, options);
  }

  /** Creates a new cluster with this daemon as its first node. */
  init(body: InitRequest, options?: CallOptions): Promise<DaemonReport> {
    return this.#call('init', body, options);
  }

  /**
   * Forces this node to continue alone after the permanent loss of a majority (rule 10). Waits up to 30 s, because the
   * daemon reads and rewrites its store.
   */
  recover(body: RecoverRequest, options?: CallOptions): Promise<DaemonReport> {
    const limits = { timeoutMs: RECOVER_TIMEOUT_MS, ...options };
    return this.#call('recover', body, limits);
  }

  /** Joins a cluster with a join token. The daemon tries for 20 to 115 s, depending on the timing. */
  join(token: string, options?: CallOptions): Promise<DaemonReport> {
    const limits = { timeoutMs: JOIN_TIMEOUT_MS, ...options };
    return this.#call('join', { token }, limits);
  }

  /** Makes this node move its resources away and exit. Resolves once the leave has started. */
  leave(body: Body<'leave'> = { timeoutMs: 60_000 }, options?: CallOptions): Promise<ResponseOf<'leave'>> {
    return this.#call('leave', body, options);
  }

  /** Stops all resources and all nodes, without changing the member list. */
  stopAll(options?: CallOptions): Promise<ResponseOf<'stopAll'>> {
    return this.#call('stopAll', { origin: this.#origin }, options);
  }

  /** Sets (or with null deletes) a node attribute. */
  attribute(body: Body<'attribute'>, options?: CallOptions): Promise<ResponseOf<'attribute'>> {
    return this.#call('attribute', { ...body, origin: this.#origin }, options);
  }

  /** Changes a ticket of this site, or deletes it with null. @throws HoldfastError REQUEST_INVALID */
  siteTicket(body: Body<'siteTicket'>, options?: CallOptions): Promise<ResponseOf<'siteTicket'>> {
    return this.#call('siteTicket', { ...body, origin: this.#origin }, options);
  }

  /**
   * Returns the policy engine inputs for the current state and a hypothetical change of at most 4 MiB.
   * @throws HoldfastError REQUEST_INVALID
   */
  preview(change?: unknown, options?: CallOptions): Promise<PreviewAnswer> {
    const body = change === undefined ? {} : { change: change as ConfigurationChange };
    return this.#call('preview', body, options);
  }

  /** Like `preview` without a change, but returns the daemon's own copy, which needs no leader and may be outdated. */
  localPreview(options?: CallOptions): Promise<PreviewAnswer> {
    return this.#call('preview', { local: true }, options);
  }

  /** Returns the state for display. It needs no leader, and omits what the user may not read. */
  state(options?: CallOptions): Promise<StateAnswer> {
    return this.#call('state', undefined, options);
  }

  /** Like `configuration`, but returns the daemon's own copy, which needs no leader and may be outdated. */
  localConfiguration(options?: CallOptions): Promise<ResponseOf<'configuration'>> {
    return this.#call('configuration', { local: 'true' }, options);
  }

  /** Returns a structured explanation of the placement of one resource or of all. */
  explain(body: Body<'explain'> = {}, options?: CallOptions): Promise<ResponseOf<'explain'>> {
    return this.#call('explain', body, options);
  }

  /** Returns a computed transition with its input; the latest one if no id is given. */
  transition(body: Body<'transition'> = {}, options?: CallOptions): Promise<ResponseOf<'transition'>> {
    return this.#call('transition', body, options);
  }

  /** Returns the audit trail of configuration changes and node actions, oldest first. */
  audit(options?: CallOptions): Promise<readonly AuditRecord[]> {
    return this.#call('audit', undefined, options);
  }

  /** Returns cluster and node metrics in Prometheus format, even before the node has joined a cluster. */
  metrics(options?: CallOptions): Promise<string> {
    return this.#call('metrics', undefined, options);
  }

  /** Sends a test alert from this node to the recipients of one alert or of all. Waits up to 70 s. */
  testAlerts(alert?: string, options?: CallOptions): Promise<readonly AlertTest[]> {
    const limits = { timeoutMs: ALERT_TEST_TIMEOUT_MS, ...options };
    const body = alert === undefined ? {} : { alert };
    return this.#call('alertTest', body, limits);
  }

  /** Acknowledges an open incident, and returns it. */
  acknowledgeIncident(id: string, options?: CallOptions): Promise<Incident> {
    return this.#call('acknowledge', { id }, options);
  }

  /** Tests an object store for witness objects from every voter, before the cluster relies on it (rule 19). */
  tryWitnessStore(body: StoreTrialRequest, options?: CallOptions): Promise<StoreTrialsReport> {
    return this.#call('witnessStore', body, { timeoutMs: STORE_TIMEOUT_MS, ...options });
  }

  /** Pulls a container image on a node that lacks it. Repeat the call while the state is `pulling`. */
  pullImage(body: RequestOf<'images'>, options?: CallOptions): Promise<ResponseOf<'images'>> {
    return this.#call('images', body, options);
  }

  /** Makes a service read its own configuration again on one node. */
  reload(body: RequestOf<'reload'>, options?: CallOptions): Promise<ResponseOf<'reload'>> {
    return this.#call('reload', body, { timeoutMs: 2 * RELOAD_TIMEOUT_MS, ...options });
  }

  /** Has a database's agent run one step of its action `setup` on a node. */
  databaseSetup(
    body: RequestOf<'databaseSetup'>,
    options?: CallOptions,
  ): Promise<ResponseOf<'databaseSetup'>> {
    return this.#call('databaseSetup', body, { timeoutMs: 2 * DATABASE_SETUP_TIMEOUT_MS, ...options });
  }

  /** Starts or schedules a failover drill. Waits up to 70 s, as the policy engine computes a forecast first. */
  drill(body: Omit<DrillRequest, 'origin'>, options?: CallOptions): Promise<DrillAnswer> {
    const limits = { timeoutMs: DRILL_TIMEOUT_MS, ...options };
    return this.#call('drill', { ...body, origin: this.#origin }, limits);
  }

  /** Stops a running drill by its id, or deletes a scheduled one by its name. */
  stopDrill(name: string, options?: CallOptions): Promise<ResponseOf<'drillStop'>> {
    return this.#call('drillStop', { name, origin: this.#origin }, options);
  }

  /** Lists running and scheduled drills. Finished ones are `drill-ended` events in the history. */
  drills(options?: CallOptions): Promise<DrillsReport> {
    return this.#call('drills', undefined, options);
  }

  /** Returns past events, merged from all nodes. */
  history(query: HistoryQuery, options?: CallOptions): Promise<HistoryReport> {
    return this.#call('history', query, options);
  }

  /** Returns a transition's policy engine input from any node that saved it. @throws HoldfastError NOT_KEPT */
  historyInput(transition: string, options?: CallOptions): Promise<ClusterInformation> {
    return this.#call('historyInput', { id: transition }, options);
  }

  /** Returns the base and changes that make up a configuration version. @throws HoldfastError NOT_KEPT */
  historyVersion(version: number, options?: CallOptions): Promise<VersionReport> {
    return this.#call('historyVersion', { version }, options);
  }

  /** Collects diagnostics and logs from all nodes. */
  support(window: SupportRequest, options?: CallOptions): Promise<SupportReport> {
    return this.#call('support', window, options);
  }

  /** Drops all frames from and to the named nodes. Only development daemons allow this. */
  development(body: DevelopmentRequest, options?: CallOptions): Promise<ResponseOf<'development'>> {
    return this.#call('development', body, options);
  }

  /**
   * Yields the current status, then every status change and event, until the signal aborts. Rejects with NOT_CONNECTED
   * if the daemon exits or is silent for three keep-alive intervals (5 s each).
   */
  async *watch(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<WatchItem> {
    if (this.#localHandler) await this.#localHandler(CONTROL_PATHS.watch, undefined);
    const { method, path } = split(CONTROL_PATHS.watch);
    const { signal } = options;
    const incoming = await socketRequest({
      socketPath: this.socketPath,
      method,
      path,
      token: this.#token,
      timeoutMs: this.#timeoutMs,
      signal,
    });
    if (incoming.statusCode !== 200) {
      unwrap(await readBody(incoming, MAX_RESPONSE_BYTES, { timeoutMs: this.#timeoutMs, signal }));
    }
    yield* watchItems(incoming, this.socketPath, signal);
  }

  /** Uploads one part of a change, with retries. Resending is safe because staging is idempotent. */
  async #stage(body: RequestOf<'stage'>, options: CallOptions | undefined): Promise<void> {
    for (let attempt = 1; ; attempt++)
      try {
        await this.#call('stage', body, options);
        return;
      } catch (error) {
        const isTransient = error instanceof HoldfastError && ['NO_LEADER', 'TIMEOUT'].includes(error.code);
        if (!isTransient || attempt >= STAGE_ATTEMPTS) throw error;
        await setTimeout(STAGE_PAUSE_MS, undefined, options?.signal ? { signal: options.signal } : {});
      }
  }

  /** Returns the default timeout for the timing of the daemon. Only a request that is overdue pays for the query. */
  async #extendedTimeoutMs(route: string): Promise<number> {
    const report = await this.daemon({ timeoutMs: TIMING_TIMEOUT_MS }).catch(() => undefined);
    const isChange = route.split('?')[0] === CONTROL_PATHS.change;
    return outlastElection(this.#timeoutMs, report?.timing) + (report && isChange ? CHECK_TIMEOUT_MS : 0);
  }

  #call<K extends keyof ControlApi>(
    name: K,
    request: RequestOf<K>,
    options?: CallOptions,
    query: object = {},
  ): Promise<ResponseOf<K>> {
    const route = CONTROL_PATHS[name];
    const send = () =>
      route.startsWith('GET ')
        ? this.#send(withQuery(route, request ?? {}), undefined, options)
        : this.#send(withQuery(route, query), request, options);
    const wait = options?.timeoutMs === undefined ? this.#awaitElection : undefined;
    return (wait ? awaitElection(send, wait) : send()) as Promise<ResponseOf<K>>;
  }

  async #send(route: string, body: unknown, options: CallOptions = {}): Promise<unknown> {
    if (this.#localHandler) return this.#localHandler(route, body);
    const timeoutMs = options.timeoutMs ?? this.#timeoutMs;
    const { signal } = options;
    const isDefault = this.#hasDefaultTimeout && options.timeoutMs === undefined;
    const incoming = await socketRequest({
      socketPath: this.socketPath,
      ...split(route),
      body,
      token: this.#token,
      timeoutMs,
      extendTimeout: isDefault ? () => this.#extendedTimeoutMs(route) : undefined,
      signal,
    });
    return unwrap(await readBody(incoming, MAX_RESPONSE_BYTES, { timeoutMs, signal }));
  }
}
