import type { ResourceView } from '../view/cluster-view.ts';
import { Command } from './command.tsx';
import { plainText } from './time.tsx';

/** Shows why a resource is out of order, the nodes on which it has failed, and what to do. */
export function Failure({
  resource,
  isNamed,
}: {
  readonly resource: ResourceView;
  readonly isNamed: boolean;
}) {
  const { id, failure, failedOn, level } = resource;
  if (!failure) return null;
  const facts = Object.entries({
    Resource: isNamed && id,
    Cause: plainText(failure.cause),
    'Failed on': [...new Set(failedOn)].sort().join(', '),
    Retry: failure.retry,
    'Next step': failure.help && (
      <>
        {failedOn && 'Remove the cause, and then run:'}
        <Command text={failure.help} />
      </>
    ),
  });
  return (
    <section class={`failure ${level}`} aria-label="Failure">
      <dl class="facts">
        {facts.map(
          ([term, value]) => value && [<dt key={term}>{term}</dt>, <dd key={`${term} value`}>{value}</dd>],
        )}
      </dl>
    </section>
  );
}
