import { privateAttribute } from '@holdfast/model';

const PREFIX = 'checkpoint-of-';

/**
 * Returns the name of the private node attribute through which a switchover asks a primary that `wantsCheckpoint` for
 * one. The command sets it to `requested`, and the agent to `done`. Other values belong to the agent.
 */
export function checkpointRequestName(resource: string): string {
  return `${PREFIX}${resource}`;
}

export const CHECKPOINT_REQUEST = { requested: 'requested', done: 'done' } as const;

/** Returns whether an attribute holds such a request. Although private, it must be readable by the command. */
export function isCheckpointRequest(name: string): boolean {
  return name.startsWith(privateAttribute(PREFIX));
}
