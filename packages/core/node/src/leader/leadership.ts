import {
  isBelowFloor,
  type ReadOnlyLeader,
  ReportRegistry,
  type TimedPart,
  usesTicket,
} from '@holdfast/cluster-state';
import type { FenceService } from '@holdfast/fencing';
import type { Configuration } from '@holdfast/model';
import { declaredFailureIn } from '@holdfast/operations';
import {
  FailoverPreparation,
  type PlannerView,
  type RunningTransitions,
  TransitionSchedule,
} from '@holdfast/planning';
import { readCluster } from '@holdfast/policy-engine';
import { assert } from '@holdfast/ports';
import type { Hello, LeaveWish, LostService, MemberReport, StatusReport } from '@holdfast/protocol';
import {
  DegradedTracker,
  type ForecastSources,
  type LeaderView,
  LossForecaster,
  ResourceStateCache,
} from '@holdfast/status';
import type { LeaseGranter } from '../authority/lease-granter.ts';
import { guarded } from '../error-boundaries.ts';
import { type NodeContext, readOnly } from '../node-context.ts';
import { TicketRevoker } from '../tickets/ticket-revoker.ts';
import { followed } from '../timers.ts';
import type { CreateDrains, Drains } from './drains.ts';
import { DeviceHealth } from './fencing/device-health.ts';
import { DeviceHealthChecks } from './fencing/device-health-checks.ts';
import { FenceCoordinator } from './fencing/fence-coordinator.ts';
import { FenceHosts } from './fencing/fence-hosts.ts';
import { TransitionFencing } from './fencing/transition-fencing.ts';
import { MaintenanceExpiry } from './maintenance-expiry.ts';
import { Admissions } from './nodes/admissions.ts';
import { AttributeCoordinator } from './nodes/attribute-coordinator.ts';
import { FeatureLevels } from './nodes/feature-levels.ts';
import { OrderReceipts } from './nodes/order-receipts.ts';
import { RebootedDlmMembers } from './nodes/rebooted-dlm-members.ts';
import { ReportResync } from './nodes/report-resync.ts';
import { UnsafeRecoveryAcks } from './nodes/unsafe-recovery-acks.ts';
import { WithdrawalAcks } from './nodes/withdrawal-acks.ts';
import { WitnessObjectRotation } from './nodes/witness-object-rotation.ts';
import { ClaimExpiry } from './ownership/claim-expiry.ts';
import { DiscoveredInstances } from './ownership/discovered-instances.ts';
import { OwnershipTracker } from './ownership/ownership-tracker.ts';
import { StagedChangeExpiry } from './staged-change-expiry.ts';
import { ActiveTransitions } from './transitions/active-transitions.ts';
import { TransitionPlanner } from './transitions/transition-planner.ts';

const FORECAST = 'the forecast';
const DRAINS = 'node drains';

/** The leader's state for one term: collects reports, computes and runs transitions, fences, and writes the log. */
export class Leadership {
  readonly term: number;
  readonly reports = new ReportRegistry();
  readonly fencing: FenceCoordinator;
  readonly admissions: Admissions;
  readonly current: ActiveTransitions;
  readonly schedule: TransitionSchedule;
  readonly planner: TransitionPlanner;
  /** What the status may read of this leader. */
  readonly view: LeaderView;
  readonly drains: Drains;
  /** The nodes that can run fence agents, and the devices that they reach. */
  readonly hosts: FenceHosts;
  readonly tickets: TicketRevoker;
  readonly receipts: OrderReceipts;
  readonly #losses: LossForecaster;
  readonly #ownership: OwnershipTracker;
  readonly #found: DiscoveredInstances;
  readonly #attributes: AttributeCoordinator;
  readonly #levels: FeatureLevels;
  /** Components that are advanced in this order. The planner comes after the components that it depends on. */
  readonly #parts: readonly TimedPart[];
  readonly #context: NodeContext;
  #nodeVersion = -1;
  #configIndex = -1;
  #planned: Configuration | undefined;
  #ended = false;

  /** @param earlier the newest status report that this node has from before this term */
  constructor(
    context: NodeContext,
    {
      leases,
      fenceService,
      createDrains,
    }: { leases: LeaseGranter; fenceService: FenceService; createDrains: CreateDrains },
    earlier?: StatusReport,
  ) {
    this.#context = context;
    this.term = context.replica.consensus.term;
    const { reports } = this;
    const { boundaries, outbox, timers } = context;
    this.hosts = new FenceHosts(context, reports, new DeviceHealth(earlier?.fencing.unreached));
    const { hosts } = this;
    this.fencing = new FenceCoordinator(
      context,
      { hosts, leases, service: fenceService },
      earlier?.fencing.history,
    );
    this.receipts = new OrderReceipts(context);
    this.current = new ActiveTransitions(context);
    this.schedule = new TransitionSchedule(readOnly(context), this.current as RunningTransitions, outbox.log);
    this.#ownership = new OwnershipTracker(context, reports, this.current);
    this.#found = new DiscoveredInstances(context, reports, this.#ownership);
    this.#levels = new FeatureLevels(context);
    const ownership = this.#ownership;
    const levels = this.#levels;
    const { fencing, current, schedule } = this;
    this.#attributes = new AttributeCoordinator(context, reports, schedule);
    const planned = new TransitionFencing(context, { fencing, reports, schedule });
    this.planner = new TransitionPlanner(context, {
      reports,
      fencing,
      current,
      schedule,
      ownership,
      planned,
    });
    const { planner } = this;
    this.admissions = new Admissions(context, { reports, leases, fencing, schedule, current, planner });
    const { admissions } = this;
    const kernel: ReadOnlyLeader = {
      reports,
      fencing,
      hosts,
      admissions,
      current,
      arrivals: ownership.arrivals,
    };
    const plans: PlannerView = planner;
    const forecast: ForecastSources = {
      ...kernel,
      planner: plans,
      computeForecast: (query) => outbox.emit({ kind: 'computeForecast', ...query }),
    };
    this.#losses = new LossForecaster(readOnly(context), forecast);
    this.view = {
      ...kernel,
      planner: plans,
      reading: new ResourceStateCache(readOnly(context), reports, plans),
      losses: this.#losses,
      receipts: this.receipts,
      degradedSince: new DegradedTracker(earlier),
    };
    const replan = (reason: string) => schedule.invalidateAndRetry(reason, 'request');
    this.drains = createDrains(context, { leader: this.view, forecast, replan });
    this.tickets = new TicketRevoker(context, {
      isInUse: (ticket) =>
        boundaries
          .attempt('the check for ticket users', () => readCluster(planner.view()))
          ?.instances.some(
            // Only admitted nodes count: a node that has left its resources running may have lost power since.
            (each) =>
              usesTicket(each, ticket) &&
              context.replica.state.members.get(each.node ?? '')?.status === 'admitted',
          ) ?? true,
      replan,
    });
    const unsafeAcks = new UnsafeRecoveryAcks(context, reports);
    this.#parts = [
      new ClaimExpiry(context, reports),
      new RebootedDlmMembers(context, reports),
      this.admissions,
      this.#attributes,
      levels,
      new WitnessObjectRotation(context),
      new StagedChangeExpiry(context),
      new MaintenanceExpiry(context),
      unsafeAcks,
      new WithdrawalAcks(context),
      // Device checks come before fencing, so that they are cancelled before it starts.
      new DeviceHealthChecks(context, { fencing, hosts, planner, runs: fenceService.runs }),
      fencing,
      ownership,
      guarded(context, DRAINS, followed(timers, 'drain', this.drains)),
      this.planner,
      guarded(
        context,
        'the preparation of failovers',
        new FailoverPreparation(readOnly(context), kernel, plans, (input) =>
          outbox.emit({ kind: 'prepare', input }),
        ),
      ),
      guarded(context, FORECAST, followed(timers, 'forecast', this.#losses)),
      new ReportResync(context, reports, current),
    ];
  }

  stepDown(): void {
    this.#ended = true;
    this.tickets.end();
    this.current.walks = [];
  }

  hello(from: string, hello: Hello): void {
    this.tickets.received(from, hello);
    if (!this.#levels.refuses(from, hello)) this.admissions.hello(from, hello);
  }

  leave(from: string, request: LeaveWish): void {
    this.admissions.departures.leave(from, request.incarnation, request.demote);
  }

  report(from: string, report: MemberReport): void {
    if (report.term !== this.term) return;
    const { replica, outbox } = this.#context;
    const record = replica.state.members.get(from);
    const first = this.reports.get(from) === undefined;
    const known = this.reports.current(from, report.incarnation);
    const before = known?.attributes;
    const verdict = this.reports.ingest(from, report);
    if (verdict === 'void') return;
    const { term, incarnation, sequence } = report;
    outbox.send(from, { kind: 'reportReceived', term, incarnation, sequence });
    if (verdict === 'repeated') return;
    this.#compareHash(from, report);
    if (record?.incarnation !== report.incarnation) return;
    this.tickets.received(from, report);
    this.receipts.reported(from, report);
    const attributesChanged =
      report.attributes !== null && this.#attributes.reported(from, before, report.dampening);
    this.fencing.recordReportedRuns(from, report.fencings ?? []);
    this.#ownership.review(from);
    this.#found.reported(from, report.histories);
    let isLate = false;
    for (const result of report.results) {
      const walk = result.term === this.term ? this.current.find(result.transition) : undefined;
      walk?.result(from, result);
      isLate ||= walk === undefined;
    }
    if (first || (report.full && verdict === 'new')) {
      if (known)
        outbox.log('info', 'records-differed', `resource history of ${from} was resynchronized`, {
          node: from,
        });
      this.schedule.invalidateAndRetry(`${from} reported its state`);
    } else if (report.unsolicited) {
      const declared = report.histories.flatMap((each) => declaredFailureIn(each, from) ?? []);
      this.schedule.invalidateAndRetry(
        declared[0] ?? `${from} reported a state change`,
        declared[0] ? 'request' : 'operation',
      );
    } else if (isLate && report.histories.length + report.removed.length > 0)
      this.schedule.invalidate(`${from} finished an operation outside the current transition`);
    else if (attributesChanged) {
      // Attributes often arrive with a result, e.g. promotion scores or a failure's fail count. Those must not reset
      // the backoff.
      const cause = `attributes of ${from} changed`;
      if (report.results.length === 0) this.schedule.invalidateAndRetry(cause, 'attribute');
      else this.schedule.invalidate(cause);
    }
  }

  /** Passes on the result of a forecast. */
  forecastComputed(token: number, idle: readonly LostService[]): void {
    const { boundaries } = this.#context;
    boundaries.attempt(FORECAST, () => this.#losses.handleResult(token, idle));
    boundaries.attempt(DRAINS, () => this.drains.forecast.handleResult(token, idle));
  }

  /** Advances all components as far as possible. Called in every step that may have changed something. */
  advance(): void {
    if (!this.#mayDecide) return;
    this.tickets.advance();
    if (this.tickets.blocksLeader) return;
    const { state } = this.#context.replica;
    if (isBelowFloor(state)) {
      this.admissions.admitOnly();
      this.#levels.advance();
      return;
    }
    if (this.#nodeVersion !== state.nodeVersion || this.#configIndex !== state.configIndex) {
      this.#nodeVersion = state.nodeVersion;
      if (this.#configIndex !== state.configIndex) {
        const { configuration } = state.configuration;
        this.schedule.reconfigured(this.#planned, configuration);
        this.#planned = configuration;
      }
      this.#configIndex = state.configIndex;
    }
    for (const part of this.#parts) part.advance();
    // The last transition may just have ended.
    this.#ownership.sendBarriers();
  }

  /** Whether the applied state is current enough to base decisions on. */
  get #mayDecide(): boolean {
    const { replica } = this.#context;
    return !this.#ended && replica.consensus.hasCommittedOwnTerm && !replica.isBehind;
  }

  /** Asserts, also in production, that a node has the same state as this one at the same log index (S5). */
  #compareHash(from: string, report: MemberReport): void {
    const own = this.#context.replica.hashAt(report.appliedIndex);
    assert(own === undefined || own === report.stateHash, 'nodes must agree on the replicated state (S5)', {
      member: from,
      index: report.appliedIndex,
      own,
      theirs: report.stateHash,
    });
  }
}
