import type { AgentRun, StoredEntry, StoreOperation } from '@holdfast/ports';
import type { Envelope } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { ClusterDesign } from '../workload/cluster-design.ts';
import { DATABASE, PROMOTED_DATABASE } from '../workload/extras.ts';
import type { SimulatedHost } from '../world/host.ts';
import type { Finding, Report } from './finding.ts';
import { NeedlessStopChecker } from './l3-needless-stop.ts';
import { TransitionRateChecker } from './l5-transition-rate.ts';
import { ProgressChecker } from './l14-progress.ts';
import { LeaderKnowledge } from './leader-knowledge.ts';
import { Removals } from './removals.ts';
import { ExclusiveChecker } from './s1-exclusive.ts';
import { FenceBeforeRecoverChecker } from './s2-fence-before-recover.ts';
import { AcknowledgedWritesChecker } from './s3-acknowledged-survives.ts';
import { StatusAgeChecker } from './s4-status-age.ts';
import { LogChecker } from './s5-log.ts';
import { StateChecker } from './s5-state.ts';
import { OneLeaderChecker } from './s6-one-leader.ts';
import { type CommandStamp, StaleCommandChecker } from './s6-stale-command.ts';
import { OrderChecker } from './s7-order.ts';
import { LosingSideChecker } from './s8-losing-side.ts';
import { QuorumChecker } from './s8-quorum.ts';
import { ZeroAuthorityChecker } from './s9-zero-authority.ts';
import { ConfirmationChecker } from './s10-confirmation.ts';
import { DlmChecker } from './s26-dlm.ts';

/** Operations whose success means that the resource is active. */
const FINDS_ACTIVE: ReadonlySet<string> = new Set(['monitor', 'start', 'migrate_from']);

/** All invariant checkers of a simulation. Dispatches events to them and collects their findings. */
export class Checkers {
  readonly findings: Finding[] = [];
  readonly exclusive: ExclusiveChecker;
  readonly recovery: FenceBeforeRecoverChecker;
  readonly writes: AcknowledgedWritesChecker;
  readonly log: LogChecker;
  readonly states: StateChecker;
  readonly leaders: OneLeaderChecker;
  readonly order: OrderChecker;
  readonly quorum: QuorumChecker;
  readonly authority: ZeroAuthorityChecker;
  readonly losing: LosingSideChecker;
  readonly obedience: StaleCommandChecker;
  readonly confirmations: ConfirmationChecker;
  readonly needless: NeedlessStopChecker;
  readonly removals = new Removals();
  readonly labels: StatusAgeChecker;
  readonly transitions: TransitionRateChecker;
  readonly progress: ProgressChecker;
  readonly dlm: DlmChecker;
  readonly #knowledge: LeaderKnowledge;
  readonly #livingIncarnation: (host: string) => number | undefined;
  readonly #now: () => number;
  readonly #design: ClusterDesign;
  /** The number of nodes on which the design allows each limited service or promoted role. */
  readonly #limits: ReadonlyMap<string, number>;

  constructor(options: {
    design: ClusterDesign;
    now: () => number;
    livingIncarnation: (host: string) => number | undefined;
    /** Returns the peer id of the machine that currently has this node name. */
    identityOf: (host: string) => string | undefined;
    /** Returns the number of a host's current boot, or undefined while it is off. */
    bootOf: (host: string) => number | undefined;
  }) {
    this.#now = options.now;
    this.#design = options.design;
    const once = [...options.design.exclusive, PROMOTED_DATABASE].map((each) => [each, 1] as const);
    this.#limits = new Map([...once, ...(options.design.limits ?? [])]);
    this.#livingIncarnation = options.livingIncarnation;
    this.#knowledge = new LeaderKnowledge({ leaveAlone: !options.design.fencing });
    const report: Report = (checker, message) => {
      this.findings.push({ checker, atMs: this.#now(), message });
    };
    this.exclusive = new ExclusiveChecker(report);
    this.recovery = new FenceBeforeRecoverChecker(report);
    this.writes = new AcknowledgedWritesChecker(report);
    this.log = new LogChecker(report, (entry) => this.#committed(entry));
    this.states = new StateChecker(report);
    this.leaders = new OneLeaderChecker(report);
    this.needless = new NeedlessStopChecker(report);
    this.labels = new StatusAgeChecker(report);
    this.transitions = new TransitionRateChecker(report);
    this.progress = new ProgressChecker(report);
    this.dlm = new DlmChecker(report);
    this.order = new OrderChecker({
      dependencies: options.design.dependencies,
      isActive: (resource) => this.exclusive.hostsOf(resource).length > 0,
      mayBelieve: (leader, resource) => this.#knowledge.mayBelieve(leader, resource),
      report,
    });
    this.quorum = new QuorumChecker(report);
    this.authority = new ZeroAuthorityChecker(report);
    this.losing = new LosingSideChecker(report, options.design.toleranceMs);
    this.obedience = new StaleCommandChecker(report);
    this.confirmations = new ConfirmationChecker({
      livingIncarnation: options.livingIncarnation,
      identityOf: options.identityOf,
      bootOf: options.bootOf,
      servicesOn: (host) =>
        this.exclusive.servicesOn(host).filter((each) => !this.#design.available?.has(each)),
      report,
    });
  }

  /** Reports a violation outside the numbered invariants, such as an exception or a wrong final state. */
  report(checker: string, message: string): void {
    this.findings.push({ checker, atMs: this.#now(), message });
  }

  expect(holds: boolean, checker: string, message: string): void {
    if (!holds) this.report(checker, message);
  }

  started(host: string, resource: string): void {
    // Dynamically configured resources are named `TYPE@LOCATION` and are exclusive too.
    const limit = resource.includes('@') ? 1 : (this.#limits.get(resource) ?? Number.POSITIVE_INFINITY);
    this.exclusive.started(host, resource, this.#now(), limit);
  }

  stopped(host: string, resource: string): void {
    this.exclusive.stopped(host, resource);
  }

  /** Called when a monitor finds an instance that an agent had falsely reported as stopped. */
  found(host: string, resource: string): void {
    this.exclusive.found(host, resource, this.#now());
  }

  sent(from: string, to: string, { parts }: Envelope): void {
    for (const part of parts) {
      if (part.kind === 'report') this.#knowledge.reportSent(from, part, this.#now());
      if (part.kind !== 'command' || part.action.operation !== 'start') continue;
      const resource = part.action.resource?.id ?? '';
      this.order.startOrdered(from, resource, commandId(to, resource, part.token));
    }
  }

  delivered(host: SimulatedHost, from: string, { parts }: Envelope): void {
    for (const part of parts) {
      if (part.kind === 'report') this.#knowledge.reportReceived(host.name, from, part);
      else if (part.kind === 'command' || part.kind === 'barrier') this.obedience.delivered(host, part);
      if (part.kind !== 'command' || part.action.operation !== 'stop') continue;
      const { token, action } = part;
      const order = `${token.term}.${token.transition}.${action.id}`;
      this.needless.stopOrdered(host.name, host.generation, action.resource?.id ?? '', order);
    }
  }

  commanded(host: SimulatedHost, run: AgentRun): void {
    if (this.#design.available?.has(run.resource)) return;
    if (run.operation === 'stop') this.needless.stops(host.name, host.generation, run, this.#now());
    const arrives = run.operation === 'migrate_from';
    const promotes = run.operation === 'promote';
    const subject = promotes ? PROMOTED_DATABASE : run.resource;
    const limit = this.#limits.get(subject);
    if ((run.operation !== 'start' && !arrives && !promotes) || limit === undefined) return;
    // Check the commits of the current step first: its outputs, such as this agent run, precede the `stepped` call.
    this.stepped(host);
    const now = this.#now();
    // Unsafe recovery needs no fencing confirmation, so S2 is not checked for it. S1 still is.
    if (this.#design.shape !== 'unsafe')
      this.recovery.startCommanded(host.name, host.generation, subject, limit);
    // A node puts back a virtual IP, or restarts what it owns, without an order (rule 15). S1 and S2 still apply.
    if (run.attributes.CRM_meta_restore === 'true' || run.attributes.CRM_meta_in_place === 'true') return;
    // During a live migration the service and its dependencies stay active, so there is no order to check.
    if (!arrives && !promotes) this.#checkOrder(host, run);
    this.quorum.acts(host.name, `${run.operation} of ${run.resource}`, now);
    const incarnation = host.node?.inspect().incarnation ?? 0;
    this.authority.startCommanded(host.name, incarnation, subject);
    // A run by hand, the only kind whose output is captured, executes no leader's command, so S6 has no term to compare.
    // It still needs quorum, a lease and a grant, which are checked above.
    if (!run.isWatched) this.obedience.executed(host.name, host.generation, run);
    this.losing.startCommanded(host.name, host.generation, subject);
  }

  #checkOrder({ name, generation }: SimulatedHost, run: AgentRun): void {
    const mark = this.obedience.commandFor(name, generation, run);
    this.order.startCommanded(name, run.resource, mark && commandId(name, run.resource, mark));
  }

  /** Records an agent result as the executor saw it: evidence that an instance is stopped or running. */
  agentReturned(host: string, run: AgentRun, rcCode: number): void {
    const saysActive = rcCode === 0 && FINDS_ACTIVE.has(run.operation);
    const incarnation = this.#livingIncarnation(host) ?? 0;
    if (run.operation !== 'meta-data')
      this.#knowledge.recordResult(host, run.resource, { saysActive, incarnation, atMs: this.#now() });
    const stopped = (run.operation === 'stop' || run.operation === 'migrate_to') && rcCode === 0;
    const foundStopped = run.operation === 'monitor' && rcCode === 7;
    if (run.operation !== 'meta-data')
      this.needless.returned(host, run.resource, foundStopped && run.intervalMs === 0);
    if (stopped || foundStopped) this.recovery.foundStopped(host, run.resource);
    const demoted = (run.operation === 'demote' || run.operation === 'monitor') && rcCode === 0;
    if (run.resource === DATABASE && (stopped || foundStopped || demoted))
      this.recovery.foundStopped(host, PROMOTED_DATABASE);
  }

  /** Called after each step of a node's core. */
  stepped(host: SimulatedHost): void {
    const view = host.node?.inspect();
    if (!view) return;
    const { commitIndex, appliedIndex } = view;
    const seen = host.seen;
    if (commitIndex !== seen.commitIndex || appliedIndex !== seen.appliedIndex) {
      if (appliedIndex !== seen.appliedIndex) {
        this.labels.applied(host.name, appliedIndex, this.#now());
        this.states.applied(view);
      }
      seen.commitIndex = commitIndex;
      seen.appliedIndex = appliedIndex;
      this.log.commit(host.name, commitIndex);
      this.log.state(host.name, appliedIndex, view.stateHash);
    }
    if (view.role !== 'leader' || view.term === seen.leaderTerm) return;
    seen.leaderTerm = view.term;
    this.leaders.leads(host.name, view.term);
    this.obedience.leads(host.name, host.generation);
    this.needless.leads(host.name, host.generation);
  }

  /** Compares the states of all running nodes, whether or not their index is sampled. */
  compareStates(hosts: Iterable<SimulatedHost>): void {
    for (const { node } of hosts) if (node) this.states.compare(node.inspect());
  }

  synced(host: string, batch: readonly StoreOperation[]): void {
    for (const operation of batch) {
      if (operation.op !== 'put' || operation.key !== 'consensus/vote') continue;
      this.log.term(host, (operation.value as { readonly term: number }).term);
    }
  }

  #committed(entry: StoredEntry): void {
    if (entry.kind !== 'command') return;
    const { commands } = entry.payload as { commands: readonly ReplicatedCommand[] };
    for (const command of commands) {
      this.#knowledge.committed(command);
      this.dlm.committed(command);
      if (command.kind === 'admit') {
        this.authority.admit(command.node, command.incarnation);
        this.confirmations.admitted(command.node, command.incarnation);
      }
      if (command.kind === 'proof') this.confirmations.committed(command);
      if (command.kind === 'lost') this.removals.lost(command.node, this.#now());
    }
  }
}

function commandId(host: string, resource: string, { term, transition }: CommandStamp): string {
  return `${host} ${resource} ${term}.${transition}`;
}
