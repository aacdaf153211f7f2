import { type History, JsonText } from '@holdfast/history';
import { HoldfastError, StreamableConfiguration } from '@holdfast/model';
import { currentState, lastChangeIn } from '@holdfast/pacemaker-tools';
import {
  type AgentsReport,
  type ApiRequest,
  type ApiResponse,
  type Author,
  CHECK_LEVELS,
  CONTROL_PATHS,
  type DaemonReport,
  errorResponse,
  type StatusReport,
} from '@holdfast/protocol';
import { COST_KINDS } from '@holdfast/replication';
import type { AccessControl } from '../access/access-control.ts';
import { readSetupRequest } from '../agents/database-setup.ts';
import { readImageRequest } from '../agents/image-puller.ts';
import { readReloadRequest } from '../agents/service-reloader.ts';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import { dashboardAuthRoutes } from '../dashboard/dashboard-auth-routes.ts';
import type { DroppedPeers } from '../development/simulated-partition.ts';
import { historyRoutes } from '../history/history-routes.ts';
import { createJoinToken } from '../join/create-join-token.ts';
import type { DaemonMetrics } from '../lifecycle/daemon-metrics.ts';
import type { NodeAdapters } from '../lifecycle/node-adapters.ts';
import type { RuntimeLifecycle } from '../lifecycle/runtime-lifecycle.ts';
import { API_REQUESTS, readRequest } from './api-requests.ts';
import type { ControlCall, ControlHandler } from './control-server.ts';
import { drillRoutes } from './drill-routes.ts';
import type { PeerIdentity } from './peer-identity.ts';
import { withQuorumRemedy } from './quorum-remedy.ts';
import { authorOf } from './request-author.ts';
import { RequestFields } from './request-fields.ts';
import type { SystemUsers } from './system-users.ts';
import { checkXmlCharacters } from './xml-characters.ts';

/** The daemon components that the control routes use. */
export interface DaemonParts {
  readonly configuration: LocalConfiguration;
  readonly adapters: NodeAdapters;
  readonly lifecycle: RuntimeLifecycle;
  readonly access: AccessControl;
  readonly users: SystemUsers;
  readonly history: History;
  readonly metrics: DaemonMetrics;
  /** The frame filter; defined only in development daemons. */
  readonly dropped: DroppedPeers | undefined;
  readonly report: () => DaemonReport;
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
}

type SendRequest = (request: ApiRequest, peer: PeerIdentity | null) => Promise<ApiResponse>;

const PLANNED_WORK: readonly string[] = [CONTROL_PATHS.change, CONTROL_PATHS.attribute, CONTROL_PATHS.leave];

/** Returns the handlers for all routes of the control API. `AccessControl.admit` has authorized the route. */
export function daemonRoutes(parts: DaemonParts): Readonly<Record<string, ControlHandler>> {
  const { configuration, adapters, lifecycle, access, history, metrics, report } = parts;
  const sendWithAuthor: SendRequest = async (request, peer) =>
    parts.request(await withAuthor(parts, request, peer));
  const handlers: Record<string, ControlHandler> = {
    [CONTROL_PATHS.daemon]: async (_, { peer }) => ({ ok: true, value: await visibleReport(parts, peer) }),
    [CONTROL_PATHS.init]: async (body) => {
      await lifecycle.init(new RequestFields(body));
      return { ok: true, value: report() };
    },
    [CONTROL_PATHS.join]: async (body, { signal }) => {
      await lifecycle.join(new RequestFields(body), signal);
      return { ok: true, value: report() };
    },
    [CONTROL_PATHS.recover]: async (body, { peer }) => {
      await lifecycle.recover(new RequestFields(body), () => authorFor(parts, peer, 'cluster recover'));
      return { ok: true, value: report() };
    },
    [CONTROL_PATHS.token]: async (body, { peer }) => {
      const fields = new RequestFields(body);
      const inviter = { runtime: lifecycle.running, adapters, configuration };
      return createJoinToken(inviter, fields, await authorFor(parts, peer, fields.text('origin')));
    },
    [CONTROL_PATHS.agents]: async (body) => ({
      ok: true,
      value: await agentsReport(parts, new RequestFields(body)),
    }),
    [CONTROL_PATHS.machines]: async (body, { peer }) => {
      const fields = new RequestFields(body);
      const query = {
        agents: fields.texts('agents'),
        secrets: fields.flag('secrets', false),
        ...fields.optionalText('inspect'),
      };
      if (query.secrets) await access.require(peer, 'read', 'check the secrets of the nodes');
      if (query.inspect !== undefined) await access.require(peer, 'read', 'inspect the data of a database');
      return { ok: true, value: await lifecycle.running.services.machines.ofCluster(query) };
    },
    [CONTROL_PATHS.witnessStore]: async (body) => {
      const fields = new RequestFields(body);
      const key = { ...fields.optionalText('keyId'), ...fields.optionalText('secret') };
      return {
        ok: true,
        value: await lifecycle.running.services.objectStores.ofVoters({
          store: fields.text('store'),
          ...key,
        }),
      };
    },
    [CONTROL_PATHS.state]: (_, { peer }) => clusterState(parts, peer),
    [CONTROL_PATHS.audit]: async () => ({ ok: true, value: lifecycle.running.audits }),
    [CONTROL_PATHS.metrics]: async () => ({
      ok: true,
      value: chunkedString(await metrics.text(lifecycle.runtime)),
    }),
    [CONTROL_PATHS.alertTest]: async (body) => {
      const { alert } = new RequestFields(body).optionalText('alert');
      return { ok: true, value: await lifecycle.running.observers.alerts.test(alert) };
    },
    [CONTROL_PATHS.acknowledge]: async (body, { peer }) => {
      const id = new RequestFields(body).text('id');
      const { user, host } = await authorFor(parts, peer, 'alert acknowledge');
      return {
        ok: true,
        value: await lifecycle.running.observers.incidents.acknowledge(id, `${user}@${host}`),
      };
    },
    [CONTROL_PATHS.development]: async (body) => handleDevelopment(parts, new RequestFields(body)),
    [CONTROL_PATHS.images]: async (body) => ({
      ok: true,
      value: await lifecycle.running.services.images.request(readImageRequest(body)),
    }),
    [CONTROL_PATHS.reload]: async (body) => ({
      ok: true,
      value: await lifecycle.running.services.reloads.request(readReloadRequest(body)),
    }),
    [CONTROL_PATHS.databaseSetup]: async (body) => ({
      ok: true,
      value: await lifecycle.running.services.databases.request(readSetupRequest(body)),
    }),
    ...historyRoutes(history, access),
    ...dashboardAuthRoutes({
      runtime: () => lifecycle.running,
      timeMs: () => lifecycle.running.seen.timeMs(),
      send: sendWithAuthor,
    }),
    ...drillRoutes(
      () => lifecycle.running.observers.drills,
      (peer, command) => authorFor(parts, peer, command),
    ),
  };
  for (const route of Object.keys(API_REQUESTS)) {
    handlers[route] = async (body, call) => {
      const fields = new RequestFields(body);
      const send = PLANNED_WORK.includes(route)
        ? withCheck(parts, sendWithAuthor, fields, call)
        : sendWithAuthor;
      return access.request(readRequest(route, fields), call.peer, (request) => send(request, call.peer));
    };
  }
  handlers[CONTROL_PATHS.configuration] = async (body, { peer }) => {
    const isLocal = new RequestFields(body).value('local') === 'true';
    return access.request({ kind: 'configuration' }, peer, async (request) =>
      isLocal
        ? { ok: true, value: new StreamableConfiguration(lifecycle.running.seen.configuration()) }
        : parts.request(request),
    );
  };
  return Object.fromEntries(Object.entries(handlers).map(([route, each]) => [route, explained(parts, each)]));
}

/** Wraps `send` so that it checks a request as the body and the query ask for. */
function withCheck(
  { lifecycle, access }: DaemonParts,
  send: SendRequest,
  fields: RequestFields,
  { query, signal }: ControlCall,
): SendRequest {
  const { accept = [] } = fields.optionalChoices('accept', COST_KINDS);
  const isForced = fields.flag('force', false);
  const level = new RequestFields({ check: isForced ? 'warn' : 'all', ...query }).oneOf(
    'check',
    CHECK_LEVELS,
  );
  return async (request, peer) => {
    const isChange = request.kind === 'change' || request.kind === 'changeStaged';
    const options = {
      level: isChange ? level : 'none',
      accept: isForced ? COST_KINDS : accept,
      wantsPlan: isChange && request.dryRun === true,
      showsEffects: isChange && level !== 'none' && (await access.permits(peer, 'read')),
    } as const;
    const sendIfAwaited = async (each: ApiRequest) =>
      // A client that has given up during the check must not find its change applied later.
      signal.aborted
        ? errorResponse(new HoldfastError('REQUEST_INVALID', { problem: 'the client has left' }))
        : send(each, peer);
    return lifecycle.runtime?.changes.guard(request, options, sendIfAwaited) ?? send(request, peer);
  };
}

/** Wraps a handler so that its errors about a missing leader give the remedy. */
function explained({ access, request }: DaemonParts, handler: ControlHandler): ControlHandler {
  return async (body, call) => {
    const response = await handler(body, call).catch((error: unknown) => {
      if (error instanceof HoldfastError && error.code === 'NO_LEADER') return errorResponse(error);
      throw error;
    });
    return withQuorumRemedy(response, () => access.request({ kind: 'status' }, call.peer, request));
  };
}

/** Returns the daemon's report, without the nodes and their addresses for a user who may read nothing. */
async function visibleReport(
  { access, report }: DaemonParts,
  peer: PeerIdentity | null,
): Promise<DaemonReport> {
  const mayRead = await access.permits(peer, 'some-read');
  const { reach, ...rest } = report();
  return mayRead && reach ? { ...rest, reach } : rest;
}

/** Returns the state that Pacemaker's tools display, as far as the user may read it. */
async function clusterState(
  { access, lifecycle, request }: DaemonParts,
  peer: PeerIdentity | null,
): Promise<ApiResponse> {
  const status = await request({ kind: 'status' });
  if (!status.ok) return status;
  const { seen, audits } = lifecycle.running;
  const state = await currentState(seen, status.value as StatusReport);
  return { ok: true, value: await access.visibleState(peer, { ...state, lastChange: lastChangeIn(audits) }) };
}

/** Adds the author for the audit record to a write request. @throws HoldfastError CONFIG_INVALID */
async function withAuthor(
  parts: DaemonParts,
  request: ApiRequest,
  peer: PeerIdentity | null,
): Promise<ApiRequest> {
  checkXmlCharacters(request);
  if (!('origin' in request) && request.kind !== 'confirmFenced') return request;
  const command = request.kind === 'confirmFenced' ? `node confirm ${request.node}` : request.origin;
  const by = await authorFor(parts, peer, command);
  const origin = `${by.user}@${by.host}`;
  return request.kind === 'confirmFenced' ? { ...request, by } : { ...request, by, origin };
}

function authorFor(
  { users, configuration }: DaemonParts,
  peer: PeerIdentity | null,
  command: string,
): Promise<Author> {
  return authorOf(peer, users, { host: configuration.name, command });
}

function handleDevelopment({ dropped }: DaemonParts, fields: RequestFields): ApiResponse {
  if (!dropped) {
    throw new HoldfastError('REQUEST_INVALID', { problem: 'this is not a development daemon' });
  }
  dropped.set(fields.texts('dropPeers'));
  return { ok: true, value: null };
}

/** Reports on agents. Without a running node, agents cannot be run, so only their presence is checked. */
async function agentsReport(
  { lifecycle, adapters, configuration }: DaemonParts,
  fields: RequestFields,
): Promise<AgentsReport> {
  const request = {
    agents: fields.texts('agents'),
    describe: fields.flag('describe', false),
    check: fields.flag('check', false),
  };
  if (lifecycle.runtime) return lifecycle.runtime.services.agents.ofCluster(request);
  return { node: configuration.name, missing: await adapters.missingAgents(configuration, request.agents) };
}

const PIECE_CHARS = 64 * 1024;

/** Wraps a string, possibly of several megabytes, as a JSON value that is written in chunks. */
function chunkedString(text: string): JsonText {
  return new JsonText(piecesOf(text));
}

function* piecesOf(text: string): Generator<string> {
  yield '"';
  // A surrogate pair split across chunks is written as two escapes, which decode to the same character.
  for (let at = 0; at < text.length; at += PIECE_CHARS)
    yield JSON.stringify(text.slice(at, at + PIECE_CHARS)).slice(1, -1);
  yield '"';
}
