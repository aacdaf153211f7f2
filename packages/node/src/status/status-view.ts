import type { NodeContext as Context } from '../node-context.ts';

type Part<Name extends keyof Context, Member extends keyof Context[Name]> = Readonly<
  Pick<Context[Name], Member>
>;

/** The read-only part of a node's context. Status code gets nothing else, so it can neither propose nor send. */
export interface StatusView
  extends Readonly<Pick<Context, 'options' | 'timing' | 'incarnation' | 'nowMs' | 'wallMs'>> {
  readonly replica: Part<'replica', 'state' | 'facts' | 'appliedIndex' | 'featureLevel'> & {
    readonly consensus: Pick<
      Context['replica']['consensus'],
      | 'members'
      | 'previousVoters'
      | 'leader'
      | 'term'
      | 'isActiveFollower'
      | 'lastLeaderContactMs'
      | 'leaderlessSinceMs'
      | 'commitStalledSinceMs'
      | 'writeStalledSinceMs'
      | 'isDiskReady'
    >;
  };
  readonly membership: Part<
    'membership',
    'peer' | 'stateOf' | 'unreached' | 'reachDeficit' | 'steadySinceMs'
  >;
  readonly clock: Part<'clock', 'readings'>;
  readonly fenceSetup: Part<'fenceSetup', 'enabled' | 'action' | 'devices'>;
  readonly maintenanceScope: Part<'maintenanceScope', 'coversNode'>;
  readonly autonomy: Part<'autonomy', 'isFencingSuspended'>;
  readonly oneWayPeers: Part<'oneWayPeers', 'problem'>;
  readonly stalledReports: Part<'stalledReports', 'sinceMs'>;
  readonly witnessObjects: Part<'witnessObjects', 'problemOf'>;
  readonly wonObjects: Part<'wonObjects', 'vanishedAgainst'>;
  readonly boundaries: Part<'boundaries', 'attempt' | 'warnings'>;
  readonly tie: Readonly<Context['tie']>;
}
