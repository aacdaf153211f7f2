import { ConfigurationDraft, findInBlocks } from '@holdfast/formats';
import { type Configuration, ConfigurationFacts, type Primitive } from '@holdfast/model';

const CONSEQUENCE =
  'no resource is recovered from a lost node until you run "holdfast node confirm NODE --powered-off"';

/**
 * Returns a warning if a change turns fencing off or takes away the last fence device. Scripts for Pacemaker do this
 * routinely, because Pacemaker recovers resources without fencing.
 */
export function fencingLossWarning(before: Configuration, after: Configuration): string | undefined {
  const [old, facts] = [new ConfigurationFacts(before), new ConfigurationFacts(after)];
  if (facts.value('unsafe-recovery') || !old.value('fencing-enabled')) return undefined;
  if (!facts.value('fencing-enabled')) return `fencing is disabled, so unlike in Pacemaker ${CONSEQUENCE}`;
  if (facts.value('fencing-watchdog-timeout') || !hasDevice(before) || hasDevice(after)) return undefined;
  return `no fence device is left, so ${CONSEQUENCE}`;
}

function hasDevice(configuration: Configuration): boolean {
  const isUsable = (each: Primitive): boolean =>
    each.class === 'stonith' && findInBlocks(each.meta, 'target-role')?.toLowerCase() !== 'stopped';
  return new ConfigurationDraft(configuration)
    .objects()
    .some((each) => each.kind === 'primitive' && isUsable(each.primitive));
}
