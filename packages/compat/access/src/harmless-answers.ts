import {
  type ClusterInformation,
  harmlessData,
  noteHiddenParameters,
  type SecretTest,
  withoutSecretDigests,
} from '@holdfast/model';
import type { PreviewAnswer, TransitionAnswer } from '@holdfast/protocol';
import type { WholeAnswer } from './access-query.ts';

/** Reduces the values in an answer that has a whole configuration to their harmless parts. */
export function harmlessAnswer(answer: WholeAnswer, isSecret: SecretTest): unknown {
  switch (answer.kind) {
    case 'preview':
      return harmlessPreview(answer.value, isSecret);
    case 'transition':
      // The actions of the graph have their parameters, in a structure that depends on the leader's version.
      return {
        ...answer.value,
        input: harmlessInformation(answer.value.input, isSecret),
        answer: null,
      } satisfies TransitionAnswer;
    case 'version':
      return harmlessData(answer.value, isSecret);
  }
}

/** Reduces the values of a state to their harmless parts, and hides the digests that cover the other parts. */
export function harmlessInformation(
  information: ClusterInformation,
  isSecret: SecretTest,
): ClusterInformation {
  const { configuration, status } = information;
  const hidden = new Map<string, readonly string[]>();
  noteHiddenParameters(hidden, configuration.resources, configuration, isSecret);
  const nodes = status.nodes.map((node) => ({
    ...node,
    transientAttributes: harmlessData(node.transientAttributes, isSecret),
    resources: withoutSecretDigests(node, hidden),
  }));
  return {
    ...information,
    configuration: harmlessData(configuration, isSecret),
    status: { ...status, nodes },
  };
}

function harmlessPreview({ now, after }: PreviewAnswer, isSecret: SecretTest): PreviewAnswer {
  const shown = harmlessInformation(now, isSecret);
  if (after === null) return { now: shown, after };
  // The digests in the later status may cover parameters that only the present configuration has.
  const { status } = after.status ? harmlessInformation({ ...now, status: after.status }, isSecret) : shown;
  return { now: shown, after: { configuration: harmlessData(after.configuration, isSecret), status } };
}
