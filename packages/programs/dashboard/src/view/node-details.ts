import type { MachineReport } from '@holdfast/client';
import type { FencingView } from './cluster-view.ts';

/** What the panel of a node shows beyond the live view. */
export interface NodeDetails {
  /** Null if the node did not respond, or the user may not ask it. */
  readonly host: Pick<MachineReport, 'version' | 'uptime' | 'watchdog'> | null;
  /** The ids of the fence devices that are configured for the node, by level. */
  readonly levels: readonly (readonly string[])[];
  /** The latest fencing operations against the node, newest first. */
  readonly fencings: FencingView['last'];
}
