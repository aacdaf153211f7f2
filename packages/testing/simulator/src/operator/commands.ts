import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { changeToJson, diffConfigurations, StreamableConfiguration } from '@holdfast/model';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import { JoinProcedure } from '../workload/join-procedure.ts';
import { serviceOf } from '../world/service-name.ts';
import { isUnmanaged, primitiveIds, servicesOfPrimitive } from './configured-services.ts';
import { type Script, waitFor } from './script.ts';
import type { Site } from './site.ts';
import { GROUPS, TICKET, TICKET_SERVICE } from './site-design.ts';

/** The operator's response timeout in milliseconds, slightly longer than a daemon's request timeout. */
const RESPONSE_TIMEOUT_MS = 21_000;
/** The `stopTimeoutMs` of every daemon. */
const STOP_TIMEOUT_MS = 20_000;
export const ORIGIN = 'operator';

/** Picks the node on which the operator runs a command, preferring one with authority. */
export function pickOperatorNode(site: Site): string | undefined {
  const preferred = site.hosts.filter((host) => site.hasAuthority(host));
  const hosts = preferred.length > 0 ? preferred : site.hosts.filter((host) => site.isResponsive(host));
  return hosts.length > 0 ? site.random.pick(hosts) : undefined;
}

/** Sends a request. Returns undefined if no response arrives, in which case the outcome is unknown. */
export function* sendRequest(
  site: Site,
  request: ApiRequest,
  host = pickOperatorNode(site),
): Script<ApiResponse | undefined> {
  if (host === undefined) return undefined;
  let response: ApiResponse | undefined;
  const { generation } = site.world.host(host);
  const isSent = site.world.request(host, request, (reply) => {
    response = reply;
  });
  if (isSent)
    yield* waitFor(
      () => response !== undefined || site.world.host(host).generation !== generation,
      RESPONSE_TIMEOUT_MS,
      20,
    );
  if (response?.ok === false)
    site.world.note(`operator: ${request.kind} is refused: ${response.error.message}`);
  return response;
}

/** Reads the configuration, edits it as the command line does, and writes the difference. */
export function* edit(
  site: Site,
  description: string,
  change: (draft: ConfigurationDraft) => void,
  host = pickOperatorNode(site),
): Script<ApiResponse | undefined> {
  site.world.note(`operator: ${description}`);
  const reading = yield* sendRequest(site, { kind: 'configuration' }, host);
  if (!reading?.ok || !(reading.value instanceof StreamableConfiguration)) return reading;
  const { configuration, revisions } = reading.value.state;
  const draft = new ConfigurationDraft(configuration);
  change(draft);
  const difference = diffConfigurations(
    configuration,
    draft.configuration(),
    (key) => revisions.get(key) ?? 0,
  );
  if (difference.operations.length === 0) return reading;
  return yield* sendRequest(site, { kind: 'change', change: changeToJson(difference), origin: ORIGIN }, host);
}

/** Returns the edit that `configure load update` makes for the given statements. */
export function load(text: string): (draft: ConfigurationDraft) => void {
  return (draft) => draft.update(parseStatements(text));
}

/** Returns the id of a service's primitive in a draft, or undefined if it has been deleted. */
export function idOf(draft: ConfigurationDraft, service: string): string | undefined {
  return primitiveIds(draft.configuration()).find((id) => serviceOf(id) === service);
}

/** Records that a command justifies stopping a service and the rest of its group. */
export function allowStopOf(site: Site, service: string): void {
  const services = GROUPS.find((members) => members.includes(service)) ?? servicesOfPrimitive(service);
  for (const each of services) site.causes.services.add(each);
}

/** Records that a command moves the managed services off a node. */
export function recordEvacuation(site: Site, host: string): void {
  site.causes.evacuated.add(host);
  const configuration = site.configurationOf(host);
  if (!configuration) return;
  for (const id of primitiveIds(configuration)) {
    const runsHere = servicesOfPrimitive(id).some((service) => site.servicesOn(host).includes(service));
    if (runsHere && !isUnmanaged(configuration, id, host)) site.causes.services.add(serviceOf(id));
  }
}

/** Sends SIGTERM to a daemon. */
export function signalStop(site: Site, host: string): void {
  if (!site.isUp(host)) return;
  site.world.note(`operator: stop the daemon of ${host}`);
  recordEvacuation(site, host);
  site.world.stopped.add(host);
  if (!site.shutdowns.has(host)) site.shutdowns.set(host, site.nowMs);
  site.world.host(host).input((nowMs) => ({ kind: 'shutdown', nowMs, timeoutMs: STOP_TIMEOUT_MS }));
}

/** Stops a daemon and waits until it has exited. */
export function* stopDaemon(site: Site, host: string): Script {
  signalStop(site, host);
  yield* waitFor(() => !site.shutdowns.has(host), 180_000);
}

/** Powers a machine on if it is off, and starts its daemon. */
export function startNode(site: Site, host: string): void {
  const { world } = site;
  if (site.isUp(host)) return;
  world.broken.delete(host);
  world.stopped.delete(host);
  if (world.fencing.supplies.areAllOff(host)) world.fencing.supplies.switchAllOn(host);
  world.boot(host);
}

/** Starts a node and waits until the cluster has admitted it. */
export function* startAndWait(site: Site, host: string): Script {
  startNode(site, host);
  yield* waitFor(() => site.hasAuthority(host), 10_000);
}

/** Powers a machine off until the operator starts it again. */
export function switchOff(site: Site, host: string, reason: string): void {
  site.noteFailure(host);
  site.world.broken.add(host);
  site.world.powerOff(host, reason);
  site.observe();
}

/** Wipes the state of a removed machine and joins it with a new token. */
export function rejoin(site: Site, name: string): void {
  const { world } = site;
  if (site.joining.has(name)) return;
  world.note(`operator: wipe ${name} and join it again`);
  site.joining.add(name);
  world.host(name).replaceDisk();
  world.checkers.log.wiped(name);
  world.stopped.delete(name);
  const via = () => site.leader() ?? site.random.pick(site.hosts.filter((host) => host !== name));
  new JoinProcedure({ world, name, via, onJoined: () => site.joining.delete(name) }).start();
}

export function* setTicket(
  site: Site,
  granted: boolean,
  host = pickOperatorNode(site),
): Script<ApiResponse | undefined> {
  site.world.note(`operator: ${granted ? 'grant' : 'revoke'} the ticket`);
  site.ticket = 'unknown';
  site.ticketExpiresAtMs = Number.POSITIVE_INFINITY;
  allowStopOf(site, TICKET_SERVICE);
  const change = { granted: String(granted), expires: null };
  const response = yield* sendRequest(site, { kind: 'siteTicket', id: TICKET, change, origin: ORIGIN }, host);
  // Wait, because a start that was ordered before the revocation may still be in flight.
  if (response?.ok && !granted) yield 1000;
  if (response?.ok && site.hosts.some((each) => site.hasAuthority(each)))
    site.ticket = granted ? 'granted' : 'revoked';
  return response;
}

/** Writes enough to the log to make every node take a snapshot, without changing the configuration. */
export function* forceSnapshot(site: Site): Script {
  site.world.note('operator: a large change, after which the log is compacted');
  const pairs = [{ id: 'padding-text', name: 'description', value: 'x'.repeat(50_000) }];
  const operations = [
    { kind: 'put', entity: { kind: 'operation-defaults', value: { id: 'padding', rules: [], pairs } } },
    { kind: 'delete', entityKind: 'operation-defaults', id: 'padding' },
  ];
  yield* sendRequest(site, { kind: 'change', change: { operations }, origin: ORIGIN });
}
