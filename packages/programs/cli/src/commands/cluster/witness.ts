import { ClusterTiebreaker } from './tiebreaker.ts';

/** COMPATIBILITY: the name of `cluster tiebreaker` until version 0.11.0. */
export class ClusterWitness extends ClusterTiebreaker {
  static override hidden = true;
}
