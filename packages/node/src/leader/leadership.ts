import type { Configuration } from '@holdfast/model';
import { readCluster } from '@holdfast/policy-engine';
import { assert } from '@holdfast/ports';
import type { FenceAnswer, Hello, LeaveWish, MemberReport, StatusReport } from '@holdfast/protocol';
import type { LeaseDesk } from '../authority/lease-desk.ts';
import { declaredFailureIn } from '../member/declared-failure.ts';
import type { NodeContext } from '../node-context.ts';
import { LossForecaster } from '../status/loss-forecaster.ts';
import { ResourceReading } from '../status/resource-reading.ts';
import { TroubleClock } from '../status/trouble-clock.ts';
import { usesTicket } from '../tickets/ticket-reports.ts';
import { TicketRevoker } from '../tickets/ticket-revoker.ts';
import { soonestMs, type TimedPart } from '../timed-part.ts';
import { DeviceAnswers } from './fencing/device-answers.ts';
import { DeviceTrials } from './fencing/device-trials.ts';
import { FenceCoordinator } from './fencing/fence-coordinator.ts';
import { FenceHosts } from './fencing/fence-hosts.ts';
import { PlannedFencing } from './fencing/planned-fencing.ts';
import { Admissions } from './members/admissions.ts';
import { AttributeDesk } from './members/attribute-desk.ts';
import { BoardReview } from './members/board-review.ts';
import { FeatureLevels } from './members/feature-levels.ts';
import { MemberBoard } from './members/member-board.ts';
import { ObjectCare } from './members/object-care.ts';
import { UnsafeCare } from './members/unsafe-care.ts';
import { ClaimDesk } from './ownership/claim-desk.ts';
import { ConnectionHoldings } from './ownership/connection-holdings.ts';
import { FoundCopies } from './ownership/found-copies.ts';
import { OwnershipDesk } from './ownership/ownership-desk.ts';
import { StagedCare } from './staged-care.ts';
import { placesAlike } from './transitions/placement-attributes.ts';
import { PlanSchedule } from './transitions/plan-schedule.ts';
import { TransitionPlanner } from './transitions/transition-planner.ts';
import { TransitionsUnderWay } from './transitions/transitions-under-way.ts';

/** The leader's state for one term: collects reports, computes and runs transitions, fences, and writes the log. */
export class Leadership {
  readonly term: number;
  readonly board = new MemberBoard();
  readonly fencing: FenceCoordinator;
  readonly admissions: Admissions;
  /** Resource states, derived from the reported operation histories. */
  readonly reading: ResourceReading;
  readonly current: TransitionsUnderWay;
  readonly schedule: PlanSchedule;
  readonly planner: TransitionPlanner;
  /** Since when each node and resource has been degraded. */
  readonly troubles: TroubleClock;
  /** Forecast of the effect of losing each node. */
  readonly losses: LossForecaster;
  /** The nodes that can run fence agents, and the devices that they reach. */
  readonly hosts: FenceHosts;
  readonly tickets: TicketRevoker;
  readonly #trials: DeviceTrials;
  readonly #ownership: OwnershipDesk;
  readonly #found: FoundCopies;
  readonly #attributes: AttributeDesk;
  readonly #levels: FeatureLevels;
  /** Components that are advanced in this order. Transitions come after the components that they depend on. */
  readonly #parts: readonly TimedPart[];
  readonly #context: NodeContext;
  #memberVersion = -1;
  #configIndex = -1;
  #planned: Configuration | undefined;
  #ended = false;

  /** @param earlier the newest status report that this node has from before this term */
  constructor(context: NodeContext, leases: LeaseDesk, earlier?: StatusReport) {
    this.#context = context;
    this.troubles = new TroubleClock(earlier);
    this.term = context.replica.consensus.term;
    const { board } = this;
    this.hosts = new FenceHosts(context, board, new DeviceAnswers(earlier?.fencing.unreached));
    const { hosts } = this;
    this.fencing = new FenceCoordinator(context, hosts, earlier?.fencing.history);
    this.current = new TransitionsUnderWay(context);
    this.schedule = new PlanSchedule(context, this.current);
    this.#ownership = new OwnershipDesk(context, board, this.current);
    this.#found = new FoundCopies(context, board, this.#ownership);
    this.#levels = new FeatureLevels(context);
    const ownership = this.#ownership;
    const levels = this.#levels;
    const { fencing, current, schedule } = this;
    this.#attributes = new AttributeDesk(context, board, schedule);
    const planned = new PlannedFencing(context, { fencing, board, schedule });
    this.planner = new TransitionPlanner(context, { board, fencing, current, schedule, ownership, planned });
    const { planner } = this;
    this.reading = new ResourceReading(context, board, this.planner);
    this.admissions = new Admissions(context, { board, leases, fencing, schedule, current, planner });
    this.losses = new LossForecaster(context, {
      board,
      fencing,
      hosts,
      planner,
      foresee: (query) => context.outbox.emit({ kind: 'foresee', ...query }),
    });
    this.#trials = new DeviceTrials(context, { fencing, hosts, planner });
    this.tickets = new TicketRevoker(context, {
      isInUse: (ticket) =>
        readCluster(planner.view()).instances.some(
          // A resource that was left running on a node without its daemon may have lost power since.
          (each) =>
            usesTicket(each, ticket) &&
            context.replica.state.members.get(each.node ?? '')?.status === 'admitted',
        ),
      replan: (reason) => schedule.renewed(reason),
    });
    const unsafeCare = new UnsafeCare(context, board);
    this.#parts = [
      new ClaimDesk(context, board),
      this.admissions,
      this.#attributes,
      levels,
      new ObjectCare(context),
      new StagedCare(context),
      new ConnectionHoldings(context),
      unsafeCare,
      // Device checks come before fencing, so that they are cancelled before it starts.
      this.#trials,
      fencing,
      ownership,
      this.planner,
      this.losses,
      new BoardReview(context, board, current),
    ];
  }

  end(): void {
    this.#ended = true;
    this.tickets.end();
    this.current.walks = [];
  }

  hello(from: string, hello: Hello): void {
    this.tickets.received(from, hello);
    if (!this.#levels.refuses(from, hello)) this.admissions.hello(from, hello);
  }

  leave(from: string, wish: LeaveWish): void {
    this.admissions.leave(from, wish.incarnation, wish.demote);
  }

  report(from: string, report: MemberReport): void {
    if (report.term !== this.term) return;
    const { replica, outbox } = this.#context;
    const record = replica.state.members.get(from);
    const first = this.board.get(from) === undefined;
    const known = this.board.current(from, report.incarnation);
    const before = known?.attributes;
    const verdict = this.board.take(from, report);
    if (verdict === 'void') return;
    const { term, incarnation, sequence } = report;
    outbox.send(from, { kind: 'reportReceived', term, incarnation, sequence });
    if (verdict === 'repeated') return;
    this.#compareHash(from, report);
    if (record?.incarnation !== report.incarnation) return;
    this.tickets.received(from, report);
    const isNews = report.attributes !== null && this.#attributes.told(from, before, report.dampening);
    this.fencing.heard(from, report.fencings ?? []);
    this.#ownership.review(from);
    this.#found.reported(from, report.histories);
    let isLate = false;
    for (const result of report.results) {
      const walk = result.term === this.term ? this.current.find(result.transition) : undefined;
      walk?.result(from, result);
      isLate ||= walk === undefined;
    }
    if (first || (report.full && verdict === 'new')) {
      if (known) outbox.log('info', 'records-differed', `${from} has records unknown here`, { node: from });
      this.schedule.renewed(`${from} reported`);
    } else if (report.unsolicited) {
      const declared = report.histories.flatMap((each) => declaredFailureIn(each, from) ?? []);
      this.schedule.renewed(declared[0] ?? `news from ${from}`);
    } else if (isLate && report.histories.length + report.removed.length > 0)
      this.schedule.changed(`${from} has ended what no plan waits for`);
    else if (isNews) {
      // Promotion scores often arrive with a start result. A failure's own fail count must not reset the retry backoff.
      const news = `attributes of ${from} changed`;
      if (report.results.length === 0) this.schedule.renewed(news);
      else this.schedule.changed(news);
    }
  }

  fenceAnswer(answer: FenceAnswer): void {
    const { term, attempt, ok, problem } = answer;
    if (term !== this.term) return;
    if (DeviceTrials.has(attempt)) this.#trials.answered(attempt, ok, problem);
    else this.fencing.answered(attempt, ok, problem);
  }

  /** Advances all components as far as possible. Called in every step that may have changed something. */
  advance(): void {
    if (!this.#mayDecide) return;
    this.tickets.advance();
    if (this.tickets.blocksLeader) return;
    const { state } = this.#context.replica;
    if (this.#memberVersion !== state.memberVersion || this.#configIndex !== state.configIndex) {
      this.#memberVersion = state.memberVersion;
      if (this.#configIndex !== state.configIndex) {
        this.#found.reconfigured();
        const { configuration } = state.configuration;
        if (!this.#planned || !placesAlike(this.#planned, configuration)) this.schedule.reconfigured();
        this.#planned = configuration;
      }
      this.#configIndex = state.configIndex;
    }
    for (const part of this.#parts) part.advance();
  }

  nextDeadlineMs(): number {
    // No timer makes this leader able to decide, and an overdue component that cannot act would cause a busy loop.
    if (!this.#mayDecide) return Number.POSITIVE_INFINITY;
    const ticketsMs = this.tickets.nextDeadlineMs();
    return this.tickets.blocksLeader ? ticketsMs : Math.min(ticketsMs, soonestMs(this.#parts));
  }

  /** Whether the applied state is current enough to base decisions on. */
  get #mayDecide(): boolean {
    const { replica } = this.#context;
    return !this.#ended && replica.consensus.hasCommittedOwnTerm && !replica.isBehind;
  }

  /** Asserts, also in production, that a node has the same state as this one at the same log index (S5). */
  #compareHash(from: string, report: MemberReport): void {
    const own = this.#context.replica.hashAt(report.appliedIndex);
    assert(own === undefined || own === report.stateHash, 'members agree on the replicated state (S5)', {
      member: from,
      index: report.appliedIndex,
      own,
      theirs: report.stateHash,
    });
  }
}
