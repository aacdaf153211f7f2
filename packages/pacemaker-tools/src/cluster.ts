import type { RevisionedConfiguration } from '@holdfast/model';
import type { AgentResult, AgentRun, FenceResult } from '@holdfast/ports';
import type {
  ApiError,
  ApiRequest,
  ApiResponse,
  AuditRecord,
  MemberReach,
  StatusReport,
} from '@holdfast/protocol';
import { CommandFailure, EXIT } from './command-call.ts';
import type { FenceQuestion } from './fencing/fence-questions.ts';
import { timeText } from './time-text.ts';

/** A machine that the cluster knows. */
export interface ClusterNode {
  readonly name: string;
  readonly online: boolean;
}

/** A change of the configuration, with who made it, by what, and where. */
export interface LastChange {
  /** As the reference prints it, in the time of this machine. */
  readonly time: string;
  readonly user: string;
  readonly client: string;
  readonly origin: string;
}

/** The last change of the configuration in a record. */
export function lastChangeIn(records: readonly AuditRecord[]): LastChange | undefined {
  const record = records.findLast(({ action }) => action === 'configure' || action === 'attribute');
  if (!record) return undefined;
  const [client = ''] = record.reason.split(' ');
  const time = timeText(Math.floor(record.atMs / 1000));
  return { time, user: record.who, client: client || 'holdfast', origin: record.host ?? '' };
}

/** Requests that commands make. A new kind is made known to every cluster: the compiler asks for it. */
export type CommandRequest = Extract<
  ApiRequest,
  {
    kind:
      | 'status'
      | 'preview'
      | 'configuration'
      | 'change'
      | 'attribute'
      | 'siteTicket'
      | 'claim'
      | 'cleanup'
      | 'fail'
      | 'fence'
      | 'confirmFenced';
  }
>;

/** The cluster as one of its members sees it: what commands are answered from. */
export interface Cluster {
  /** The member that answers. */
  readonly self: string;
  /** Its own name: what `cluster-name` is where nobody has set it. */
  readonly name?: string;
  nodes(): readonly ClusterNode[];
  /** As far as this member has applied it. */
  configuration(): RevisionedConfiguration;
  /** Attributes that a member has until its next boot. */
  attributesOf(node: string): Readonly<Record<string, string>>;
  status(): Promise<StatusReport>;
  /** The last change of the configuration. Absent: nobody knows. */
  lastChange?(): LastChange | undefined;
  /** Attributes of the document in a file. Absent, or undefined: a cluster is asked. */
  written?(): Readonly<Record<string, string>> | undefined;
  /** Addresses of the members, and links of the answering one to them. Absent: no daemon is asked. */
  reach?(): Promise<readonly MemberReach[]>;
  /** Runs an agent on the answering member. Absent: a process answers that is not its daemon. */
  runAgent?(run: Omit<AgentRun, 'runId'>): Promise<AgentResult>;
  /** Asks a fence agent something, on the answering member. Absent: the same. */
  askFenceAgent?(question: FenceQuestion): Promise<FenceResult>;
  request(request: CommandRequest): Promise<ApiResponse>;
}

/** The name by which the cluster knows a node; agents may have changed its case. Undefined: nobody has it. */
export function nodeName(cluster: Cluster, text: string): string | undefined {
  const wanted = text.toLowerCase();
  const configured = cluster.configuration().configuration.nodes;
  return [...cluster.nodes(), ...configured].find(({ name }) => name.toLowerCase() === wanted)?.name;
}

/**
 * The number that stands for a node: the one it was configured with, as in an imported configuration, else one made of
 * its name. Agents make registration keys of it, so it never changes.
 */
export function nodeNumber(cluster: Cluster, name: string): string {
  const { nodes } = cluster.configuration().configuration;
  const id = nodes.find((each) => each.name === name)?.id ?? '';
  if (/^[1-9]\d{0,9}$/.test(id)) return id;
  let hash = 0x811c9dc5;
  for (const char of name) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  return String(hash >>> 1 || 1);
}

/** Refuses a call that needs an agent where no daemon answers it. @throws CommandFailure */
export function refuseAgentRun(cluster: Cluster): never {
  if (cluster.written?.())
    throw new CommandFailure(EXIT.usage, 'only a machine of a cluster runs agents, and not a file');
  throw new CommandFailure(EXIT.usage, 'the daemon of this machine answers this to root alone');
}

/** Has the cluster do something. @throws CommandFailure in the words of the cluster, where it does not */
export async function ask(cluster: Cluster, request: CommandRequest): Promise<unknown> {
  const response = await cluster.request(request);
  if (response.ok) return response.value;
  throw failure(response.error);
}

/**
 * Waits until this member has what the others know. Agents read again what they have just written, and write it anew
 * until they find it.
 */
export async function hearOfIt(cluster: Cluster): Promise<void> {
  await ask(cluster, { kind: 'configuration' });
}

/** An error of the cluster as the end of a command. */
export function failure({ code, message, why }: ApiError): CommandFailure {
  const exits: Partial<Record<ApiError['code'], number>> = {
    NO_LEADER: EXIT.disconnected,
    TIMEOUT: EXIT.timeout,
    CONFIG_INVALID: EXIT.config,
  };
  return new CommandFailure(exits[code] ?? EXIT.error, `${message}: ${why}`);
}
