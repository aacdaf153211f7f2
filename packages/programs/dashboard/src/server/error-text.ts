import { type ErrorCode, HoldfastError } from '@holdfast/client';

/** The causes of these errors, such as revisions and system error codes, tell a dashboard user nothing. */
const WITHOUT_CAUSE: ReadonlySet<ErrorCode> = new Set(['CONFIG_CONFLICT', 'NOT_CONNECTED']);

/** Returns an error as whole sentences. */
export function errorText(error: unknown): string {
  if (!(error instanceof HoldfastError)) return error instanceof Error ? error.message : String(error);
  const { code, entry, message, why } = error;
  const hasCause = why !== '' && !WITHOUT_CAUSE.has(code);
  return [sentence(message, entry.what), ...(hasCause ? [sentence(why, entry.why)] : [])].join(' ');
}

/** Capitalizes a text only if it begins with a word of the catalogue, because a detail can begin with an id. */
function sentence(text: string, template: string): string {
  const [word] = /^[a-z]+/.exec(template) ?? [];
  const first = word !== undefined && text.startsWith(word) ? text.charAt(0).toUpperCase() : text.charAt(0);
  return `${first}${text.slice(1)}${/[.?!]$/.test(text) ? '' : '.'}`;
}
