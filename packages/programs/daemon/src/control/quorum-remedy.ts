import { type ApiResponse, errorResponse, noLeaderError, type StatusReport } from '@holdfast/protocol';

/**
 * Gives a NO_LEADER response the cause and the remedy that the status has.
 * @param readStatus returns the status as far as the client may read it
 */
export async function withQuorumRemedy(
  response: ApiResponse,
  readStatus: () => Promise<ApiResponse>,
): Promise<ApiResponse> {
  if (response.ok || response.error.code !== 'NO_LEADER') return response;
  const status = await readStatus().catch(() => undefined);
  return status?.ok
    ? errorResponse(noLeaderError(status.value as StatusReport, response.error.details))
    : response;
}
