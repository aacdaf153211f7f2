import { HoldfastError } from '@holdfast/model';

const REFUSALS: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT', 'EROFS']);

/**
 * Converts a disk-full or read-only error to STORE_WRITE_FAILED, whatever was being written, because it needs an
 * operator's repair rather than a bug report. Other errors are returned unchanged.
 */
export function asDiskTrouble(error: unknown): unknown {
  if (!(error instanceof Error) || !REFUSALS.has((error as NodeJS.ErrnoException).code)) return error;
  return new HoldfastError('STORE_WRITE_FAILED', { problem: error.message });
}
