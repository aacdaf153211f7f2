import { fetchPostMortem, postMortemLines } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';

/** Reads what `holdfast history incident ID` prints. Its times are in ISO 8601, so the page shows them in its zone. */
export async function postMortem(client: ControlClient, id: string): Promise<string[]> {
  const lines = postMortemLines(await fetchPostMortem(client, id), (atMs) => new Date(atMs).toISOString());
  return lines.filter((line) => line !== '');
}
