import { privateAttribute } from '@holdfast/model';

const PREFIX = 'reinit-of-';

/**
 * Returns the name of the private node attribute through which `holdfast db reinit` requests a replica rebuild. The
 * command sets it to the primary's term. On its next start, the agent overwrites it with a response.
 */
export function reinitRequestName(resource: string): string {
  return `${PREFIX}${resource}`;
}

/** The agent's possible responses to a reinit request. */
export const REINIT_RESPONSE = { accepted: 'accepted', declined: 'declined' } as const;

/** Returns whether an attribute holds a reinit request. Although private, it must be readable by the command. */
export function isReinitRequest(name: string): boolean {
  return name.startsWith(privateAttribute(PREFIX));
}
