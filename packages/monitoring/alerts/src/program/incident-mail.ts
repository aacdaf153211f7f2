import type { Incident } from '@holdfast/protocol';
import { clusterKeyOf, detailsOf, shortened, titleOf } from './incident-text.ts';
import type { AlertMessage, MailContent } from './message.ts';

const MAX_SUBJECT_CHARS = 250;

/** Returns the mail for an incident. Every node derives the same Message-ID, so any of them can send the reply. */
export function incidentMail(message: AlertMessage, incident: Incident): MailContent {
  const { cluster, member } = message;
  const idOf = (state: string) => `<${incident.id}-${state}@${clusterKeyOf(message)}.holdfast>`;
  const opened = idOf('opened');
  const isOpen = incident.resolvedMs === undefined;
  const summary = isOpen ? incident.summary : `Resolved: ${incident.summary}`;
  return {
    subject: shortened(titleOf(cluster, incident), MAX_SUBJECT_CHARS),
    text: `${summary}\n\n${detailsOf(incident).join('\n')}\n\nSent by ${member}.\n`,
    ...(isOpen
      ? { messageId: opened }
      : { messageId: idOf('resolved'), inReplyTo: opened, references: opened }),
  };
}
