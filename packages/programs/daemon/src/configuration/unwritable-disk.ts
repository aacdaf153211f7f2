/** Runs writes that can wait. Returns false if the disk is full, read-only or broken. @throws any other error */
export function tryWriting(write: () => void): boolean {
  try {
    write();
    return true;
  } catch (error) {
    if (['ENOSPC', 'EDQUOT', 'EROFS', 'EIO'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return false;
    throw error;
  }
}
