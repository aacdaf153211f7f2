import type { CopyReport as DatabaseReport } from '@holdfast/model';
import type { CopyReport, NodeReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import { isStreaming, type PatroniDocument, patroniDocument } from './patroni-document.ts';
import type { AskedRole, ServiceQuestion } from './service-question.ts';

/** How far a copy of a replicated database has got, as its agent says. */
export interface Replication {
  /** Null: nobody knows. */
  readonly lagBytes: number | null;
  /** True if a commit waits for this copy. */
  readonly synchronous: boolean;
  /** The agent's report, from which the other fields are derived. */
  readonly report?: DatabaseReport;
}

/** Facts of one moment that answers are made of. */
export interface ServiceView {
  readonly status: StatusReport;
  /** Undefined: its agent says nothing of the kind. */
  replicationOf(resource: string): Replication | undefined;
}

/**
 * Answer to a balancer. `up`: send clients here; `drain`: leave those here that are, the cluster will stop or move it;
 * `down`: send nobody; `unclear`: the question has no answer.
 */
export interface ServiceAnswer {
  readonly state: 'up' | 'drain' | 'down' | 'unclear';
  /** One line in words. */
  readonly text: string;
  /** Resource that was meant. */
  readonly resource?: string;
  readonly role?: CopyReport['role'];
  readonly lagBytes?: number | null;
  /** The body of the HTTP response, in place of this answer. */
  readonly document?: PatroniDocument;
}

/** The answer to `/liveness`, which asks only whether the daemon responds. */
export const ALIVE: ServiceAnswer = { state: 'up', text: 'the daemon responds' };

/** Roles of a copy that clients may use. On its way to another role a copy serves nobody. */
const SERVING: ReadonlySet<string> = new Set(['Started', 'Promoted', 'Unpromoted']);

/** Answers for the member that gave the status, from what that member knows. */
export function answerBalancer(view: ServiceView, question: ServiceQuestion): ServiceAnswer {
  const { status } = view;
  const { probe, ...rest } = question;
  // A resource with the name of a probe keeps its path.
  if (probe && question.resource === undefined && typeof resourcesCalled(status, probe) !== 'string')
    return answerBalancer(view, { ...rest, resource: probe });
  if (probe === 'liveness') return ALIVE;
  const node = status.nodes.find(({ name }) => name === status.answeredBy);
  if (!node) return { state: 'down', text: 'this member does not know itself yet' };
  if (question.resource === undefined && question.role === undefined && !probe) return answerMachine(node);
  const asked =
    question.resource === undefined ? soleReplicated(status) : resourcesCalled(status, question.resource);
  if (typeof asked === 'string') return { state: 'unclear', text: asked };
  if (probe === 'patroni') return answerPatroni(view, asked);
  const copies = asked.map((resource) => ({ resource, copy: copyOn(resource, status.answeredBy) }));
  const answers = copies.map(({ resource, copy }) => answerCopy({ view, node, question, resource, copy }));
  // Of a group or a bundle the worst counts: clients need all of it.
  return answers.reduce((worst, each) =>
    RANK.indexOf(each.state) > RANK.indexOf(worst.state) ? each : worst,
  );
}

const RANK: readonly ServiceAnswer['state'][] = ['up', 'drain', 'down', 'unclear'];

/** Patroni answers this path with 200 whatever the state of the database is. */
function answerPatroni(view: ServiceView, resources: readonly ResourceReport[]): ServiceAnswer {
  const resource = resources.find(({ id }) => view.replicationOf(id)) ?? resources[0]!;
  const node = view.status.answeredBy;
  const report = view.replicationOf(resource.id)?.report;
  const document = patroniDocument({ resource, node, copy: copyOn(resource, node), report });
  return { state: 'up', text: `${resource.id} is ${document.state}`, document };
}

function answerMachine(node: NodeReport): ServiceAnswer {
  const { state, maintenance } = node;
  if (isStandby(node)) return { state: 'drain', text: 'standby' };
  if (state === 'online' || maintenance) return { state: 'up', text: 'online' };
  return { state: 'down', text: state };
}

/** True if the machine hosts nothing, by somebody's word or after a failure. */
function isStandby({ standby, standbyOnFail }: NodeReport): boolean {
  return standby || standbyOnFail === true;
}

interface CopyQuestion {
  readonly view: ServiceView;
  readonly node: NodeReport;
  readonly question: ServiceQuestion;
  readonly resource: ResourceReport;
  readonly copy: Pick<CopyReport, 'role' | 'failed' | 'removed'> | undefined;
}

function answerCopy({ view, node, question, resource, copy }: CopyQuestion): ServiceAnswer {
  const { id: name } = resource;
  if (!copy || !SERVING.has(copy.role)) {
    const text = copy ? `${name} is ${copy.role.toLowerCase()}` : `${name} does not run here`;
    return { state: 'down', text, resource: name, ...(copy && { role: copy.role }) };
  }
  const replication = view.replicationOf(name);
  const known = {
    resource: name,
    role: copy.role,
    ...(replication && { lagBytes: replication.lagBytes }),
  };
  if (copy.failed) return { ...known, state: 'down', text: `${name} has failed` };
  const refusal = refusedRole(copy.role, question, replication);
  if (refusal) return { ...known, state: 'down', text: `${name} ${refusal}` };
  // In maintenance the cluster moves nothing, whatever it may have been told before.
  const isUnwanted = resource.disabled || resource.removed === true || copy.removed === true;
  const leaves = resource.managed && !resource.maintenance && (isUnwanted || isStandby(node));
  if (leaves) return { ...known, state: 'drain', text: `${name} is about to stop here` };
  return { ...known, state: 'up', text: `${name} is ${copy.role.toLowerCase()}` };
}

/** Reason why a copy is not what was asked for, in words that follow its name. */
function refusedRole(
  role: CopyReport['role'],
  { role: asked, probe, mostLagBytes }: ServiceQuestion,
  replication: Replication | undefined,
): string | undefined {
  const promoted = role === 'Promoted';
  const synchronous = !promoted && replication?.synchronous === true;
  const fits: Readonly<Record<AskedRole, boolean>> = {
    running: true,
    any: true,
    primary: promoted,
    replica: role === 'Unpromoted',
    synchronous,
    'primary-or-synchronous': promoted || synchronous,
    asynchronous: role === 'Unpromoted' && replication?.synchronous === false,
  };
  if (asked !== undefined && !fits[asked]) return `is ${role.toLowerCase()}`;
  const report = replication?.report;
  if (probe === 'readiness' && !promoted && report && !isStreaming(report))
    return 'does not stream from a primary';
  if (mostLagBytes === undefined || promoted) return undefined;
  if (replication === undefined || replication.lagBytes === null) return 'does not say how far it is behind';
  return replication.lagBytes > mostLagBytes ? `is ${replication.lagBytes} bytes behind` : undefined;
}

/** The one resource with a promoted role, for questions that name none; else what is wrong with the question. */
function soleReplicated({ resources }: StatusReport): ResourceReport[] | string {
  const found = resources.filter((each) =>
    each.copies?.some(({ role }) => role === 'Promoted' || role === 'Unpromoted'),
  );
  if (found.length === 1) return found;
  if (found.length === 0) return 'no resource has a promoted role';
  return `name the resource: ${found.map(({ id }) => `/${id}/primary`).join(', ')}`;
}

/** Those of a name, or all that a group, clone or bundle of that name has. */
function resourcesCalled({ resources }: StatusReport, name: string): ResourceReport[] | string {
  const found = resources.filter(({ id, parents }) => id === name || parents.includes(name));
  return found.length > 0 ? found : `there is no resource ${name}`;
}

/** The most useful copy on a node: a clone may have several there. */
function copyOn({ copies, nodes, role, failed }: ResourceReport, node: string): CopyQuestion['copy'] {
  if (copies === undefined) return nodes.includes(node) ? { role, failed } : undefined;
  const here = copies.filter((each) => each.node === node);
  return (
    here.find((each) => each.role === 'Promoted') ?? here.find(({ role }) => SERVING.has(role)) ?? here[0]
  );
}
