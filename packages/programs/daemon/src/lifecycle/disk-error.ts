import { HoldfastError } from '@holdfast/model';

const DISK_ERROR_CODES: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT', 'EROFS']);

/**
 * Converts a disk-full or read-only error to STORE_WRITE_FAILED, whatever was being written, because it needs an
 * operator's repair rather than a bug report. Other errors are returned unchanged.
 */
export function asDiskError(error: unknown): unknown {
  if (!(error instanceof Error) || !DISK_ERROR_CODES.has((error as NodeJS.ErrnoException).code)) return error;
  return new HoldfastError('STORE_WRITE_FAILED', { problem: error.message });
}
