import type { StatusReport } from '@holdfast/client';

const LOSSY = /heartbeats on link \d+ to .* are late or lost/;
const ACTION = 'check the cables, switch ports and error counters (ip -s link) on that path';

/** Reports the lossy links of all nodes. Nodes exchange only the texts of their early warnings. */
export function checkLossyLinks({ status }: { readonly status: StatusReport }) {
  return (status.warningDetails ?? [])
    .filter(({ code, text }) => code === 'EARLY_WARNING' && LOSSY.test(text))
    .map(({ text }) => ({
      level: 'problem' as const,
      subject: 'links',
      text: text.slice(0, -1),
      action: ACTION,
    }));
}
