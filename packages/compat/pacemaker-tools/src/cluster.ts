import { type ClusterInformation, type RevisionedConfiguration, resolveNodeName } from '@holdfast/model';
import type { ActionOutcome, ActionRefusal, AgentResult, FenceResult, ReadOnlyRun } from '@holdfast/ports';
import type {
  ApiError,
  ApiRequest,
  ApiResponse,
  AuditRecord,
  LastChange,
  MemberReach,
  StatusReport,
} from '@holdfast/protocol';
import { CommandFailure, EXIT } from './command-call.ts';
import type { FenceQuery } from './fencing/fence-query-runner.ts';
import { timeText } from './time-text.ts';

export interface ClusterNode {
  readonly name: string;
  readonly online: boolean;
}

/** Finds the last configuration change in the audit records. */
export function lastChangeIn(records: readonly AuditRecord[]): LastChange | undefined {
  const record = records.findLast(({ action }) => action === 'configure' || action === 'attribute');
  if (!record) return undefined;
  const [client = ''] = record.reason.split(' ');
  const time = timeText(Math.floor(record.atMs / 1000));
  return { time, user: record.who, client: client || 'holdfast', origin: record.host ?? '' };
}

/** The API requests that the tools make. Adding a kind makes the compiler flag every `Cluster` that lacks it. */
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

export type ResourceAction = Omit<Extract<ApiRequest, { kind: 'resourceAction' }>, 'kind'>;

/** Describes why a node has refused an action on a resource. */
export const ACTION_REFUSALS: Readonly<Record<ActionRefusal, string>> = {
  noLease: 'the node has no quorum, or has not finished its probes',
  notRunning: 'it is not running there',
  active: 'the cluster claims it is already active',
  busy: 'the cluster is probing, starting, stopping or moving it',
  notGranted: 'the cluster has not assigned it to the node',
  ownedElsewhere: 'it may be active on another node',
  inUse: 'the cluster manages a resource of this name',
};

/** One node's view of the cluster, against which the tools run. */
export interface Cluster {
  readonly self: string;
  /** The cluster's own name, used as the default of the `cluster-name` option. */
  readonly name?: string;
  nodes(): readonly ClusterNode[];
  /** Returns the configuration as far as this node has applied the log. */
  configuration(): RevisionedConfiguration;
  attributesOf(node: string): Readonly<Record<string, string>>;
  /** Returns this node's transient attributes as the log has them. Available only inside the daemon. */
  replicatedAttributes?(): Readonly<Record<string, string>>;
  status(): Promise<StatusReport>;
  /** Returns the time on which the nodes agree, in epoch milliseconds. Absent without a daemon. */
  timeMs?(): number;
  lastChange?(): LastChange | undefined;
  /** Returns the root attributes of the CIB if it comes from a file. Undefined for a live cluster. */
  fileHeader?(): Readonly<Record<string, string>> | undefined;
  /** Returns the last known state if there is no leader. Available only to callers that report its age. */
  staleState?(): ClusterInformation | undefined;
  /** Returns whether ACLs hide a part of the cluster from the caller, so that a missing node may still exist. */
  isFiltered?(): boolean;
  /** Returns each node's addresses and the state of the local links to it. Absent without a daemon. */
  reach?(): Promise<readonly MemberReach[]>;
  /** Sends a request to another node's daemon and returns whether it responded. Available only inside the daemon. */
  ping?(node: string, timeoutMs: number): Promise<boolean>;
  /** Runs an agent action that changes nothing on the local node. Available only inside the daemon. */
  readonly runAgent?: (run: ReadOnlyRun) => Promise<AgentResult>;
  /** Has the node core run any other action. Available only inside the daemon. */
  readonly changeResource?: (action: ResourceAction) => Promise<ActionOutcome>;
  /** Runs a read-only fence agent action on the local node. Available only inside the daemon. */
  queryFenceAgent?(query: FenceQuery): Promise<FenceResult>;
  request(request: CommandRequest): Promise<ApiResponse>;
}

/** Returns a node's canonical name, which agents may give in another case or with a domain. */
export function nodeName(cluster: Cluster, text: string): string | undefined {
  const configured = cluster.configuration().configuration.nodes;
  const names = [...cluster.nodes(), ...configured].map(({ name }) => name);
  return resolveNodeName(names, text);
}

/**
 * Returns a node's numeric id: the configured one, as in an imported configuration, or else a hash of its name. It must
 * never change, because agents derive registration keys from it.
 */
export function nodeNumber(cluster: Pick<Cluster, 'configuration'>, name: string): string {
  const { nodes } = cluster.configuration().configuration;
  const id = nodes.find((each) => each.name === name)?.id ?? '';
  return /^[1-9]\d{0,9}$/.test(id) ? id : nameHash(name);
}

/** Returns a positive 31-bit number for a node name (FNV-1a). Keys on shared disks contain it, so never change it. */
export function nameHash(name: string): string {
  let hash = 0x811c9dc5;
  for (const char of name) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  return String(hash >>> 1 || 1);
}

/** Refuses a call that needs to run an agent but is not being handled by the daemon. @throws CommandFailure */
export function refuseAgentRun(cluster: Cluster): never {
  if (cluster.fileHeader?.())
    throw new CommandFailure(EXIT.usage, 'running an agent requires a live cluster node, not a CIB file');
  throw new CommandFailure(EXIT.usage, 'this command requires root privileges and the local daemon');
}

/**
 * Refuses to report on nodes whose state ACLs hide, because their resources would appear to be stopped.
 * @param node the node that must be readable; any node if omitted @throws CommandFailure
 */
export function requireNodeState(cluster: Cluster, node?: string): void {
  if (!cluster.isFiltered?.() || cluster.nodes().some(({ name }) => name === (node ?? name))) return;
  const subject = node === undefined ? 'the status section' : `the state of node ${node}`;
  throw new CommandFailure(EXIT.notAllowed, `Permission denied: requires read access to ${subject}`);
}

/** Sends a request to the cluster and returns the result. @throws CommandFailure with the cluster's error */
export async function sendRequest(cluster: Cluster, request: CommandRequest): Promise<unknown> {
  const response = await cluster.request(request);
  if (response.ok) return response.value;
  throw failure(response.error);
}

/** Waits until this node has applied all committed changes. Agents rewrite a value until they read it back. */
export async function readBarrier(cluster: Cluster): Promise<void> {
  await sendRequest(cluster, { kind: 'configuration' });
}

/** Converts an API error to a command failure with the matching Pacemaker exit code. */
export function failure({ code, message, why, action, details }: ApiError): CommandFailure {
  const exits: Partial<Record<ApiError['code'], number>> = {
    ACCESS_DENIED: EXIT.notAllowed,
    NO_LEADER: EXIT.notConnected,
    TIMEOUT: EXIT.timeout,
    CONFIG_INVALID: EXIT.configuration,
  };
  const remedy = details?.diagnosis === undefined ? '' : ` ${action}`;
  return new CommandFailure(exits[code] ?? EXIT.error, `${message}: ${why}${remedy}`);
}
