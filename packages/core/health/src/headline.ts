import { isHarmful, type LossForecast, type ResourceReport, type StatusReport } from '@holdfast/protocol';
import { assess, isUnheard } from './assess.ts';
import { listed } from './listed.ts';
import { lossSentence } from './loss-sentence.ts';
import {
  instancesOf,
  isKnownStopped,
  isService,
  isServing,
  mayRunUnseen,
  type ResourceHealth,
} from './resource-health.ts';
import { standbySentence } from './ticket-text.ts';

/** Counts of services by state. Fence devices are not counted. */
export interface ServiceCount {
  /** The services that are counted. Any other count shown beside these must be taken from this list. */
  readonly services: readonly ResourceReport[];
  /** Services that should be running. */
  readonly wanted: number;
  readonly well: number;
  /** Services in maintenance, which are not monitored. */
  readonly unwatched: number;
  /** Services that are intentionally stopped or are waiting for a ticket. */
  readonly disabled: number;
  // The published name for instances.
  /** Running instances; a clone counts once per node. */
  readonly copies: number;
}

/** Counts the primitive resources in a status by state. */
export function countServices(status: StatusReport): ServiceCount {
  const services = status.resources.filter(isService);
  const { wanted } = assess(status);
  return {
    services,
    wanted: wanted.length,
    well: wanted.filter((each) => !hasProblem(each)).length,
    unwatched: wanted.filter(({ report }) => report.maintenance).length,
    disabled: services.length - wanted.length,
    copies: services.reduce((sum, { nodes, exitedOn = [] }) => sum + nodes.length - exitedOn.length, 0),
  };
}

function hasProblem({ state, service }: ResourceHealth): boolean {
  return service !== 'up' || state === 'degraded';
}

/** Summarizes the cluster's health and which node failures it tolerates, in a few sentences. */
export function headlineOf(status: StatusReport): string {
  const { quorate, forecast } = status;
  const suspended = status.resources.filter((each) => each.suspended).map(({ id }) => id);
  const suspension = suspended.length === 0 ? '' : ` I/O is suspended on ${listed(suspended)}.`;
  const summary = `${stateSentence(status)}${suspension}${quorate ? '' : outOfReach(status)}`;
  const { wanted, well } = countServices(status);
  const isAllLost = wanted > 0 && assess(status).wanted.every(({ service }) => service !== 'up');
  if (!quorate || isUnheard(status) || forecast === undefined || isAllLost) return summary;
  const caveats = `${uncheckedSentence(status)}${uncheckedFencingSentence(forecast)}`;
  return `${summary} ${lossSentence(forecast, well === wanted)}${caveats}`;
}

/** Qualifies the promise of a failover. */
function uncheckedSentence({ readiness = [], forecast = [], resources }: StatusReport): string {
  // Nothing is promised for a resource that is down.
  const down = new Set(resources.flatMap(({ id, nodes }) => (nodes.length === 0 ? id : [])));
  const ids = readiness.flatMap(({ resource, state }) =>
    state === 'unchecked' && !down.has(resource) ? resource : [],
  );
  if (ids.length === 0 || forecast.every(isHarmful)) return '';
  return ` Not checked on the other nodes: ${listed([...new Set(ids)])}.`;
}

function uncheckedFencingSentence(forecast: readonly LossForecast[]): string {
  const names = forecast.flatMap((each) => (each.isFencingUnchecked && !isHarmful(each) ? each.member : []));
  return names.length === 0 ? '' : ` Not checked yet: whether ${listed(names)} can be fenced.`;
}

/** Names the services whose last known nodes are all unreachable, and which may therefore be down. */
function outOfReach(status: StatusReport): string {
  const { fencing, votes, nodes, answeredBy } = status;
  const services = servicesOutOfReach(status);
  if (services.length === 0) return '';
  const unknown = ` The state of ${listed(services.map(({ id }) => id))} is unknown.`;
  const stuck = services.filter(({ guarantee }) => guarantee === 'exclusivity').map(({ id }) => id);
  const [peer, third] = nodes.filter(({ name }) => name !== answeredBy);
  if (fencing.configured || votes.object !== undefined || !peer || third || stuck.length === 0)
    return unknown;
  const effect = stuck.length > 1 ? 'are down and do' : 'is down and does';
  return `${unknown} If ${peer.name} has failed, ${listed(stuck)} ${effect} not fail over.`;
}

/** Returns the services that a node without quorum last saw only on nodes that it no longer reaches. */
function servicesOutOfReach({ resources, nodes, ageMs, answeredBy }: StatusReport): ResourceReport[] {
  const reached = new Set(nodes.filter(({ state }) => state === 'online').map(({ name }) => name));
  const hasBootedAlone =
    ageMs === null && nodes.length > 1 && [...reached].every((name) => name === answeredBy);
  const isOutOfReach = ({ nodes: active, lastSeen = [], guarantee, disabled }: ResourceReport) => {
    if (hasBootedAlone) return guarantee !== undefined && !disabled && active.length === 0;
    const promoted = lastSeen.filter(({ role }) => role === 'Promoted');
    const needed = promoted.length > 0 ? promoted : active.length > 0 ? [] : lastSeen;
    return needed.length > 0 && needed.every(({ node }) => !reached.has(node));
  };
  return resources.filter((each) => isService(each) && isOutOfReach(each));
}

/** Says what a node without quorum runs and may start. */
function localSentences({ resources, answeredBy, fencing }: StatusReport): string {
  const available = resources.filter(({ guarantee }) => guarantee === 'availability');
  const others = resources.filter(({ guarantee }) => guarantee !== 'availability');
  const owned = others.filter((each) => isService(each) && each.nodes.includes(answeredBy));
  const failed = owned.filter((each) =>
    instancesOf(each).some((one) => one.node === answeredBy && one.failed),
  );
  const running = owned.length - failed.length;
  const unprobed = others.filter(({ mayRunOn }) => mayRunOn?.includes(answeredBy)).length;
  const noun = available.length > 0 ? 'exclusive resource' : 'resource';
  const rest = failed.length > 0 ? `other ${noun}` : noun;
  const left =
    unprobed > 0
      ? `${count(running + unprobed, rest)} may still be`
      : running === 0
        ? `no ${rest}s are`
        : `${count(running, rest)} ${running > 1 ? 'are' : 'is'} still`;
  const exclusive = `${answeredBy} cannot start ${noun}s; ${failedClause(failed)}${left} running on it.`;
  if (available.length === 0) return exclusive;
  const here = available.filter((each) => instancesOf(each).some((instance) => isServing(instance, each)));
  const runs =
    here.length > 0
      ? `${answeredBy} runs ${listed(here.map(({ id }) => id))} without quorum (guarantee=availability).`
      : `${answeredBy} runs none of the resources with guarantee=availability.`;
  return fencing.unneeded ? runs : `${runs} ${exclusive}`;
}

/** Names the failed services of a node without quorum, with the first reason that is known. */
function failedClause(failed: readonly ResourceReport[]): string {
  if (failed.length === 0) return '';
  const explained = failed.find(({ reason }) => reason);
  const why = explained ? ` (${failed.length > 1 ? `${explained.id}: ` : ''}${explained.reason})` : '';
  return `${listed(failed.map(({ id }) => id))} ${failed.length > 1 ? 'have' : 'has'} failed${why}, and `;
}

function stateSentence(status: StatusReport): string {
  const { quorate, votes, answeredBy, leader, resources, ageMs } = status;
  if (!quorate) {
    if (leader === null && votes.present >= votes.needed) return 'A leader is being elected.';
    return `NO QUORUM: ${localSentences(status)}`;
  }
  if (isUnheard(status) && ageMs !== null)
    return `This status is out of date: ${answeredBy} has received no recent update from the leader.`;
  if (isUnheard(status) && leader === answeredBy)
    return `${answeredBy} has just become the leader and is waiting for all nodes to report.`;
  if (isUnheard(status)) return `${answeredBy} has not received a status from the leader yet.`;
  const standby = standbySentence(resources.filter(isService));
  const isReleased = !status.warningDetails?.some(({ code }) => code === 'TICKET_NOT_RELEASED');
  if (!isReleased) return 'Resources are still active at this site without their ticket.';
  if (standby === undefined) return servicesSentence(status);
  const { wanted, well, unwatched } = countServices(status);
  // A problem comes first. Otherwise "all resources" must not be read as including those that wait.
  if (well < wanted) return `${servicesSentence(status)} ${standby}`;
  if (wanted === 0) return standby;
  const caveat = unwatched === 0 ? '' : ', as far as is known in maintenance mode';
  return `${standby} Everything that should run here is running${caveat}.`;
}

function servicesSentence(status: StatusReport): string {
  const { wanted, unwatched } = countServices(status);
  if (wanted === 0) return 'No resources are expected to run.';
  const faulty = assess(status).wanted.filter(hasProblem);
  if (faulty.length > 0) {
    const unseen = faulty.map(({ report }) => report).filter(mayRunUnseen);
    const others = faulty.filter(({ report }) => !mayRunUnseen(report));
    return [...unseenSentences(unseen, status), ...faultSentences(others, wanted)].join(' ');
  }
  const all = wanted === 1 ? 'The only resource is running' : `All ${wanted} resources are running`;
  if (unwatched === 0) return `${all}.`;
  const some = `${unwatched} of them ${unwatched === 1 ? 'is' : 'are'}`;
  const subject = wanted === 1 ? 'it is' : unwatched === wanted ? 'they are' : some;
  return `${all}, as far as is known: ${subject} in maintenance mode and not monitored.`;
}

function unseenSentences(unseen: readonly ResourceReport[], status: StatusReport): string[] {
  if (unseen.length === 0) return [];
  const share = `${unseen.length} of ${count(assess(status).wanted.length, 'resource')}`;
  const unknown = `The state of ${share} is unknown: ${listed(unseen.map(({ id }) => id))}.`;
  const nodes = [...new Set(unseen.flatMap(({ mayRunOn = [] }) => mayRunOn))];
  if (nodes.length === 0) return [unknown];
  return [unknown, `${unseen.length === 1 ? 'It' : 'They'} may still be running on ${listed(nodes)}.`];
}

function faultSentences(faulty: readonly ResourceHealth[], wanted: number): string[] {
  if (faulty.length === 0) return [];
  const [one, many] = faulty.every(isKnownStopped)
    ? ['is not running', 'are not running']
    : ['has a problem', 'have problems'];
  const names = listed(faulty.map(({ report }) => report.id));
  return [`${faulty.length} of ${count(wanted, 'resource')} ${faulty.length === 1 ? one : many}: ${names}.`];
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
