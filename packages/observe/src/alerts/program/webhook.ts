import type { AlertMessage } from './message.ts';

const MAX_RESPONSE_CHARS = 200;

/**
 * Posts the events as JSON. Slack, Mattermost and similar services display the `text` field. The `token` attribute is
 * sent as a bearer token.
 * @throws Error if the response status is not 2xx
 */
export async function postWebhook({
  recipient,
  attributes,
  cluster,
  member,
  events,
}: AlertMessage): Promise<void> {
  const { token } = attributes;
  const body = {
    text: events.map(({ text }) => `${cluster}: ${text}`).join('\n'),
    cluster,
    member,
    events: events.map(({ id, kind, atMs, node, text, fields }) => {
      return { id, kind, time: new Date(atMs).toISOString(), node, text, ...fields };
    }),
  };
  const response = await fetch(recipient, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify(body),
    redirect: 'error',
  });
  const responseBody = await response.text();
  if (!response.ok)
    throw new Error(`${response.status} ${responseBody.trim().slice(0, MAX_RESPONSE_CHARS)}`.trim());
}
