import type { RevisionedConfiguration } from '@holdfast/model';
import type { NodeInput, NodeInspection, NodeOutput } from '@holdfast/node';
import type { AuditRecord, MemberTiming, PageAuthority, PageToken } from '@holdfast/protocol';

/** The interface of `ClusterNode` that the daemon drives. */
export interface NodeCore {
  step(input: NodeInput): readonly NodeOutput[];
  /** Returns when the next tick is due, on the inputs' `nowMs` clock; null if none is needed. */
  nextDeadlineMs(): number | null;
  inspect(): NodeInspection;
  /** Returns the configuration as applied by this node; undefined before it has started. */
  configuration?(): RevisionedConfiguration | undefined;
  /** Returns the audit trail, oldest first. */
  audits?(): readonly AuditRecord[];
  pageTokens?(): readonly PageToken[];
  pageAuthority?(): PageAuthority | undefined;
  nodes?(): readonly { readonly name: string; readonly online: boolean }[];
  /** Returns whether the heartbeats of a peer have stopped arriving on a link. */
  isLinkSilent?(peer: string, link: number): boolean;
  /** Returns the timing that the failure detector uses now; undefined before the node has started. */
  detectorTiming?(): MemberTiming | undefined;
  /** Returns a node's transient attributes, as last received by this node. */
  attributesOf?(node: string, isReplicated?: boolean): Readonly<Record<string, string>>;
}
