import type { RevisionedConfiguration } from '@holdfast/model';
import type { ApiRequest, ApiResponse } from './control.ts';
import type { StatusReport } from './status-report.ts';

/** The control API as the parts of a daemon use it, with what their own node can tell them without a request. */
export interface DaemonView {
  /** The name of this node. */
  readonly self: string;
  /** The name of the cluster. */
  readonly name: string;
  nodes(): readonly { readonly name: string; readonly online: boolean }[];
  /** Returns the configuration as far as this node has applied the log. */
  configuration(): RevisionedConfiguration;
  attributesOf(node: string): Readonly<Record<string, string>>;
  status(): Promise<StatusReport>;
  /** Returns the time on which the nodes agree, in epoch milliseconds. */
  timeMs(): number;
  request(request: ApiRequest): Promise<ApiResponse>;
}
