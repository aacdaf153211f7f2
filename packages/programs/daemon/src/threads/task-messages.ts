import { HoldfastError } from '@holdfast/model';
import { type ApiResponse, errorResponse } from '@holdfast/protocol';
import type { SentLists } from '../policy/configuration-transfer.ts';

export type ToWorker<Task> =
  | { readonly kind: 'task'; readonly id: number; readonly lists: SentLists; readonly task: Task }
  | { readonly kind: 'answer'; readonly serial: number; readonly response: ApiResponse };

export type FromWorker<Query> =
  | { readonly kind: 'result'; readonly id: number; readonly response: ApiResponse }
  | { readonly kind: 'query'; readonly id: number; readonly serial: number; readonly query: Query };

/** Returns a result or an error in a form that can pass between threads. */
export async function responseOf(work: () => unknown): Promise<ApiResponse> {
  try {
    return { ok: true, value: await work() };
  } catch (error) {
    const problem = error instanceof Error ? error.message : String(error);
    return errorResponse(
      error instanceof HoldfastError ? error : new HoldfastError('REQUEST_INVALID', { problem }),
    );
  }
}
