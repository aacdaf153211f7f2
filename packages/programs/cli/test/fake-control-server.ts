import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkChange } from '@holdfast/admin';
import type {
  AgentDescription,
  AgentsReport,
  AgentsRequest,
  DashboardAuthorityReport,
  HistoryReport,
  LossForecast,
  MemberReach,
  ResourceReport,
  StatusReport,
} from '@holdfast/client';
import { ControlClient } from '@holdfast/client';
import { findInBlocks } from '@holdfast/formats';
import {
  applyChange,
  type ClusterInformation,
  changeFromJson,
  EMPTY_REVISIONED_CONFIGURATION,
  HoldfastError,
  isDeletionProtected,
  type Resource,
  type RevisionedConfiguration,
  type Rule,
  revisionedConfigurationToJson,
} from '@holdfast/model';
import type { ChangeOptions, CheckLevel } from '@holdfast/protocol';
import { COST_KINDS } from '@holdfast/replication';

type ChangeBody = ChangeOptions & { readonly change: unknown };

const VIP: AgentDescription = {
  agent: 'ocf:acme:vip',
  metadata: `<resource-agent name="vip"><parameters>
    <parameter name="ip" required="1"><shortdesc>address</shortdesc><content type="string"/></parameter>
    <parameter name="nic"><content type="string"/></parameter>
    <parameter name="vault" private="1"><content type="string"/></parameter></parameters><actions>
    <action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>`,
  reads: [],
};

/**
 * A fake control API on a Unix socket, backed by a real configuration. Resources follow it immediately: each runs on
 * its preferred node, or else on the first node from which it is not banned.
 */
export class FakeControlServer {
  readonly socket: string;
  /** The path and body of each request other than a configuration change. */
  readonly requests: { readonly path: string; readonly body: unknown }[] = [];
  /** The response to those requests. */
  response: object = {};
  /** Called before a change is applied, so that a test can simulate a concurrent operator. */
  beforeChange: (() => void) | undefined;
  /** The input of the policy engine. If undefined, the cluster does not expose it. */
  information: ClusterInformation | undefined;
  /** The nodes whose reports that input lacks. */
  unreported: readonly string[] = [];
  history: HistoryReport = { events: [], heard: ['n1'], unheard: [], isCut: false };
  /** The response to a request for any configuration version. */
  version: { readonly base: RevisionedConfiguration; readonly changes: readonly unknown[] } | undefined;
  /** The CA that signs dashboard certificates. */
  dashboardCa: DashboardAuthorityReport | null = null;
  /** The nodes, their addresses, and whether the daemon is connected to each. */
  reach: readonly MemberReach[] = [];
  /** The forecast for the loss of each node. */
  forecast: readonly LossForecast[] | undefined;
  /** The error that each node reports when it tests the witness object store, or null for success. */
  storeProblem: string | null = null;
  /** Changes each status, so that a test can show what the cluster made of a request. */
  alter: (status: StatusReport) => StatusReport = (status) => status;
  machines: readonly object[] = [];
  state: RevisionedConfiguration = EMPTY_REVISIONED_CONFIGURATION;
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-cli-'));
  readonly #server = createServer((request, response) => void this.#handle(request, response));
  readonly #watchers = new Set<ServerResponse>();

  constructor() {
    this.socket = join(this.#directory, 'control.sock');
  }

  async listen(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(this.socket, resolve));
  }

  async close(): Promise<void> {
    for (const watcher of this.#watchers) watcher.end();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url ?? '';
    if (path === '/v1/watch') {
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      this.#watchers.add(response);
      response.on('close', () => this.#watchers.delete(response));
      response.write(this.#event());
      return;
    }
    const body = await readJson(request);
    try {
      sendJson(response, { ok: true, value: await this.#value(`${request.method} ${path}`, body) });
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      sendJson(response, { ok: false, error: error.toJSON() });
    }
  }

  #value(route: string, body: unknown): unknown {
    const [method, url = ''] = route.split(' ');
    const { pathname: path, searchParams } = new URL(url, 'http://daemon');
    if (path === '/v1/status') return this.status();
    if (path === '/v1/dashboard/authority') return this.dashboardCa;
    if (path === '/v1/daemon') return { name: 'n1', reach: this.reach };
    if (path === '/v1/configuration' && method === 'GET') return revisionedConfigurationToJson(this.state);
    if (path === '/v1/configuration')
      return this.#change(body as ChangeBody, (searchParams.get('check') ?? 'all') as CheckLevel);
    if (path === '/v1/agents') return this.#agents(body as AgentsRequest);
    if (path === '/v1/preview' && this.information)
      return { now: this.information, after: null, unreported: this.unreported };
    if (path === '/v1/preview')
      throw new HoldfastError('ACCESS_DENIED', { user: 'test', problem: 'preview' });
    if (path === '/v1/state' && this.information) return { information: this.information, isCurrent: true };
    if (path === '/v1/witness-store') {
      this.requests.push({ path, body });
      const trials = ['n1', 'n2'].map((node) => ({ node, problem: this.storeProblem, tookMs: 7 }));
      return { trials, unheard: [] };
    }
    if (path === '/v1/machines') return { machines: this.machines, unheard: [] };
    if (path === '/v1/history') return this.history;
    if (path === '/v1/history/version' && this.version)
      return { ...this.version, base: revisionedConfigurationToJson(this.version.base) };
    this.requests.push({ path: url, body });
    return this.response;
  }

  #agents({ agents }: AgentsRequest): AgentsReport {
    const missing = agents.filter((agent) => agent.endsWith('Missing'));
    if (!agents.includes('ocf:acme:vip'))
      return { node: 'n1', missing, descriptions: [], unheard: ['n2'], installed: [VIP.agent] };
    return { node: 'n1', missing, descriptions: [VIP], unheard: [] };
  }

  async #change(body: ChangeBody, level: CheckLevel): Promise<unknown> {
    const source = new ControlClient({ answer: async (route, asked) => this.#value(route, asked) });
    const options = { level, accept: COST_KINDS, wantsPlan: body.dryRun === true, showsEffects: true };
    const verdict = await checkChange(source, this.state.configuration, body.change, options);
    if (verdict.deletes && !body.allowDeletion && isDeletionProtected(this.state.configuration))
      throw new HoldfastError('CONFIG_PROTECTED', { problem: verdict.deletes });
    this.beforeChange?.();
    const next = applyChange(this.state, changeFromJson(body.change));
    if (next instanceof HoldfastError) throw next;
    if (!body.dryRun) this.state = next;
    for (const watcher of this.#watchers) watcher.write(this.#event());
    return { revision: next.counter, ...verdict };
  }

  #event(): string {
    return `event: status\ndata: ${JSON.stringify(this.status())}\n\n`;
  }

  status(): StatusReport {
    const object = findInBlocks(this.state.configuration.options, 'witness-object');
    const node = { peerId: 'p', voter: true, witness: false, incarnation: 1, maintenance: false, links: [] };
    return this.alter({
      cluster: { name: 'test', uuid: 'u' },
      answeredBy: 'n1',
      leader: 'n1',
      term: 1,
      quorate: true,
      votes: { total: 2, present: 2, needed: 2, ...(object ? { object } : {}) },
      appliedIndex: 1,
      ageMs: 0,
      nodes: ['n1', 'n2'].map((name) => ({ ...node, name, state: 'online', standby: false })),
      resources: this.state.configuration.resources.map((each) => this.#report(each)),
      fencing: { configured: false, unsafe: false, pending: [], history: [] },
      failures: [],
      transition: { id: '1.1', state: 'idle', pending: 0, done: 0, index: 1, resources: [] },
      warnings: [],
      ...(this.forecast ? { forecast: this.forecast } : {}),
    });
  }

  #report(resource: Resource): ResourceReport {
    const stopped = resource.meta.some(
      ({ rules, pairs }) =>
        rules.every(isUnexpired) && findInBlocks([{ rules: [], pairs }], 'target-role') === 'Stopped',
    );
    const scores = this.state.configuration.constraints.filter(
      (each) => each.kind === 'location' && each.resource === resource.id,
    );
    const score = (node: string): number => {
      const found = scores.find((each) => each.kind === 'location' && each.node === node);
      return found?.kind === 'location' && found.score ? (found.score.startsWith('-') ? -1 : 1) : 0;
    };
    const best = ['n1', 'n2'].sort((a, b) => score(b) - score(a))[0] ?? 'n1';
    const runs = !stopped && score(best) >= 0;
    return {
      id: resource.id,
      parents: [],
      agent: 'ocf:heartbeat:Dummy',
      role: runs ? 'Started' : 'Stopped',
      nodes: runs ? [best] : [],
      managed: true,
      disabled: stopped,
      failed: false,
      blocked: false,
      reason: runs
        ? null
        : stopped
          ? 'configured to be stopped (target-role)'
          : 'no node is allowed to run it',
    };
  }
}

/** Returns true if a rule has not expired. */
function isUnexpired({ expressions }: Rule): boolean {
  return expressions.every((each) => each.kind !== 'date' || Date.parse(each.end ?? '') > Date.now());
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  const text = Buffer.concat(chunks).toString('utf8');
  return text === '' ? undefined : (JSON.parse(text) as unknown);
}

function sendJson(response: ServerResponse, value: unknown): void {
  response.writeHead(200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(value));
}
