import type { DevRecord } from '@holdfast/admin';
import { servePage } from '@holdfast/admin';

/** Serves the dashboard, which switches to another node if one is killed. Logs each further single-use URL. */
export function openPage(
  { members }: DevRecord,
  say: (line: string) => void,
): Promise<{ readonly address: string; readonly end: () => void }> {
  return new Promise((resolve, reject) => {
    let isOpen = false;
    const page = servePage({
      sockets: members.map(({ socket }) => socket),
      onAddress: (address) => {
        if (isOpen) say(`The page was opened. For another window: ${address}`);
        isOpen = true;
        resolve({ address, end: () => page.kill() });
      },
    });
    page.once('error', reject);
    page.once('exit', () => resolve({ address: '(it could not be served)', end: () => undefined }));
  });
}
