import { type AlertMessage, escapeForChat, incidentOf } from './message.ts';
import { postJson } from './post-json.ts';

/**
 * Posts the message in the format that its path selects.
 * @throws Error unless the receiver accepts it. The message contains no credentials and no path.
 */
export async function postWebhook(message: AlertMessage): Promise<void> {
  const { by, recipient, attributes, cluster, events } = message;
  const target = { recipient, token: attributes.token, proxy: attributes.proxy };
  const incident = incidentOf(message);
  if (incident === undefined) {
    if (by !== 'webhook') throw new Error(`${by} sends only incidents`);
    await postJson(target, bodyOf(message, events.map(({ text }) => `${cluster}: ${text}`).join('\n')));
  } else if (by === 'alertmanager') {
    await (await import('./alertmanager.ts')).postToAlertmanager(target, message, incident);
  } else if (by === 'pagerduty') {
    await (await import('./pagerduty.ts')).postToPagerDuty(target, message, incident);
  } else if (by === 'slack') {
    await postJson(target, (await import('./slack.ts')).slackMessage(message, incident));
  } else {
    const { incidentJson, titleOf } = await import('./incident-text.ts');
    const body = bodyOf(message, titleOf(cluster, incident));
    await postJson(target, { ...body, incident: incidentJson(incident) });
  }
}

function bodyOf({ cluster, member, events }: AlertMessage, chatText: string) {
  return {
    text: escapeForChat(chatText),
    cluster,
    member,
    events: events.map(({ id, kind, atMs, node, text, fields }) => {
      return { id, kind, time: new Date(atMs).toISOString(), node, text, ...fields };
    }),
  };
}
