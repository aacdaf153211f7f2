import { objectStoreErrorOf } from '@holdfast/cluster-state';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Describes a tie that a witness object decides. Returns undefined if there is none or no claim was made yet. */
export function claimText({ tie, options }: StatusView, other: string): string | undefined {
  const { claim } = tie();
  if (claim?.problem !== undefined)
    return `The S3 tiebreaker cannot decide the tie: ${asSentence(claim.problem)}`;
  if (claim?.owner === undefined || claim.owner === options.name) return undefined;
  return `${claim.owner} won the S3 tiebreaker and continues alone: ${options.name} is waiting for ${other}.`;
}

/** Returns warnings about a configured witness object that could not decide a tie. */
export function witnessObjectWarnings(context: StatusView): StatusWarning[] {
  const { replica, witnessObjects, wonObjects } = context;
  if (wonObjects.vanishedAgainst !== undefined)
    return [
      statusWarning(
        'WITNESS_OBJECT_VANISHED',
        'The S3 tiebreaker object disappeared from the object store ' +
          `while ${wonObjects.vanishedAgainst} was unavailable, and was recreated.`,
        {
          advice: 'Exempt its key prefix from lifecycle rules, and do not restore the bucket from a backup.',
        },
      ),
    ];
  const { members } = replica.consensus.members;
  const store = replica.facts.option('witness-object');
  if (!store || members.voters.length !== 2 || replica.consensus.leader === undefined) return [];
  if (members.object?.store !== store) {
    const problem = witnessObjects.problemOf(store);
    return problem === undefined
      ? []
      : [statusWarning('WITNESS_OBJECT_UNUSABLE', `The S3 tiebreaker is inactive: ${asSentence(problem)}`)];
  }
  return members.voters.flatMap(({ name }) => {
    const problem = objectStoreErrorOf(replica.state, name);
    return problem === undefined
      ? []
      : [
          statusWarning(
            'WITNESS_OBJECT_UNUSABLE',
            `${name} cannot use the S3 tiebreaker: ${asSentence(problem)}`,
            { nodes: [name] },
          ),
        ];
  });
}

function asSentence(text: string): string {
  return text.endsWith('.') ? text : `${text}.`;
}
