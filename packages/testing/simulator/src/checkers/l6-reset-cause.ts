import { isClusterInMaintenance } from '../operator/configured-services.ts';
import type { Site } from '../operator/site.ts';
import type { ResetObserver } from '../world/world-context.ts';

/** Time within which connected nodes learn of a shutdown or of a committed change. Milliseconds. */
const ANNOUNCEMENT_MS = 500;

/**
 * L6, first half: a node is reset only if it has failed, has lost contact with a majority, or an operator requested it.
 * It is not reset in maintenance mode, after a clean exit, or by a peer that is itself shutting down.
 */
export class ResetCauseChecker implements ResetObserver {
  readonly #site: Site;
  readonly #maintenanceSinceMs = new Map<string, number>();
  /** When a node last applied the end of `maintenance-mode`. */
  #maintenanceEndedMs = Number.NEGATIVE_INFINITY;
  /** Nodes whose running daemon has had authority. */
  readonly #admitted = new Set<string>();
  /** Nodes whose admitted daemon exited with code 0 and has not been restarted. */
  readonly #exitedCleanly = new Set<string>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** Returns true if any running daemon has had authority, and so has been part of a working cluster. */
  get hasAdmittedDaemon(): boolean {
    return this.#admitted.size > 0;
  }

  observe(): void {
    const site = this.#site;
    for (const host of site.hosts) {
      const configuration = site.configurationOf(host);
      if (!configuration) continue;
      this.#exitedCleanly.delete(host);
      if (site.hasAuthority(host)) this.#admitted.add(host);
      if (!isClusterInMaintenance(configuration)) {
        if (this.#maintenanceSinceMs.delete(host)) this.#maintenanceEndedMs = site.nowMs;
      } else if (!this.#maintenanceSinceMs.has(host)) this.#maintenanceSinceMs.set(host, site.nowMs);
    }
  }

  daemonExited(host: string, reason: string, clean: boolean): void {
    const site = this.#site;
    const wasAdmitted = this.#admitted.delete(host);
    const wasLeaving = site.shutdowns.delete(host);
    // Clear `#exitedCleanly` here too, because an incarnation can be too short for `observe` to see it.
    this.#exitedCleanly.delete(host);
    if (clean) {
      if (wasAdmitted && !this.#isDeclaredLost(host)) this.#exitedCleanly.add(host);
      // The cluster has not recorded this exit and cannot know what runs on the node, so the exit counts as a failure.
      else site.noteFailure(host);
      return;
    }
    // An unclean shutdown is a finding only in a healthy cluster and on a node that runs nothing. Otherwise it may time
    // out because a service cannot stop or no leader can release the node.
    if (
      wasLeaving &&
      !site.causes.hasFaultyNode &&
      site.servicesOn(host).length === 0 &&
      site.world.isOn(host)
    )
      this.#report(`${host} runs nothing, and its shutdown failed in a healthy cluster: ${reason}`);
    site.noteFailure(host);
  }

  fencing(from: string, target: string): void {
    const site = this.#site;
    if (!site.hosts.includes(target)) {
      this.#report(`${from} fences ${target}, which is not a member`);
      return;
    }
    if (site.causes.fenceRequests.has(target)) return;
    site.observe();
    this.observe();
    const objection = this.#objectionToFencing(from, target);
    if (objection !== undefined) this.#report(`${from} fences ${target} ${objection}`);
  }

  watchdogExpired(host: string): void {
    const site = this.#site;
    // An order to reset cannot be revoked, not even by a clean exit that follows it.
    if (site.causes.fenceRequests.has(host)) return;
    site.observe();
    this.observe();
    const isHealthy = site.isResponsive(host) && !site.causes.failed.has(host);
    const objection =
      isHealthy && this.#wasInMaintenance(host, host)
        ? 'in cluster maintenance'
        : this.#objectionToReset(host);
    if (objection !== undefined) this.#report(`the watchdog resets ${host} ${objection}`);
  }

  /** Returns true for a node that was partitioned and that the leader has not admitted again. */
  #isDeclaredLost(host: string): boolean {
    const site = this.#site;
    const report = site.statusOf(site.leader())?.nodes.find(({ name }) => name === host);
    return site.causes.isolated.has(host) && report?.state === 'unclean';
  }

  #objectionToFencing(from: string, target: string): string | undefined {
    // Tolerate fencing just after maintenance ends, because the executing node may not have applied the end yet.
    const hasJustEnded = this.#site.nowMs - this.#maintenanceEndedMs < ANNOUNCEMENT_MS;
    if (!hasJustEnded && this.#wasInMaintenance(from, target)) return 'in cluster maintenance';
    if (!this.#site.world.isOn(target)) return undefined;
    if (this.#winsTieWhileLeaving(from, target))
      return `although ${from} is shutting down and ${target} stays`;
    return this.#objectionToReset(target);
  }

  #objectionToReset(host: string): string | undefined {
    if (this.#exitedCleanly.has(host)) return 'after its daemon exited with code 0';
    return this.#site.causes.faultySinceMs(host) === undefined ? 'although it is healthy' : undefined;
  }

  /** Returns true if maintenance started before the target failed. An earlier failure may still be fenced. */
  #wasInMaintenance(actor: string, target: string): boolean {
    const sinceMs = this.#maintenanceSinceMs.get(actor);
    return sinceMs !== undefined && sinceMs < (this.#site.causes.faultySinceMs(target) ?? this.#site.nowMs);
  }

  #winsTieWhileLeaving(from: string, target: string): boolean {
    const { shutdowns, causes, hosts } = this.#site;
    const leavingSinceMs = shutdowns.get(from);
    const tieSinceMs = causes.isolated.get(from);
    if (hosts.length !== 2 || leavingSinceMs === undefined || tieSinceMs === undefined) return false;
    const couldWin = this.#admitted.has(target) && !causes.failed.has(target) && !causes.arbiterFailed;
    return couldWin && !shutdowns.has(target) && leavingSinceMs + ANNOUNCEMENT_MS < tieSinceMs;
  }

  #report(message: string): void {
    this.#site.world.checkers.report('L6-reset-cause', message);
  }
}
