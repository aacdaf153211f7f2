import type { Configuration } from '../configuration/configuration.ts';
import type { MonitorAdvice } from '../configuration/default-monitors.ts';
import type { ClusterStatus } from './cluster-status.ts';

/** A whole CIB: header attributes, configuration and status. The policy engine's input. */
export interface ClusterInformation {
  /** Attributes of `cib`: validate-with, epoch, have-quorum, dc-uuid, execution-date, ... */
  readonly header: Readonly<Record<string, string>>;
  readonly configuration: Configuration;
  readonly status: ClusterStatus;
  /** Offset of local time from UTC on the scheduling node, in seconds. Applies to dates without a zone. @default 0 */
  readonly utcOffsetSeconds?: number;
  /** Set if a dependent's preference or capacity must not keep a related resource down, as it can in Pacemaker. */
  readonly avoidsNeedlessStops?: true;
  /** The monitors that agents recommend, by agent. They apply to the roles for which a resource defines none. */
  readonly monitorAdvice?: Readonly<Record<string, MonitorAdvice>>;
}
