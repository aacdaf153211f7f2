import type { Site } from '../operator/site.ts';
import { TICKET, TICKET_SERVICE } from '../operator/site-design.ts';

/** Time to stop the services of a node, in addition to two detection timeouts for a lease or an election. */
const STOP_MS = 8000;

/**
 * S1 across sites: a service is gone when another site may be granted its ticket. That is the case once `ticket revoke`
 * has succeeded, and soon after the ticket has expired.
 */
export class TicketChecker {
  readonly #site: Site;
  /** For each daemon, the time since which it could have stopped the service of the expired ticket. */
  #overdueSinceMs = new Map<string, number>();

  constructor(site: Site) {
    this.#site = site;
  }

  observe(): void {
    const site = this.#site;
    const running = site.hostsRunning(TICKET_SERVICE);
    this.#checkExpiry(site.nowMs > site.ticketExpiresAtMs ? running : []);
    if (site.ticket !== 'revoked' || running.length === 0) return;
    for (const host of site.hosts) {
      const status = site.statusOf(host);
      if (status && site.verdicts.isTicketReleased(status, TICKET))
        this.#report(
          `${host} reports that the ticket is released while ${running.join()} runs ${TICKET_SERVICE}`,
        );
    }
  }

  #checkExpiry(hosts: readonly string[]): void {
    const site = this.#site;
    const before = this.#overdueSinceMs;
    this.#overdueSinceMs = new Map();
    for (const host of hosts) {
      const canStop = site.isResponsive(host) && !site.stopMs.has(host);
      if (!canStop || !site.managedServicesOn(host).includes(TICKET_SERVICE)) continue;
      const daemon = `${host}#${site.world.host(host).generation}`;
      const sinceMs = before.get(daemon) ?? site.nowMs;
      this.#overdueSinceMs.set(daemon, sinceMs);
      if (site.nowMs - sinceMs > STOP_MS + 2 * site.slowestDetectionMs)
        this.#report(`${host} still runs ${TICKET_SERVICE} long after its ticket has expired`);
    }
  }

  #report(message: string): void {
    this.#site.world.checkers.report('S1-ticket', message);
  }
}
