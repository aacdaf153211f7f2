import { type DevRecord, spawnDashboard } from '@holdfast/admin';

/** Serves the dashboard, which fails over between nodes. Returns the first single-use URL and logs later ones. */
export function openDashboard(
  { members }: DevRecord,
  log: (line: string) => void,
): Promise<{ readonly address: string; readonly end: () => void }> {
  return new Promise((resolve, reject) => {
    let isOpen = false;
    const server = spawnDashboard({
      sockets: members.map(({ socket }) => socket),
      onAddress: (address) => {
        if (isOpen) log(`The dashboard was opened. To open it in another window, use ${address}`);
        isOpen = true;
        resolve({ address, end: () => server.kill() });
      },
    });
    server.once('error', reject);
    server.once('exit', () => resolve({ address: '(failed to start)', end: () => undefined }));
  });
}
