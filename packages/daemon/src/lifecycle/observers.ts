import { join } from 'node:path';
import { SPARSE_MESH_LEVEL } from '@holdfast/node';
import {
  AlertDispatcher,
  DrillCoordinator,
  type EarlyWarningMonitor,
  IncidentManager,
  LeaderlessWatch,
  type OutOfBandRunner,
} from '@holdfast/observe';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { AlertRunner, Transport } from '@holdfast/ports';
import {
  type Incident,
  type StatusReport,
  type StatusWarning,
  statusWarning,
  warningFields,
  warningsOf,
} from '@holdfast/protocol';
import { DrbdWatcher } from '../drbd/drbd-watcher.ts';
import type { NodeCore } from '../member/node-core.ts';
import { ResolvingAlertSender } from '../secrets/resolving-alert-sender.ts';
import type { MemberOptions } from './member.ts';

/** The parts of the running node that the observers use. */
export interface ObservedNode {
  readonly seen: Cluster;
  readonly core: NodeCore;
  readonly early: EarlyWarningMonitor;
  readonly monitors: OutOfBandRunner;
  readonly runner: AlertRunner;
  readonly publish: (topic: string, payload: unknown) => void;
  readonly queryPeer: Transport['request'];
}

/** The features that watch a node. No decision of the node depends on them, so each has an error boundary. */
export class Observers {
  readonly alerts: AlertDispatcher;
  readonly drills: DrillCoordinator;
  readonly #options: MemberOptions;
  readonly #node: ObservedNode;
  readonly #leaderless: LeaderlessWatch;
  readonly #incidents: IncidentManager;
  readonly #drbd: DrbdWatcher;
  #unsubscribe: (() => void) | undefined;

  constructor(options: MemberOptions, node: ObservedNode) {
    const { adapters, configuration, logger, first, paths, metrics } = options;
    const { seen, core, runner, publish } = node;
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
      featureLevel: () => core.inspect().featureLevel,
      request: node.queryPeer,
      monitors: node.monitors,
      runner,
      policyWorker: adapters.policyWorker,
      socket: configuration.socket,
      logger,
    });
    this.#leaderless = new LeaderlessWatch({
      seen,
      raise: (facts) => this.alerts.raise(facts),
      hasOlderNodes: () => core.inspect().featureLevel < SPARSE_MESH_LEVEL,
    });
    this.#incidents = new IncidentManager({
      seen,
      delivery: this.alerts,
      warnings: () => this.#warnings(),
      file: join(paths.history, 'incidents.json'),
      isVoter,
      publish,
      logger,
    });
    this.#drbd = new DrbdWatcher({ seen, runner });
  }

  /** Subscribes to the node's events. Call it before the node starts. */
  listen(): void {
    const { events, faults, first } = this.#options;
    const { seen, core, publish } = this.#node;
    this.#unsubscribe = events.subscribe((event) => {
      faults.guard('alerts', () => this.alerts.onEvent(event));
      faults.guard('alerts', () => this.#leaderless.onEvent(event));
      faults.guard('incidents', () => this.#incidents.onEvent(event));
    });
    const recordsExitOf = (peer: string) =>
      seen.nodes().find(({ name, online }) => online && name !== peer && core.inspect().voters.includes(name))
        ?.name === first.name;
    faults.connect({ publish, nodes: () => seen.nodes(), recordsExitOf });
  }

  start(): void {
    this.drills.start();
    this.#node.early.start();
    this.#incidents.start();
  }

  /** Stops all observers at once, and resolves when the incidents are saved. */
  stop(): Promise<void> {
    this.#options.faults.connect(undefined);
    this.#unsubscribe?.();
    this.#leaderless.stop();
    const incidentsSaved = this.#incidents.stop();
    this.#drbd.stop();
    this.alerts.stop();
    this.drills.stop();
    this.#node.early.stop();
    return incidentsSaved;
  }

  get openIncidents(): readonly Incident[] {
    return this.#incidents.open;
  }

  /** Adds to the leader's status what only the daemons know: their warnings, and this node's links. */
  completeStatus(status: StatusReport): StatusReport {
    const own = this.#warnings();
    // A node's own warning about its disk replaces the leader's, which cannot name the cause.
    const explained = own.flatMap(({ code, nodes }) => (code === 'DISK_STALLED' ? nodes : []));
    const isExplained = ({ code, nodes }: StatusWarning) =>
      code === 'DISK_STALLED' && explained.includes(nodes[0] ?? '');
    const warnings = [...warningsOf(status).filter((each) => !isExplained(each)), ...own];
    const linkQuality =
      this.#options.faults.guard('early warnings', () => this.#node.early.linkQuality()) ?? [];
    return { ...status, ...warningFields(warnings), linkQuality };
  }

  #warnings(): StatusWarning[] {
    const { faults } = this.#options;
    const undelivered = faults.guard('alerts', () => this.alerts.warnings()) ?? [];
    return [
      ...undelivered.map((text) => statusWarning('ALERT_UNDELIVERED', text)),
      ...(faults.guard('early warnings', () => this.#node.early.warnings()) ?? []),
      ...faults.warnings(),
    ];
  }

  onActivity(): void {
    this.#options.faults.guard('the DRBD watcher', () => this.#drbd.wake());
  }

  /** Takes what another node has published. */
  onGossip(from: string, topic: string, payload: unknown): void {
    const { faults } = this.#options;
    this.onPublished(topic, payload);
    faults.guard('alerts', () => this.alerts.onGossip(from, topic, payload));
    faults.guard('early warnings', () => this.#node.early.onGossip(from, topic, payload));
    faults.guard('gossip', () => faults.onGossip(from, topic, payload));
  }

  /** Takes what this node or another has published. */
  onPublished(topic: string, payload: unknown): void {
    const { faults, metrics } = this.#options;
    faults.guard('incidents', () => {
      const status = metrics.newestStatusIn(topic, payload);
      if (status)
        this.#incidents.onStatus(
          status,
          faults.guard('metrics', () => metrics.countDowntime(status, this.#node.seen.timeMs?.())) ?? [],
        );
      else this.#incidents.onGossip(topic, payload);
    });
  }
}
