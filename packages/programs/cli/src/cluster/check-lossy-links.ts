import type { MachinesReport, StatusReport } from '@holdfast/client';
import { listed } from '@holdfast/health';

const ACTION = 'check the cables, switch ports and error counters (ip -s link) on that path';

/** Reports the broken, stalled and lossy links of all nodes. */
export function checkLossyLinks({
  status,
  machines,
}: {
  readonly status: StatusReport;
  readonly machines: MachinesReport;
}) {
  const problem = { level: 'problem', subject: 'links' } as const;
  const broken = (status.warningDetails ?? []).filter(
    ({ code }) => code === 'LINK_STALLED' || code === 'PATH_DOWN',
  );
  const lossy = machines.machines.flatMap(({ node, lossyLinks = [] }) =>
    [...Map.groupBy(lossyLinks, ({ link }) => link)].map(
      ([link, peers]) =>
        `${node}: heartbeats on link ${link} to ${listed(peers.map(({ peer }) => peer))} are late or lost`,
    ),
  );
  return [
    ...broken.map(({ text }) => ({ ...problem, text })),
    ...lossy.map((text) => ({ ...problem, text, action: ACTION })),
  ];
}
