import { ControlClient } from '@holdfast/client';
import { type ErrorCode, type ErrorDetails, HoldfastError, type TextPosition } from '@holdfast/model';
import { applyEdit, openConfiguration, previewEdit } from './edit-configuration.ts';
import { mergeEdit } from './merge-edit.ts';
import { databaseDetails } from './read-databases.ts';
import { nodeDetails } from './read-node.ts';
import { postMortem } from './read-post-mortem.ts';
import { resourceDetails } from './read-resource.ts';

const TASKS = {
  nodeDetails,
  resourceDetails,
  databaseDetails,
  postMortem,
  openConfiguration,
  mergeEdit,
  previewEdit,
  applyEdit,
};

/** The node to ask, and the token whose permissions apply. Without a token, those of this process apply. */
export interface Connection {
  readonly socketPath: string;
  readonly token: string | undefined;
}

export type TaskName = keyof typeof TASKS;
export type TaskInput<Name extends TaskName> = Parameters<(typeof TASKS)[Name]>[1];
export type TaskOutput<Name extends TaskName> = Awaited<ReturnType<(typeof TASKS)[Name]>>;

export interface TaskRequest {
  readonly name: TaskName;
  readonly connection: Connection;
  readonly input: unknown;
}

export type TaskResponse =
  | { readonly value: unknown }
  | { readonly code: ErrorCode; readonly details: ErrorDetails; readonly position: TextPosition | undefined };

/** Runs a task with the permissions of a dashboard user. */
export async function runTask({ name, connection, input }: TaskRequest): Promise<TaskResponse> {
  const client = new ControlClient({ ...connection, origin: 'configuration edited in the dashboard' });
  try {
    return { value: await TASKS[name](client, input as never) };
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return { code: error.code, details: error.details, position: error.position };
  }
}
