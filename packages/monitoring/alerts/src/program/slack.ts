import type { Incident } from '@holdfast/protocol';
import { detailsOf, shortened, stateOf, titleOf } from './incident-text.ts';
import { type AlertMessage, escapeForChat } from './message.ts';

/** Slack's limit for a header block. */
const MAX_HEADER_CHARS = 150;
/** With four details of variable length, these keep a section below 3000 characters and `text` below 4000. */
const MAX_SUMMARY_CHARS = 1000;
const MAX_DETAIL_CHARS = 600;

/**
 * Returns the message for an incoming webhook. Slack displays the blocks, which are plain text, and uses `text` in
 * notifications. Mattermost ignores blocks and always parses `text` for Markdown and mentions, except within code.
 */
export function slackMessage({ cluster }: AlertMessage, incident: Incident) {
  const details = detailsOf(incident)
    .map((line) => escaped(line, MAX_DETAIL_CHARS))
    .join('\n');
  const title = escaped(titleOf(cluster, incident), MAX_SUMMARY_CHARS);
  return {
    text: [`\`${withoutBackticks(title)}\``, '```', withoutBackticks(details), '```'].join('\n'),
    blocks: [
      plainBlock('header', escaped(stateOf(cluster, incident), MAX_HEADER_CHARS)),
      plainBlock('section', escaped(incident.summary, MAX_SUMMARY_CHARS)),
      plainBlock('section', details),
    ],
    unfurl_links: false,
    unfurl_media: false,
  };
}

function plainBlock(type: 'header' | 'section', text: string) {
  return { type, text: { type: 'plain_text', text, emoji: false } };
}

/** The limits apply to the escaped string. An entity that the truncation has split is removed. */
function escaped(text: string, maxChars: number): string {
  return shortened(escapeForChat(text), maxChars).replace(/&[a-z]*(?=\.{3}$)/, '');
}

/** A backtick would end the code, and neither Slack nor Markdown can escape one there. */
function withoutBackticks(text: string): string {
  return text.replaceAll('`', "'");
}
