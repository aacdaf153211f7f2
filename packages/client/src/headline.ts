import { isFenceAgent } from '@holdfast/model';
import { isStoppedOnPurpose, type ResourceReport, type StatusReport } from '@holdfast/protocol';
import { listed } from './listed.ts';
import { lossSentence } from './loss-sentence.ts';
import { standbySentence } from './ticket-text.ts';

/** Age at which a status is stale; the leader publishes one at least every 5 s. Milliseconds. */
const STALE_MS = 15_000;

/** Returns whether the responding node has quorum, but its status from the leader is missing or stale. */
export function isUnheard({ quorate, ageMs }: Pick<StatusReport, 'quorate' | 'ageMs'>): boolean {
  return quorate && (ageMs === null || ageMs > STALE_MS);
}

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
  /** Running instances; a clone counts once per node. */
  readonly copies: number;
}

/** Counts the primitive resources in a status by state. */
export function countServices(status: StatusReport): ServiceCount {
  const services = servicesOf(status);
  const wanted = services.filter((each) => !isStoppedOnPurpose(each));
  return {
    services,
    wanted: wanted.length,
    well: wanted.filter(isHealthy).length,
    unwatched: wanted.filter(({ maintenance }) => maintenance).length,
    disabled: services.length - wanted.length,
    copies: services.reduce((sum, { nodes }) => sum + nodes.length, 0),
  };
}

function servicesOf({ resources }: StatusReport): ResourceReport[] {
  return resources.filter(({ agent, removed }) => !removed && !isFenceAgent(agent));
}

function isHealthy(resource: ResourceReport): boolean {
  const { nodes, role, failed, blocked, suspended, lacksPromoted, missing = [] } = resource;
  const isComplete = !lacksPromoted && missing.length === 0;
  const isRunning = nodes.length > 0 && role !== 'Starting' && role !== 'Unknown';
  return isRunning && !failed && !blocked && !suspended && isComplete;
}

/** Summarizes the cluster's health and which node failures it tolerates, in a few sentences. */
export function headlineOf(status: StatusReport): string {
  const { quorate, forecast } = status;
  const suspended = status.resources.filter((each) => each.suspended).map(({ id }) => id);
  const suspension = suspended.length === 0 ? '' : ` I/O is suspended on ${listed(suspended)}.`;
  const summary = `${stateSentence(status)}${suspension}`;
  const { wanted, well } = countServices(status);
  const isAllLost = wanted > 0 && well === 0;
  if (!quorate || isUnheard(status) || forecast === undefined || isAllLost) return summary;
  return `${summary} ${lossSentence(forecast, well === wanted)}`;
}

function stateSentence(status: StatusReport): string {
  const { quorate, votes, answeredBy, leader, resources, ageMs } = status;
  if (!quorate) {
    if (leader === null && votes.present >= votes.needed) return 'A leader is being elected.';
    const here = countServices({
      ...status,
      resources: resources.filter((each) => each.nodes.includes(answeredBy)),
    });
    const running = here.wanted + here.disabled;
    const unprobed = resources.filter(({ mayRunOn }) => mayRunOn?.includes(answeredBy)).length;
    if (unprobed > 0)
      return `NO QUORUM: ${answeredBy} cannot start resources; ${count(running + unprobed, 'resource')} may still be running on it.`;
    const left =
      running === 0
        ? 'no resources are'
        : `${count(running, 'resource')} ${running > 1 ? 'are' : 'is'} still`;
    return `NO QUORUM: ${answeredBy} cannot start resources; ${left} running on it.`;
  }
  if (isUnheard(status) && ageMs !== null)
    return `This status is out of date: ${answeredBy} has received no recent update from the leader.`;
  if (isUnheard(status) && leader === answeredBy)
    return `${answeredBy} has just become the leader and is waiting for all nodes to report.`;
  if (isUnheard(status)) return `${answeredBy} has not received a status from the leader yet.`;
  const standby = standbySentence(servicesOf(status));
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
  const { wanted, well, unwatched } = countServices(status);
  const missing = wanted - well;
  if (wanted === 0) return 'No resources are expected to run.';
  if (missing > 0) {
    const stopped = servicesOf(status).filter(
      (each) => each.nodes.length === 0 && each.role !== 'Unknown' && !isStoppedOnPurpose(each),
    ).length;
    const [one, many] =
      stopped === missing ? ['is not running', 'are not running'] : ['has a problem', 'have problems'];
    return `${missing} of ${count(wanted, 'resource')} ${missing === 1 ? one : many}.`;
  }
  const all = wanted === 1 ? 'The only resource is running' : `All ${wanted} resources are running`;
  if (unwatched === 0) return `${all}.`;
  const some = `${unwatched} of them ${unwatched === 1 ? 'is' : 'are'}`;
  const subject = wanted === 1 ? 'it is' : unwatched === wanted ? 'they are' : some;
  return `${all}, as far as is known: ${subject} in maintenance mode and not monitored.`;
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
