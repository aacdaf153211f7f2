import type { MemberTiming } from './member-timing.ts';
import type { UnitRisk } from './unit-risk.ts';
import type { WatchdogDevice } from './watchdogs.ts';

/** Body of POST /v1/init. */
export interface InitRequest {
  /** Name of the new cluster. */
  readonly clusterName: string;
}

/** Body of POST /v1/join. */
export interface JoinByTokenRequest {
  readonly token: string;
}

/** Body of POST /v1/token. Defaults: a voter that runs resources, valid for 3,600,000 ms. */
export interface TokenRequest {
  /** If set, only a node with this name may use the token. */
  readonly name?: string;
  readonly voter?: boolean;
  readonly witness?: boolean;
  readonly validMs?: number;
  /** Number of nodes that may join with the token. @default 1 */
  readonly machines?: number;
  readonly origin: string;
}

/** Limits of a join token: the number of nodes that may use it, and its validity in minutes (one week). */
export const TOKEN_LIMITS = { machines: 1000, minutes: 7 * 24 * 60 } as const;

/** Response of POST /v1/token. */
export interface TokenAnswer {
  /** The argument for `holdfast cluster join`. */
  readonly token: string;
  /** Epoch milliseconds. */
  readonly expiresAtMs: number;
}

/** Body of POST /v1/recover. */
export interface RecoverRequest {
  /** The node that continues alone; must be the one that receives the request. */
  readonly survivor: string;
  /** The operator who decided this, stored with `reason` in the audit record (S11). */
  readonly operator: string;
  readonly reason: string;
}

/** Response of GET /v1/daemon: the state of one daemon, available even without a cluster. */
export interface DaemonReport {
  readonly name: string;
  readonly version: string;
  readonly pid: number;
  readonly peerId: string;
  /** `waiting`: not in a cluster. `starting`: in one, awaiting an address. `stopping`: leaving or exiting. */
  readonly state: 'waiting' | 'starting' | 'member' | 'stopping';
  readonly clusterName: string | null;
  readonly clusterUuid: string | null;
  readonly startedAtMs: number;
  readonly addresses: readonly string[];
  /** Directory of the helper commands that agents call, accessible to root. */
  readonly commands?: string;
  /** Whether POST /v1/development is enabled. */
  readonly development: boolean;
  /** Connectivity to all nodes, including this one. Absent outside a cluster. */
  readonly reach?: readonly MemberReach[];
  /** The time on which the nodes agree, in epoch milliseconds. */
  readonly clusterTimeMs?: number;
  /** The failure detector timing with which the daemon runs. */
  readonly timing?: MemberTiming;
}

/** The addresses of a node and the state of the reporting daemon's links to it. */
export interface MemberReach {
  readonly name: string;
  /** `host:port` by link number. */
  readonly addresses: readonly string[];
  /** Whether each link is up, by link number; empty for the reporting node itself. */
  readonly connected: readonly boolean[];
  /** Set if the two nodes keep no links, because neither has a vote. */
  readonly indirect?: true;
}

/** Protocol on which a non-voter has a voter pass a request on to another non-voter. */
export const RELAY_PROTOCOL = '/holdfast/relay/1';

/** Body of POST /v1/agents: names like `ocf:heartbeat:IPaddr2` or `systemd:nginx`. */
export interface AgentsRequest {
  readonly agents: readonly string[];
  /** Whether to return metadata too, querying other nodes for agents missing here. @default false */
  readonly describe?: boolean;
  /** Whether every node is to run the agents' metadata action again, and report `unreadable`. @default false */
  readonly check?: boolean;
}

/** Response of POST /v1/agents: the requested agents that are not installed on the responding host. */
export interface AgentsReport {
  readonly node: string;
  readonly missing: readonly string[];
  /** With `describe`: the `ocf` and `stonith` agents that are installed on any node. */
  readonly descriptions?: readonly AgentDescription[];
  /** With `describe`, if agents are missing: all agents on this host, for suggesting corrections. */
  readonly installed?: readonly string[];
  /** With `describe` or `check`: the nodes that did not respond, whose installed agents are therefore unknown. */
  readonly unheard?: readonly string[];
  /** With `describe` or `check`: the agents whose metadata cannot be read. */
  readonly unreadable?: readonly UnreadableAgent[];
}

/** An agent whose file exists on a node, but yields no valid metadata there. */
export interface UnreadableAgent {
  readonly agent: string;
  readonly node: string;
  /** The cause, with the agent's own error. */
  readonly problem: string;
  /** Whether the agent cannot run at all. If false, it was slow or printed no valid metadata, and may still work. */
  readonly cannotRun: boolean;
}

/** Metadata of an installed agent. */
export interface AgentDescription {
  readonly agent: string;
  /** The metadata as XML (OCF resource agent API); null if the agent prints none. */
  readonly metadata: string | null;
  /** The parameters and actions that the agent's code uses, whether or not its metadata lists them. */
  readonly reads: readonly string[];
}

/** Body of POST /v1/alert-test. */
export interface AlertTestRequest {
  /** Id of an alert. @default all */
  readonly alert?: string;
}

/** The result of sending a test alert to one recipient. */
export interface AlertTest {
  readonly alert: string;
  /** The recipient; for a URL only its server, as the rest may be secret. Null if the alert has none. */
  readonly recipient: string | null;
  /** The reason that delivery failed; null on success. */
  readonly problem: string | null;
  readonly tookMs: number;
}

/** Body of POST /v1/machines: the agents that every host should have. */
export interface MachinesRequest {
  readonly agents: readonly string[];
}

/** Response of POST /v1/machines: host information that is in neither the log nor the status. */
export interface MachinesReport {
  /** Sorted by name, including the responding node. */
  readonly machines: readonly MachineReport[];
  /** Nodes that did not respond, because they are unreachable. */
  readonly unheard: readonly string[];
}

/** Information that a node reports about its host. */
export interface MachineFacts {
  readonly node: string;
  /** The version of the node's daemon. */
  readonly version: string;
  /** The host's wall clock in epoch milliseconds. */
  readonly wallMs: number;
  /** How long the host and its daemon have been running. */
  readonly uptime?: { readonly hostMs: number; readonly daemonMs: number };
  /** The requested agents that are not installed on the host. */
  readonly missing: readonly string[];
  /** What could start the requested agents' units outside the cluster; absent if unknown. */
  readonly unitRisks?: readonly UnitRisk[];
  /** The persistence settings that Redis resources lack here; absent if none. */
  readonly redisRisks?: readonly {
    readonly resource: string;
    readonly kind: 'appendonly' | 'appendfsync' | 'unreadable';
  }[];
  /** The links on which the node often misses heartbeats of a peer. */
  readonly lossyLinks?: readonly { readonly peer: string; readonly link: number }[];
  /** The watchdog that the node's settings name or `fencing-watchdog` selects, and whether it exists. */
  readonly watchdog: { readonly device: string; readonly present: boolean } | null;
  /** The watchdogs among which the node can choose. Absent before 0.14.0. */
  readonly watchdogs?: readonly WatchdogDevice[];
  /** Changes with each boot of the host. Absent before 0.14.0. */
  readonly bootId?: string;
  /** The host's firewall manager; null if no known one is in use. */
  readonly firewall: 'firewalld' | 'ufw' | null;
  /** The daemon's SELinux domain, such as `init_t`; absent without SELinux, and up to version 0.12.0. */
  readonly selinux?: { readonly domain: string; readonly isEnforcing: boolean };
  /** The cloud or hypervisor that the host's firmware names, and the tolerance that its pauses need in milliseconds. */
  readonly platform?: { readonly name: string; readonly toleranceMs: number };
  /** `host:port` of the node's dashboard; absent if it has none. */
  readonly dashboard?: string;
  /** The node's failure detector timing. */
  readonly timing?: MemberTiming;
  /** The host's IPv4 addresses, and whether a cluster link uses each. */
  readonly addresses?: readonly { readonly cidr: string; readonly isLink: boolean }[];
  /** The addresses in the node's settings, if the cluster contacts it at others. */
  readonly unrecordedAddresses?: readonly string[];
  /** The nodes whose datagrams do not arrive on some link. */
  readonly noDatagramsFrom?: readonly string[];
  /** The peers that small packets of this node reach, but not those that fill its MTU. Absent before 0.13.0. */
  readonly noLargePacketsTo?: readonly string[];
  /** The state of the secrets that the configuration refers to; absent unless requested. */
  readonly secrets?: SecretsReport;
  /** The report of a database's agent on the host's data; absent unless requested. */
  readonly data?: string;
}

/** The result of reading, on one host, the secrets that the configuration refers to. */
export interface SecretsReport {
  /** The number of references that were checked. */
  readonly references: number;
  readonly findings: readonly SecretFinding[];
}

/** A secret that a host cannot use, that other users of the host have access to, or that has white space at an end. */
export interface SecretFinding {
  /** The resource, alert or set of cluster options that refers to the secret. */
  readonly owner: string;
  readonly parameter: string;
  /** Whether only nodes that run resources need the secret. */
  readonly isOfResource: boolean;
  readonly kind: 'unavailable' | 'exposed' | 'padded';
  /** A sentence that names the file. */
  readonly text: string;
}

/** A node's `MachineFacts`, with its clock offset as measured by the responding node. */
export interface MachineReport extends MachineFacts {
  /** How far this host's clock is ahead of the responding node's. Milliseconds. */
  readonly clockAheadMs: number;
  /** Maximum error of `clockAheadMs`: half the round-trip time. Milliseconds. */
  readonly clockErrorMs: number;
}

/** Body of POST /v1/development: the nodes whose frames this daemon drops, in both directions. */
export interface DevelopmentRequest {
  readonly dropPeers: readonly string[];
}
