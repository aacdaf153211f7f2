import { statSync } from 'node:fs';
import { replaceFileSync } from '@holdfast/store/files';

/** Replaces a file that the server reads. The directory is not synced, because a promotion waits for this write. */
export function replaceServerFile(
  pgdata: string,
  { path, temporary }: { readonly path: string; readonly temporary: string },
  content: string | Uint8Array,
): void {
  replaceFileSync(path, content, { mode: 0o600, owner: statSync(pgdata), temporary, flush: 'content' });
}
