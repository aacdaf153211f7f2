import type { DeviceLevel, FenceStep } from '@holdfast/fencing';
import type { Configuration, ConfigurationFacts, GraphAction, ResourceHistory } from '@holdfast/model';
import type { FenceReport, UnreachedDevice } from '@holdfast/protocol';
import type { ReplicatedState } from './replicated/replicated-state.ts';
import type { ReportedState, ReportRegistry } from './reports/report-registry.ts';

/** What planning and status may read of the leader's kernel. Add no member that has an effect. */
export interface ReadOnlyLeader {
  readonly reports: ReportRegistry;
  readonly fencing: {
    readonly enabled: boolean;
    readonly history: readonly FenceReport[];
    readonly watchdogs: {
      replacesDevices(facts: ConfigurationFacts, members: ReplicatedState['members']): boolean;
    };
    enabledBy(configuration: Configuration, facts: ConfigurationFacts): boolean;
    hasFailed(target: string): boolean;
    isOrdered(target: string): boolean;
    levelsAgainst(target: string): readonly DeviceLevel[];
    pendingReports(): FenceReport[];
  };
  readonly hosts: {
    readonly health: { readonly version: number; unreached(): UnreachedDevice[] };
    canRun(step: FenceStep, target: string, name: string): boolean;
    reaches(device: string, name: string): boolean | undefined;
  };
  readonly admissions: { readonly flapping: { isFlapping(name: string): boolean } };
  readonly arrivals: {
    read(member: string, entry: ReportedState, history: ResourceHistory): ResourceHistory;
  };
  readonly current: {
    readonly id: string;
    readonly pendingCount: number;
    readonly doneCount: number;
    readonly refused: ReadonlyMap<string, string>;
    waits(): ReadonlyMap<GraphAction, GraphAction>;
  };
}
