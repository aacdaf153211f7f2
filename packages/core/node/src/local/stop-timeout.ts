import { utcOffsetOf } from '@holdfast/cluster-state';
import { type EndingTimeout, ownershipSubject, withUnitStopTimeout } from '@holdfast/model';
import { endingTimeout } from '@holdfast/policy-engine';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'replica' | 'wallMs'>;

/** Returns the timeout that a transition would give a stop or demote of the instance. */
export function stopOrDemoteTimeout(
  context: Context,
  instance: string,
  task: 'stop' | 'demote',
): EndingTimeout {
  const { replica, wallMs } = context;
  const { resource } = ownershipSubject(instance);
  const nowSeconds = Math.floor(wallMs / 1000);
  const utcOffsetSeconds = utcOffsetOf(context);
  const query = { resource, task, nowSeconds, utcOffsetSeconds };
  const { configuration, featureLevel } = replica.state;
  return endingTimeout(withUnitStopTimeout(configuration.configuration, featureLevel), query);
}
