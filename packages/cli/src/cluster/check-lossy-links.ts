import type { StatusReport } from '@holdfast/client';

const LOSSY = /heartbeats on link \d+ to .* are late or lost/;
const ACTION = 'check the cables, switch ports and error counters (ip -s link) on that path';

/** Reports the broken, stalled and lossy links of all nodes. Nodes exchange only the texts of their early warnings. */
export function checkLossyLinks({ status }: { readonly status: StatusReport }) {
  const problem = { level: 'problem', subject: 'links' } as const;
  return (status.warningDetails ?? []).flatMap(({ code, text }) => {
    if (code === 'LINK_STALLED' || code === 'PATH_DOWN') return { ...problem, text };
    return code === 'EARLY_WARNING' && LOSSY.test(text)
      ? { ...problem, text: text.slice(0, -1), action: ACTION }
      : [];
  });
}
