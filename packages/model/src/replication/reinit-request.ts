import { privateAttribute } from '../values/node-attribute.ts';

const PREFIX = 'reinit-of-';

/**
 * Name of the private node attribute with which `holdfast db reinit` asks for a new replica. The command sets it to the
 * term of the primary, and the agent's next start replaces that with its answer.
 */
export function reinitRequestName(resource: string): string {
  return `${PREFIX}${resource}`;
}

/** The answers of an agent to a request for a new replica. */
export const REINIT_ANSWER = { accepted: 'accepted', declined: 'declined' } as const;

/** True for the attribute of such a request, which the command must be able to read. */
export function isReinitRequest(name: string): boolean {
  return name.startsWith(privateAttribute(PREFIX));
}
