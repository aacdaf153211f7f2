import { join } from 'node:path';
import { AlertDispatcher, IncidentManager, LeaderlessWatch, OutageWatch } from '@holdfast/alerts';
import { DrillCoordinator, type OutOfBandRunner } from '@holdfast/drills';
import type { EarlyWarningMonitor } from '@holdfast/early-warning';
import { busyService, runningSystemctl, takeDueReload, UnitGuards, UnitPermits } from '@holdfast/executor';
import { readBootId } from '@holdfast/linux';
import type { ClusterNode } from '@holdfast/node';
import {
  type DaemonView,
  DRILL_PROTOCOL,
  type StatusReport,
  type StatusWarning,
  type UnitRisk,
  warningFields,
  warningsOf,
} from '@holdfast/protocol';
import { MonitorAdviser } from '../agents/monitor-adviser.ts';
import { CertificateWatcher } from '../dashboard/certificate-watcher.ts';
import { DrbdWatcher } from '../drbd/drbd-watcher.ts';
import { systemctlQuery } from '../machines/host-unit-risks.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';
import { GuardKeeper } from '../readiness/guard-keeper.ts';
import { LinkRecovery } from '../readiness/link-recovery.ts';
import { ReadinessWatcher } from '../readiness/readiness-watcher.ts';
import { RecordCleaner } from '../readiness/record-cleaner.ts';
import { SbdWatcher } from '../readiness/sbd-watcher.ts';
import { UnitWatcher } from '../readiness/unit-watcher.ts';
import { ResolvingAlertSender } from '../secrets/resolving-alert-sender.ts';
import type { Runners } from './node-adapters.ts';
import type { Observer } from './observer.ts';
import type { NodeRuntimeOptions } from './runtime-options.ts';

const UNITS = 'the check of systemd units';
const RECORDS = 'the records of deleted resources';
const GUARDS = 'the guards of systemd units';
const MONITORS = 'the default monitors';
const LINKS = 'the links of addresses';
const READINESS = 'the checks of readiness';
/** How long a background check waits for systemd. Nobody waits for its result. */
const CHECK_TIMEOUT_MS = 20_000;

/** The parts of the running node that the observers use. */
export interface ObservedNode {
  readonly seen: DaemonView;
  readonly core: ClusterNode;
  readonly early: EarlyWarningMonitor;
  readonly monitors: OutOfBandRunner;
  readonly runners: Runners;
  readonly publish: (topic: string, payload: unknown) => void;
  readonly network: PeerNetwork;
}

/** Passes what happens on a node to its observers, each inside an error boundary. */
export class Observers {
  readonly alerts: AlertDispatcher;
  readonly drills: DrillCoordinator;
  readonly incidents: IncidentManager;
  readonly readiness: ReadinessWatcher;
  /** Returns the units whose guards cannot be written. */
  readonly unguarded: () => readonly UnitRisk[];
  /** Each observer, with the name under which its exceptions are reported. */
  readonly #all: readonly (readonly [string, Observer])[];
  readonly #options: NodeRuntimeOptions;
  readonly #node: ObservedNode;
  #unsubscribe: (() => void) | undefined;

  constructor(options: NodeRuntimeOptions, node: ObservedNode) {
    const { adapters, configuration, logger, first, paths, metrics } = options;
    const { seen, core, network, publish } = node;
    const runner = node.runners.processes;
    this.#options = options;
    this.#node = node;
    const isVoter = () => core.inspect().voters.includes(first.name);
    const isLeader = () => core.inspect().leader === first.name;
    const { clusterName, clusterUuid } = first;
    this.alerts = new AlertDispatcher({
      seen,
      sender: new ResolvingAlertSender({
        seen,
        clusterName,
        clusterUuid,
        runner,
        builtInProgram: adapters.alertProgram,
      }),
      isLeader,
      isVoter,
      publish,
      logger,
      count: (alert, result, events) => metrics.alerts.add({ alert, result }, events),
    });
    this.drills = new DrillCoordinator({
      seen,
      isLeader,
      request: network.requestIfLinked,
      monitors: node.monitors,
      runner,
      policyWorker: adapters.policyWorker,
      socket: configuration.socket,
      logger,
    });
    network.services.offerBytes(DRILL_PROTOCOL, async (bytes) => this.drills.answer(bytes));
    const leaderless = new LeaderlessWatch({
      seen,
      raise: (facts) => this.alerts.raise(facts),
    });
    this.incidents = new IncidentManager({
      seen,
      delivery: this.alerts,
      warnings: () => this.#warnings(),
      file: join(paths.history, 'incidents.json'),
      isVoter,
      publish,
      logger,
    });
    const outages = new OutageWatch({
      self: first.name,
      file: join(paths.history, 'running.json'),
      bootId: readBootId(),
      wallMs: () => seen.timeMs(),
      onOutage: (outage) => this.incidents.reportOutage(outage),
    });
    const onReadinessError = (error: unknown) => options.faults.report(READINESS, error);
    this.unguarded = () => guards?.failures ?? [];
    const units: UnitWatcher = new UnitWatcher({
      seen,
      unguarded: this.unguarded,
      query: () => systemctlQuery(runner, CHECK_TIMEOUT_MS),
      onRisks: (warnings) => options.faults.setWarnings('UNIT_UNCONTROLLED', warnings),
      onUpgrade: () => void this.readiness.publish().catch(onReadinessError),
      onError: (error) => options.faults.report(UNITS, error),
    });
    const guards = guardKeeper(options, node, units);
    this.readiness = new ReadinessWatcher({
      seen,
      units,
      query: () => systemctlQuery(runner, CHECK_TIMEOUT_MS),
      runner,
      runAgent: (run) => node.monitors.runOutOfBand(run),
      metadataOf: node.runners.metadataOf,
      missing: (agents) => adapters.missingAgents(configuration, agents),
      services: network.services,
      onError: onReadinessError,
    });
    this.#all = [
      ['alerts', this.alerts],
      ['alerts', leaderless],
      ['metrics', { onStatus: (status) => metrics.countDowntime(status, seen, logger) }],
      ['incidents', this.incidents],
      ['incidents', outages],
      ['drills', this.drills],
      ['early warnings', node.early],
      ['the DRBD watcher', new DrbdWatcher({ seen, runner })],
      [
        MONITORS,
        new MonitorAdviser({
          seen,
          metadataOf: node.runners.metadataOf,
          onError: (error) => options.faults.report(MONITORS, error),
        }),
      ],
      [UNITS, units],
      [GUARDS, guards ?? {}],
      [
        RECORDS,
        new RecordCleaner({ seen, isLeader, onError: (error) => options.faults.report(RECORDS, error) }),
      ],
      [
        LINKS,
        new LinkRecovery({
          seen,
          runner,
          runAgent: (run) => node.monitors.runOutOfBand(run),
          metadataOf: node.runners.metadataOf,
          onError: (error) => options.faults.report(LINKS, error),
        }),
      ],
      [READINESS, this.readiness],
      [
        READINESS,
        new SbdWatcher({
          seen,
          logger: options.logger,
          featureLevel: () => core.inspect().featureLevel,
          onError: onReadinessError,
        }),
      ],
      ['the check of the certificate', certificateWatcher(options)],
      ['gossip', options.faults],
    ];
  }

  /** Call it before the node starts, so that no event is missed. */
  start(): void {
    const { events, faults, first } = this.#options;
    const { seen, core, publish } = this.#node;
    this.#unsubscribe = events.subscribe((event) => this.#each((each) => each.onEvent?.(event)));
    const recordsExitOf = (peer: string) =>
      seen.nodes().find(({ name, online }) => online && name !== peer && core.inspect().voters.includes(name))
        ?.name === first.name;
    faults.connect({ publish, nodes: () => seen.nodes(), recordsExitOf });
    this.#each((each) => each.start?.());
  }

  /** Stops all observers at once, and resolves when their files are written. */
  async stop(): Promise<void> {
    this.#options.faults.connect(undefined);
    this.#unsubscribe?.();
    await Promise.all(this.#each((each) => each.stop?.()));
  }

  /** Adds to the leader's status what only the daemons know: their warnings, and this node's links. */
  completeStatus(status: StatusReport): StatusReport {
    const own = this.#warnings();
    // A node's own warning about its disk replaces the leader's, which cannot name the cause.
    const explained = own.flatMap(({ code, nodes }) => (code === 'DISK_STALLED' ? nodes : []));
    const isExplained = ({ code, nodes }: StatusWarning) =>
      code === 'DISK_STALLED' && explained.includes(nodes[0] ?? '');
    const all = [...warningsOf(status).filter((each) => !isExplained(each)), ...own];
    const warnings = this.#options.faults.guard('incidents', () => this.incidents.undismissed(all)) ?? all;
    const linkQuality =
      this.#options.faults.guard('early warnings', () => this.#node.early.linkQuality()) ?? [];
    return { ...status, ...warningFields(warnings), linkQuality };
  }

  /** Takes an operator's cleanup of one resource, or of all. */
  onCleanup(resource: string | undefined): void {
    this.#options.faults.guard('incidents', () => this.incidents.onCleanup(resource));
  }

  onActivity(): void {
    this.#each((each) => each.onActivity?.());
  }

  /** Takes what another node has published. */
  onGossip(from: string, topic: string, payload: unknown): void {
    this.#each((each) => each.onGossip?.(from, topic, payload));
  }

  /** Takes a status report that this node has published or received. */
  onStatus(status: StatusReport): void {
    if (isWellFormed(status)) this.#each((each) => each.onStatus?.(status));
  }

  #warnings(): StatusWarning[] {
    return this.#each((each) => each.warnings?.()).flatMap((warnings) => warnings ?? []);
  }

  #each<T>(call: (observer: Observer) => T): (T | undefined)[] {
    return this.#all.map(([part, observer]) => this.#options.faults.guard(part, () => call(observer)));
  }
}

function guardKeeper(
  { configuration, paths, faults }: NodeRuntimeOptions,
  { seen, core, runners: { processes: runner } }: ObservedNode,
  units: UnitWatcher,
): GuardKeeper | undefined {
  const file = runningSystemctl();
  // The nodes of a development cluster share their host, and must leave nothing behind on it.
  if (file === undefined || configuration.development.marker !== null) return undefined;
  const permits = new UnitPermits();
  const reload = { file, args: ['daemon-reload'], environment: {}, timeoutMs: CHECK_TIMEOUT_MS };
  return new GuardKeeper({
    seen,
    node: () => core.inspect(),
    isInMaintenance: (instance, node) => core.isInMaintenance(instance, node),
    units,
    permits,
    guards: new UnitGuards({ permits, stateDirectory: paths.root }),
    reload: async () => {
      const query = systemctlQuery(runner, CHECK_TIMEOUT_MS);
      return !(query && (await busyService(query))) && (await runner.run(reload)).code === 0;
    },
    takeDueReload,
    onError: (error) => faults.report(GUARDS, error),
  });
}

function certificateWatcher({ configuration, first, faults }: NodeRuntimeOptions): Observer {
  const path = configuration.dashboard?.certificate?.certificate;
  // A certificate that the cluster has issued is renewed before it is served.
  if (path === undefined) return {};
  return new CertificateWatcher(first.name, path, (warning) => faults.onCertificateWarning(warning));
}

/** The node core checks only the fields of a peer's report that it needs itself. */
function isWellFormed({ nodes, resources }: StatusReport): boolean {
  return (
    Array.isArray(resources) &&
    nodes.every((node) => Array.isArray(node?.links)) &&
    resources.every((each) => typeof each?.agent === 'string' && Array.isArray(each.nodes))
  );
}
