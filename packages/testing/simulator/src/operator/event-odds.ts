import type { Feature } from './site-design.ts';

/** The relative probability of an event, and the cluster feature that it requires. */
export interface EventOdds {
  readonly weight: number;
  readonly needs?: Feature;
  /** The feature with which the event is most dangerous. It triples the weight. */
  readonly worstFeature?: Feature;
}

interface ProcedureOdds extends EventOdds {
  /** The fault that is most harmful to this procedure. It is drawn more often than its weight implies. */
  readonly worstFault?: FaultName;
}

const PROCEDURE_TABLE = {
  'cluster maintenance': { weight: 5 },
  'node maintenance': { weight: 3, worstFeature: 'promotable' },
  'resource maintenance': { weight: 1 },
  unmanage: { weight: 1 },
  shutdown: { weight: 2, worstFeature: '2 nodes', worstFault: 'link cut' },
  'rolling restart': { weight: 1 },
  rename: { weight: 1 },
  delete: { weight: 1 },
  restore: { weight: 1 },
  standby: { weight: 1 },
  move: { weight: 1 },
  'live migration': { weight: 4, needs: 'migratable', worstFault: 'power loss' },
  'remove and rejoin': { weight: 1 },
  'ticket revocation': {
    weight: 2,
    needs: 'ticket',
    worstFeature: 'clone with ticket',
    worstFault: 'fencing outage',
  },
  'ticket expiry': { weight: 3, needs: 'ticket', worstFault: 'restart without quorum' },
  'stop --all': { weight: 2, worstFeature: '3 nodes', worstFault: 'switch restart' },
  'stop --all, node absent': { weight: 2 },
  'stop one by one': { weight: 2 },
  'node fence': { weight: 1 },
  'bad deployment': { weight: 2, needs: 'group' },
  'fatal failure': { weight: 5, needs: 'watchdog only' },
  'remote node': { weight: 1 },
  drain: { weight: 1 },
} satisfies Record<string, ProcedureOdds>;

export type ProcedureName = keyof typeof PROCEDURE_TABLE;
export const PROCEDURE_ODDS: Readonly<Record<ProcedureName, ProcedureOdds>> = PROCEDURE_TABLE;

const FAULT_TABLE = {
  'link cut': { weight: 6 },
  'long cut': { weight: 4, needs: 'watchdog', worstFeature: 'unequal timing' },
  'restart without quorum': { weight: 1 },
  'switch restart': { weight: 2 },
  'power loss': { weight: 3 },
  'daemon crash': { weight: 2 },
  'daemon pause': { weight: 2 },
  blackout: { weight: 1, worstFeature: 'ticket' },
  'service crash': { weight: 1 },
  'fencing outage': { weight: 1 },
  'store stall': { weight: 8, needs: 'witness object' },
  'object deletion': { weight: 4, needs: 'witness object' },
} satisfies Record<string, EventOdds>;

export type FaultName = keyof typeof FAULT_TABLE;
export const FAULT_ODDS: Readonly<Record<FaultName, EventOdds>> = FAULT_TABLE;

/** A procedure and the fault that is injected during it. */
export interface EventPair {
  readonly procedure: ProcedureName;
  readonly fault: FaultName;
  /** The cluster features that the procedure and the fault need. */
  readonly needs: readonly Feature[];
}

/** Returns the pair for a seed's last episode. Consecutive seeds cycle through all pairs, however rare. */
export function assignedPair(seed: number): EventPair {
  const procedures = Object.keys(PROCEDURE_ODDS) as ProcedureName[];
  const faults = Object.keys(FAULT_ODDS) as FaultName[];
  const procedure = procedures[seed % procedures.length]!;
  const fault = faults[Math.floor(seed / procedures.length) % faults.length]!;
  return {
    procedure,
    fault,
    needs: [PROCEDURE_ODDS[procedure], FAULT_ODDS[fault]].flatMap(({ needs }) => needs ?? []),
  };
}
